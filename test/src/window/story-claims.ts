// Compares Events, Why? and the drawings with what the processes did, for property 16. It reads the nodes' messages before
// the backend does, and the entries from the disks.

import type { ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import { electionsOf } from '../../../src/analysis/model/fault-result.ts';
import type { NodeProcessListener } from '../../../src/cluster/local/node-launcher.ts';
import { wallClockMs } from '../../../src/cluster/local/wall-clock.ts';
import { currentElection, electionContext } from '../../../src/drawings/election/current-election.ts';
import { compareLogs } from '../../../src/drawings/logs/log-differences.ts';
import { decisiveAttempt, typedProgress } from '../../../src/drawings/write/write-progress.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import { cardContent } from '../../../src/renderer/features/topology/card-content.ts';
import { episodesIn } from '../../../src/renderer/model/playback/feed-episodes.ts';
import { rowsOf, timeOf } from '../../../src/renderer/model/text/event-rows.ts';
import { explain } from '../../../src/renderer/model/why/explain.ts';
import { fillText } from '../../../src/shared/lessons/texts.ts';
import type { Disk } from './disks.ts';
import { whyContext } from './texts.ts';

/** Covers the delay of a report and the rounding of a duration. */
const SLACK_MS = 60;
/** Older episodes were checked after earlier steps. */
const EPISODES_MAX = 6;
const DURATION = String.raw`([\d.]+ m?s)\b`;

const msOf = (text: string): number => Number.parseFloat(text) * (text.endsWith('ms') ? 1 : 1000);
const textOf = (row): string => (row.headline ?? row.sentence).text;
const rowsIn = (view: ClusterView) =>
  rowsOf(episodesIn(view.feed), { hidden: [], search: '', unfolded: new Set() });

export class StoryClaims {
  readonly #wins: { nodeId: number; term: number; at: number }[] = [];
  /** The periods in which a process was ready and had not exited. */
  readonly #runs: { nodeId: number; from: number; to: number }[] = [];
  /** The peers whose links each node cuts, from `at` on. */
  readonly #cuts: { nodeId: number; peers: number[]; at: number }[] = [];
  /** The rows that Events must have. */
  #expectedRows: { pattern: RegExp; at: number }[] = [];
  /** The window knows nothing from before this time. */
  #since = 0;

  /** Call this when a node starts. */
  observe(nodeId: number, listener: NodeProcessListener): NodeProcessListener {
    const run = { nodeId, from: Infinity, to: Infinity };
    this.#runs.push(run);
    return {
      ...listener,
      onMessage: (message) => {
        for (const { at, event } of message.type === 'events' ? message.events : []) {
          if (event.type === 'started') run.from = at;
          if (event.type === 'leaderElected') this.#wins.push({ nodeId, term: event.term, at });
          if (event.type === 'alarmRaised' && event.alarm === 'diverged') this.expectRow(/diverged/, at);
          if (event.type !== 'faultsChanged') continue;
          const peers = event.faults.links.flatMap(({ peer, effect }) => (effect.kind === 'cut' ? peer : []));
          this.#cuts.push({ nodeId, peers, at });
        }
        listener.onMessage(message);
      },
      onExit: (end) => {
        run.to = wallClockMs();
        listener.onExit(end);
      },
    };
  }

  /** Call this when the event log begins again. */
  restart(): void {
    this.#since = wallClockMs();
    this.#expectedRows = [];
  }

  expectRow(pattern: RegExp, at: number): void {
    this.#expectedRows.push({ pattern, at });
  }

  /** Returns the false claims. `term` is that of a write which has just succeeded, or null. */
  check(view: ClusterView, disks: readonly Disk[], term: number | null): string[] {
    return [
      ...(term === null ? [] : this.#leadership(view, term)),
      ...this.#rows(view),
      ...this.#causes(view),
      ...wrongFigures(view),
      ...wrongWrites(view, disks),
    ];
  }

  *#leadership(view: ClusterView, term: number): Generator<string> {
    const win = this.#wins.at(-1);
    const leads = view.nodes.some(
      ({ status }) => status?.nodeId === win?.nodeId && status.raft.role === 'leader',
    );
    if (win?.term !== term || win.at < this.#since || !leads || view.at - win.at < 200) return;
    const row = rowsIn(view).find((each) => /^No leader|elected leader/.test(textOf(each)));
    const isTrue = row && textOf(row).startsWith(`n${win.nodeId} elected leader (term ${term})`);
    if (!isTrue || Math.abs(timeOf(row.episode) - win.at) > SLACK_MS)
      yield `n${win.nodeId} has won term ${term}, but the newest row is "${row && textOf(row)}"`;
    const context = electionContext(view);
    const { state } = currentElection(episodesIn(view.feed), context) ?? {};
    const isDrawn = state?.kind === 'won' && state.leaderId === win.nodeId && state.at === win.at;
    if (!isDrawn && !context.isContested)
      yield `n${win.nodeId} leads, but the drawing has ${JSON.stringify(state)}`;
  }

  *#rows(view: ClusterView): Generator<string> {
    const rows = rowsIn(view);
    for (const { pattern, at } of this.#expectedRows.splice(0))
      if (!rows.some((row) => row.type === 'event' && row.item.at >= at && pattern.test(textOf(row))))
        yield `Events has no row that matches ${pattern}`;
    for (const row of rows.filter(({ type }) => type === 'episode').slice(0, EPISODES_MAX)) {
      const [, span] =
        new RegExp(`(?:was|were) down (?:for|.* within) (?:up to )?${DURATION}`).exec(textOf(row)) ?? [];
      if (span === undefined) continue;
      const exits = row.episode.items.filter(({ process }) =>
        ['crashed', 'stopped'].includes(process?.state),
      );
      const downMs = row.episode.nodes.map((nodeId) => {
        const exitAt = exits.find((exit) => exit.nodeId === nodeId)?.at ?? Infinity;
        return (
          (this.#runs.find((run) => run.nodeId === nodeId && run.from < Infinity && run.from >= exitAt)
            ?.from ?? Infinity) - exitAt
        );
      });
      if (msOf(span) * 0.99 > Math.max(...downMs) + SLACK_MS)
        yield `"${textOf(row)}", but they ran after ${downMs} ms`;
    }
  }

  /** What ended a leadership must have happened to that node, after its win. */
  *#causes(view: ClusterView): Generator<string> {
    const context = whyContext(view);
    for (const episode of context.episodes.filter(({ kind }) => kind === 'election').slice(-EPISODES_MAX)) {
      for (const { at, text } of explain({ episode, item: null }, context).steps) {
        const [, id, term, fate] = /^n(\d+), the leader of term (\d+), (.*)/.exec(text) ?? [];
        if (id === undefined) continue;
        const nodeId = Number(id);
        const win = this.#wins.findLast(
          (each) => each.at < (episode.to ?? Infinity) && each.nodeId === nodeId,
        );
        if (win?.term !== Number(term) || at < win.at)
          yield `"${text}" at ${at}, but its win is ${JSON.stringify(win)}`;
        const exitAt = this.#runs.findLast((run) => run.nodeId === nodeId && run.from <= win?.at)?.to;
        if (/^(was killed|lost power)/.test(fate) && !(Math.abs(exitAt - at) < 1000))
          yield `"${text}" at ${at}, but it exited at ${exitAt}`;
        if (fate.startsWith('was partitioned') && !this.#isCutOff(nodeId, at + SLACK_MS))
          yield `"${text}", but it had its links at ${at}`;
      }
    }
  }

  /** Whether the node has at most as many links to running nodes as it has cuts and peers that are down. */
  #isCutOff(nodeId: number, at: number): boolean {
    const cuts = (from: number, to: number): boolean =>
      this.#cuts.findLast((each) => each.nodeId === from && each.at <= at)?.peers.includes(to);
    const peers = [...new Set(this.#runs.map((run) => run.nodeId))].filter((id) => id !== nodeId);
    const running = peers.filter((id) =>
      this.#runs.some((run) => run.nodeId === id && run.from <= at && at < run.to),
    );
    const reached = running.filter((id) => !cuts(nodeId, id) && !cuts(id, nodeId));
    return peers.some((id) => cuts(nodeId, id) || cuts(id, nodeId)) && reached.length < peers.length / 2;
  }
}

/** One outage has one length, in the result, in Why?, in Events and in a lesson. A lag is that of the card. */
function* wrongFigures(view: ClusterView): Generator<string> {
  const { verdict, figures, story, incident } = stripOf(view);
  const election = incident && electionsOf(incident).at(-1);
  for (const [claim, id, entries] of story
    .join(' ')
    .matchAll(/n(\d+) (?:is|fell) ([\d,]+) entr\w+ behind\./g)) {
    const node = view.nodes.find(({ process }) => process.nodeId === Number(id));
    const lag = node && JSON.stringify(cardContent(view, node));
    if (lag && !lag.includes(`"${entries}"`)) yield `"${claim}", but the card has ${lag}`;
  }
  const { kind, count, totalMs, isBound } = verdict.availability ?? {};
  if (kind !== 'gap' || view.faultResult === undefined || election === undefined) return;
  const context = whyContext(view);
  const episode = context.episodes.findLast(
    ({ after, to }) => after && Math.abs(to - election.at) < SLACK_MS,
  );
  const clients = episode && explain({ episode, item: null }, context).clients;
  if (!clients) return;
  const gap = fillText('$gap', { view });
  if (Math.abs(msOf(gap) - totalMs) > 1 + totalMs / 100) yield `$gap is ${gap} beside ${figures[0].value}`;
  if (count > 1 || isBound || totalMs >= 60_000) return;
  const row = rowsIn(view).find((each) => each.episode === episode);
  for (const [claim, length] of `${clients} ${textOf(row)}`.matchAll(
    new RegExp(`(?:acknowledged for (?:about )?|Writable again after )${DURATION}`, 'g'),
  ))
    if (length !== figures[0].value) yield `"${claim}" beside ${figures[0].value}`;
}

/** A typed write is drawn only where the entry has its key, and as committed only while a disk has it. */
function* wrongWrites(view: ClusterView, disks: readonly Disk[]): Generator<string> {
  const holds = (nodeId: number, index: number, key: string): boolean | undefined => {
    const isRunning = view.nodes.some(({ status }) => status?.nodeId === nodeId);
    return isRunning
      ? disks
          .find((disk) => disk.nodeId === nodeId)
          ?.written.get(index)
          ?.text.includes(key)
      : undefined;
  };
  for (const { log, writes } of compareLogs(view).differences)
    for (const { index, key } of writes)
      if (holds(log.nodeId, index, key) === false)
        yield `Logs draws ${key} at entry ${index} of n${log.nodeId}`;
  for (const write of view.writes ?? []) {
    const index = decisiveAttempt(write)?.index;
    const isReplaced = view.nodes.every(
      ({ status }) => status?.raft.commitIndex >= index && holds(status.nodeId, index, write.key) === false,
    );
    if (isReplaced && typedProgress(view, write).state === 'committed')
      yield `Write draws ${write.key} as committed`;
  }
}
