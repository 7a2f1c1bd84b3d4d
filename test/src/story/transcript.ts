// Runs a scenario in virtual time, and prints what the result, the drawing, Events and Why? show after each command.
import { sleep } from '../../../engine/client/timer.ts';
import { assess, isRealDiskFull } from '../../../src/analysis/model/assessment.ts';
import type { ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import { momentOf, type TimedItem } from '../../../src/analysis/model/recording-line.ts';
import { OutlineBuilder } from '../../../src/analysis/timeline/outline.ts';
import { currentElection, electionContext } from '../../../src/drawings/election/current-election.ts';
import { electionContent } from '../../../src/drawings/election/election-content.ts';
import { compareLogs } from '../../../src/drawings/logs/log-differences.ts';
import { logsSentences } from '../../../src/renderer/features/log/logs-text.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import { electionCaptions, electionTitle } from '../../../src/renderer/features/sequences/election-text.ts';
import { episodesIn } from '../../../src/renderer/model/playback/feed-episodes.ts';
import { headlineOf } from '../../../src/renderer/model/text/episodes.ts';
import { explain } from '../../../src/renderer/model/why/explain.ts';
import { persistentMemoryCluster } from '../backend/memory-launches.ts';
import { HeadlessWindow } from '../window/headless-window.ts';
import { whyContext, whyOf } from '../window/texts.ts';
import { inVirtualTime } from '../window/virtual-time.ts';
import { diskTexts, menuNotes, withRealNodes } from './disk-texts.ts';

const SEED = 1;
/** The time after each command in real time. It covers an election, the catch-up and the read-back. */
const WAIT_MS = 2000;
const SLOW_WAIT_MS = 12_000;

export interface Scenario {
  nodes?: number;
  /** Commands whose effect is not printed. */
  setup?: readonly string[];
  lines: readonly string[];
  /** The time after each command in Slow, for elections of several rounds. */
  slowWaitMs?: number;
  /** Prints the disk menu's note and the view that opens, instead of the drawing and the events. */
  isAboutDisks?: boolean;
}

export function transcriptOf(
  { nodes = 3, setup = [], lines, slowWaitMs = SLOW_WAIT_MS, isAboutDisks = false }: Scenario,
  pace: number,
): Promise<string> {
  return inVirtualTime(SEED, async () => {
    const window = new HeadlessWindow();
    const host = await persistentMemoryCluster(nodes, {}, SEED).launch();
    await window.open(host);
    const outline = OutlineBuilder.from(window.view);
    const items: TimedItem[] = [];
    let blamesComputer = false;
    host.onBatch((batch) => {
      blamesComputer ||= isRealDiskFull(withRealNodes(window.view));
      for (const item of batch.items) {
        const at = momentOf(item, batch.at);
        outline.add(item, at);
        if (item.type !== 'status') items.push({ at, item });
      }
    });
    const run = async (line: string, waitMs: number): Promise<void> => {
      if (!(await window.execute(line))) throw new Error(window.transcript.join('\n'));
      await sleep(waitMs);
    };
    for (const line of setup) await run(line, WAIT_MS);
    if (pace > 1) await run(`pace ${pace}`, (WAIT_MS * pace) / 4);
    await run(`load ${20 / pace}`, WAIT_MS);
    const since = Date.now();
    const output = [`=== ${[pace === 1 ? 'Real time' : 'Slow', ...setup].join(', ')}`];
    if (isAboutDisks) output.push(...menuNotes(window));
    const printed = new Set<string>();
    for (const line of lines) {
      await run(line, pace === 1 ? WAIT_MS : slowWaitMs);
      const { view } = window;
      output.push('', `> ${line}`, resultText(view));
      if (blamesComputer) throw new Error(`After "${line}", an injected fault was reported as a real one.`);
      output.push(...logsText(view));
      if (isAboutDisks) {
        output.push(...(await diskTexts(view, host)));
        continue;
      }
      for (const text of [drawingText(view, items, outline), ...eventTexts(view, since)]) {
        // A part that has not changed since an earlier command is reduced to its first line.
        const [heading, ...body] = text.split('\n');
        output.push(printed.has(body.join()) ? heading : text);
        printed.add(body.join());
      }
    }
    await window.close();
    return `${output.join('\n')}\n`;
  });
}

function section(heading: string, lines: readonly (string | null | undefined)[]): string {
  return [heading, ...lines.filter(Boolean)].join('\n    ');
}

function joined(parts: readonly { label: string; value: string }[]): string {
  return parts.map(({ label, value }) => `${label} ${value}`.trim()).join(' | ');
}

function resultText(view: ClusterView): string {
  const { headline, figures, warning } = stripOf(view);
  return section(`Result: ${headline}`, [joined(figures), warning, ...whyOf(view)]);
}

/** Returns the title of Logs beside the cards' Lag, while a node is hindered. */
function logsText(view: ClusterView): string[] {
  const logs = compareLogs(view);
  const lags = logs.differences.flatMap(({ cause, log: { nodeId } }) =>
    cause === null ? [] : `n${nodeId} Lag ${assess(view).lag.get(nodeId) ?? 'unknown'}`,
  );
  return lags.length === 0 ? [] : [`Logs (${lags.join(', ')}): ${logsSentences(logs).join(' ')}`];
}

function drawingText(view: ClusterView, items: readonly TimedItem[], outline: OutlineBuilder): string {
  const election = currentElection(episodesIn(view.feed), electionContext(view));
  if (election === null) return 'Drawing: none';
  const nodeIds = view.nodes.map(({ process }) => process.nodeId);
  const content = electionContent(election, {
    items,
    spans: outline.outline().spans,
    nodeIds,
    showsAll: false,
  });
  const { steps, rounds } = electionCaptions(election, content, view.at);
  const title = `Drawing: ${electionTitle(election, content, view.at)}`;
  return section(title, election.isEarlier ? [] : [joined(steps), joined(rounds)]);
}

/** Returns each episode's line in Events, with its explanation. */
function eventTexts(view: ClusterView, since: number): string[] {
  const context = whyContext(view);
  return context.episodes
    .filter(({ kind, to }) => kind !== 'other' && (to ?? since) >= since)
    .map((episode) => {
      const why = explain({ episode, item: null }, context);
      return section(`Event: ${headlineOf(episode).text}`, [
        why?.question,
        why?.answer,
        ...(why?.steps ?? []).map(({ nodeId, text }) => `- ${nodeId === null ? '' : `n${nodeId}: `}${text}`),
        why?.otherwise && `${why.otherwise.title}: ${why.otherwise.text}`,
        why?.clients,
      ]);
    });
}
