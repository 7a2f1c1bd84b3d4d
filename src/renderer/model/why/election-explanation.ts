// Explains why this node became leader and not another one, from the votes and the logs.

import { durationsOf } from '../../../../engine/protocol/control/durations.ts';
import { type DiskFault, diskFaultCost } from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import {
  type ElectionFacts,
  electionFacts,
  failedSuccessorIn,
  isHandingOver,
  winsIn,
} from '../../../analysis/timeline/election-facts.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import { deposalOf } from '../../../drawings/election/election-steps.ts';
import { nodeName } from '../text/appearance.ts';
import { deposalText, headlineOf, isChallenge, outageBegin } from '../text/episodes.ts';
import { count, listed } from '../text/format.ts';
import { clientsWords } from './clients-text.ts';
import { explainDoubleElection } from './double-election.ts';
import { electionClaims, untilWon } from './election-claims.ts';
import { decisive, isHandedTo, otherwise, withoutVoteWords } from './election-outcome.ts';
import { electionSteps } from './election-steps.ts';
import { type Context, type Explanation, episodesDuring, leadsStill, type Step } from './explanation.ts';
import { cutOffWords, hinderedDuring, hinderedWords } from './hindered-nodes.ts';
import { liesBefore } from './lying-disks.ts';
import { remarkSteps } from './remarks.ts';

export function explainElection(episode: Episode, context: Context): Explanation {
  const facts = electionFacts(episode);
  const steps = electionSteps(episode, facts, context);
  const all = [
    ...steps,
    ...troubleSteps(episode, { ...facts, firstAt: steps[0]?.at ?? episode.from }, context),
    ...remarkSteps(episode, context),
    ...removalSteps(episode, context),
    ...brokenSteps(episode, context),
  ];
  return {
    ...(explainDoubleElection(episode) ?? explainResult(episode, facts, context)),
    steps: all.sort((left, right) => left.at - right.at),
    clients: clientsWords(facts, context),
  };
}

function explainResult(
  episode: Episode,
  facts: ElectionFacts,
  context: Context,
): Omit<Explanation, 'steps' | 'clients'> {
  if (episode.after === null) {
    const answer = withoutWinner(episode, facts, context);
    return { question: questionOf(episode, facts, null, context), answer, otherwise: null };
  }
  const race = untilWon(episode.after.leaderId, facts);
  const hindered = hinderedDuring(episode, race, context);
  const unable = [...hindered.full, ...hindered.hung, ...hindered.gone];
  const claims = electionClaims(episode, episode.after, { ...race, unable }, context);
  const { rival } = claims;
  const deposal = deposalOf(episode, facts.end);
  const hadLies = liesBefore(episode.from, context) !== null;
  return {
    question: questionOf(episode, facts, rival, context),
    answer: [
      ...(deposal ? [`${deposalText(deposal)}.`] : []),
      decisive(claims, race),
      ...cutOffWords(episode, race, rival),
      ...withoutVoteWords(race),
      ...hinderedWords(hindered),
    ].join(' '),
    otherwise: rival === null || unable.includes(rival) ? null : otherwise(claims, { ...race, hadLies }),
    claims,
  };
}

function holdsUp(fault: DiskFault): boolean {
  return ['time', 'service'].includes(diskFaultCost(fault));
}

/** What else was broken, beside its cause. What is older than the first step, at `firstAt`, stands right behind that. */
function troubleSteps(
  episode: Episode,
  { firstAt, end, candidates }: { firstAt: number } & ElectionFacts,
  context: Context,
): readonly Step[] {
  // A leader may have stepped down before it died.
  const isEndTold = ['died', 'stopped', 'paused', 'silent'].includes(end?.how ?? '');
  return episodesDuring(episode, context).flatMap((other) => {
    const isTrouble = other.kind === 'fault' || (other.kind === 'outage' && outageBegin(other) !== 'start');
    const isTold =
      other.id === episode.cause?.id && (other.kind === 'fault' || (other.nodes.length === 1 && isEndTold));
    if (!isTrouble || isTold) return [];
    // The stop of a node is asked for before it hands over, and happens after.
    const since =
      (other.kind === 'outage' ? other.items.find(({ source }) => source === 'process')?.at : null) ??
      other.from;
    const isOnDisk = other.faults.some(
      ({ nodeId, disk }) => disk.some(holdsUp) && candidates.includes(nodeId),
    );
    const text = `Meanwhile: ${headlineOf(other).text}.${isOnDisk ? ' A node may have to wait for its disk before it sends a request or a response.' : ''}`;
    return {
      at: Math.max(firstAt, since),
      nodeId: null,
      text,
      rules: [],
      about: other,
      isOlder: since < firstAt,
    };
  });
}

/** What the old leader alone still had when it came back. */
function removalSteps({ before, after, from }: Episode, context: Context): readonly Step[] {
  const { episodes, broken } = context;
  if (before === null || after === null) return [];
  const repeated = episodes.find((other) => other.from > from && other.after?.term === after.term);
  const items = episodes.flatMap((episode) => (episode.nodes.includes(before.leaderId) ? episode.items : []));
  return items.flatMap((item): readonly Step[] => {
    if (item.source !== 'node' || item.nodeId !== before.leaderId || item.event.type !== 'logTruncated')
      return [];
    const { term, fromIndex, toIndex } = item.event;
    if (term !== after.term || item.at < from || item.at > (repeated?.to ?? item.at)) return [];
    const [entries, them] =
      fromIndex === toIndex
        ? [`entry ${count(fromIndex)}`, 'it']
        : [`entries ${count(fromIndex)} to ${count(toIndex)}`, 'them'];
    const lies = liesBefore(from, context);
    const told =
      lies !== null
        ? `A client may have received an acknowledgement for ${them}: ${lies}.`
        : broken === null || broken.to < from
          ? 'Raft discards only uncommitted entries, and no safety violation was reported.'
          : '';
    const text =
      `${nodeName(item.nodeId)} learned of the new leader and discarded ${entries}, which ${nodeName(after.leaderId)} did not have. ${told}`.trim();
    return [{ at: item.at, nodeId: null, text, rules: ['L4'] }];
  });
}

