// Summarizes what the window derives from a recording: states, incidents, elections and the displayed reasons.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { eventReasonText } from '../../engine/protocol/control/reason-text.ts';
import { readTape } from '../../src/analysis/recording/reader.ts';
import { type Campaign, electionFacts } from '../../src/analysis/timeline/election-facts.ts';
import { type Episode, episodesOf } from '../../src/analysis/timeline/episodes.ts';
import { Playback } from '../../src/playback/playback.ts';

const CURRENT = { Playback, readTape, electionFacts, episodesOf, eventReasonText };
type Analysis = typeof CURRENT;
const SAMPLE_INTERVAL_MS = 100;
const REASON_TEXT = 'engine/protocol/control/reason-text.ts';

/** Returns where a release keeps its playback code. */
export function playbackDirOf(checkout: string): string {
  const earlier = ['engine/analysis/playback', 'src/analysis/playback'];
  return earlier.find((dir) => existsSync(join(checkout, dir, 'playback.ts'))) ?? 'src/playback';
}

/** Loads the same functions from the sources of a release. */
export async function analysisOf(checkout: string): Promise<Analysis> {
  const hasTypedReasons = existsSync(join(checkout, REASON_TEXT));
  const area = existsSync(join(checkout, 'src/analysis')) ? 'src/analysis' : 'engine/analysis';
  const paths = [
    `${playbackDirOf(checkout)}/playback.ts`,
    `${area}/recording/reader.ts`,
    `${area}/timeline/election-facts.ts`,
    `${area}/timeline/episodes.ts`,
    hasTypedReasons ? REASON_TEXT : 'src/shared/reasons.ts',
  ];
  const modules = await Promise.all(paths.map((path) => import(pathToFileURL(join(checkout, path)).href)));
  const analysis = Object.assign({}, ...modules);
  // Releases without typed reasons reword the recorded text.
  analysis.eventReasonText ??= ({ reason }: { reason: string }) => analysis.reasonText(reason);
  return analysis;
}

export function summarizeReplay(recording: string, analysis = CURRENT): Record<string, string[]> {
  const playback = new analysis.Playback(analysis.readTape(recording));
  const states: string[] = [];
  for (let at = playback.from; at < playback.to + SAMPLE_INTERVAL_MS; at += SAMPLE_INTERVAL_MS) {
    const nodes = playback.viewAt(at).nodes.map(({ process, status }) => {
      const raft =
        status === null ? [] : [status.raft.role, `term ${status.raft.currentTerm}`, ...status.alarms];
      return [`n${process.nodeId}`, process.state, ...raft].join(' ');
    });
    if (states.at(-1) !== nodes.join(', ')) states.push(nodes.join(', '));
  }
  const { feed, nodes } = playback.viewAt(playback.to);
  return {
    states,
    logs: nodes.map(
      ({ process, status }) =>
        `n${process.nodeId} last ${status?.raft.lastIndex} commit ${status?.raft.commitIndex}`,
    ),
    incidents: analysis.episodesOf(feed).flatMap((episode) => describeIncident(episode, analysis)),
    reasons: feed.flatMap((item) =>
      item.source === 'node' && 'reason' in item.event && typeof item.event.reason === 'string'
        ? `n${item.nodeId} ${item.event.type}: ${analysis.eventReasonText(item.event)}`
        : [],
    ),
  };
}

function describeIncident(episode: Episode, analysis: Analysis): string[] {
  const title = `${episode.kind} of nodes ${episode.nodes}, cause: ${episode.cause?.kind ?? 'none'}`;
  if (episode.kind !== 'election') return [title];
  const { end, votes, campaigns } = analysis.electionFacts(episode);
  return [`${title}, old leader: ${end?.how ?? 'none'}, votes: ${votes}`, ...campaigns.map(describeCampaign)];
}

function describeCampaign({ candidate, term, preVote, rule, answers, isRepeated, gaveUp }: Campaign): string {
  return [
    `  n${candidate} ${preVote ? 'PreVote' : 'RequestVote'} term ${term} [${rule}]`,
    ...answers.map(
      (answer) => `n${answer.voter} ${answer.granted ? 'granted' : 'rejected'} [${answer.rule}]`,
    ),
    ...(isRepeated ? ['repeated'] : []),
    ...(gaveUp === null ? [] : [`aborted [${gaveUp.rule}], yielded to ${gaveUp.yieldedTo}`]),
  ].join(', ');
}