function brokenSteps(episode: Episode, context: Context): readonly Step[] {
  const { broken } = context;
  const { from } = episode;
  const to = winsIn(episode).at(-1)?.at ?? episode.to;
  if (
    broken === null ||
    broken.to < from ||
    broken.to > (to ?? broken.to) + durationsOf(episode.timing).nearMs
  )
    return [];
  // It is told with the last election that had begun by then.
  if (
    context.episodes.some(
      (other) => other.kind === 'election' && from < other.from && other.from <= broken.to,
    )
  )
    return [];
  const lies = liesBefore(from, context);
  const why = lies === null ? '' : ` Raft’s guarantees depend on a working fsync, and ${lies}.`;
  return [{ at: broken.to, nodeId: null, text: `Safety violation: ${broken.message}.${why}`, rules: [] }];
}

function questionOf(episode: Episode, facts: ElectionFacts, rival: NodeId | null, context: Context): string {
  const { after, before, to } = episode;
  if (after === null) {
    const asked = listed(facts.candidates.map(nodeName));
    if (isChallenge(episode, facts))
      return `Why ${facts.candidates.length === 1 ? 'is' : 'are'} ${asked} requesting votes?`;
    if (to === null && isHandingOver(episode, facts)) return 'Why are writes blocked?';
    if (before === null || to === null) return 'Why is there no leader?';
    return asked === ''
      ? `Why is ${nodeName(before.leaderId)} still the leader?`
      : `Why did ${asked} not win an election?`;
  }
  const name = nodeName(after.leaderId);
  const others =
    isHandedTo(after.leaderId, facts) && before !== null
      ? ` in place of ${nodeName(before.leaderId)}`
      : rival === null
        ? ''
        : `, and not ${nodeName(rival)}`;
  return leadsStill(episode, context)
    ? `Why is ${name} the leader${others}?`
    : `Why was ${name} elected${others}?`;
}

/** Who refused because it had a leader. [E7] */
function loyalIn({ campaigns }: ElectionFacts): string {
  const refusals = campaigns.flatMap(({ answers }) =>
    answers.filter(({ granted, rule }) => !granted && rule === 'E7'),
  );
  return listed(
    [...new Set(refusals.map(({ voter }) => voter))].sort((left, right) => left - right).map(nodeName),
  );
}

/** Only with pre-votes does a node that misses its leader leave the term alone. */
function termWords({ campaigns }: ElectionFacts): string {
  return campaigns.length > 0 && campaigns.every(({ preVote }) => preVote)
    ? 'With PreVote, a new term starts only after a majority has lost contact with the leader.'
    : 'A leader steps down when it receives a higher term.';
}

function withoutWinner(episode: Episode, facts: ElectionFacts, { standstill }: Context): string {
  const { before, to } = episode;
  const isAnswered = facts.campaigns.some(({ answers }) => answers.length > 0);
  const leadsOn = to !== null && before !== null;
  const loyal = loyalIn(facts);
  if (leadsOn && loyal !== '' && facts.end?.how === 'silent')
    return `${nodeName(before.leaderId)} was still the leader, so ${loyal} rejected the request.`;
  const asked = listed(facts.candidates.map(nodeName));
  if (to === null && before !== null && isChallenge(episode, facts) && standstill === null)
    return `${asked} requested votes, but no step-down of ${nodeName(before.leaderId)} has been recorded. ${termWords(facts)}`;
  if (to === null && isHandingOver(episode, facts))
    return 'A leader accepts no writes during a leadership transfer, so that its successor can catch up.';
  if (leadsOn && asked === '') {
    const successor = failedSuccessorIn(episode);
    return successor === null
      ? 'No node requested votes before the leader returned.'
      : `${nodeName(successor)} did not take over. A leader accepts no writes during a transfer, so it aborts a transfer that lasts longer than an election timeout.`;
  }
  const why = to === null && standstill !== null ? `: ${standstill.reason}` : '';
  if (asked === '')
    return why === '' ? 'No node has requested votes yet.' : `No leader can be elected${why}.`;
  const isUntold = facts.campaigns.every(({ isForeign }) => isForeign);
  const isLate = facts.campaigns.some(
    ({ preVote, isRepeated, answers }) => !preVote && isRepeated && answers.some(({ granted }) => granted),
  );
  if (isLate && why === '')
    return `${asked} requested votes. Some were granted, but no candidate had received a majority when its election timed out.`;
  if (isAnswered && to === null && why === '')
    return `${asked} requested votes, but no candidate has a majority yet.`;
  if (isAnswered || isUntold) return `${asked} requested votes, but too few were granted${why}.`;
  return `${asked} requested votes, but no node ${to === null && why === '' ? 'has responded yet' : 'responded'}${why}.`;
}
