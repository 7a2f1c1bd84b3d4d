// Explains why the winner of an election won and its rival did not.

import type { NodeId } from '../../../../engine/raft/types.ts';
import { counted } from '../../../analysis/model/counted.ts';
import type { Answer, Campaign, ElectionFacts } from '../../../analysis/timeline/election-facts.ts';
import type { FailedTerm } from '../../../drawings/election/election.ts';
import { nodeName } from '../text/appearance.ts';
import { count, listed } from '../text/format.ts';
import { compareLogs, moreWords, refusalWords } from './election-steps.ts';
import type { ElectionClaims, Explanation } from './explanation.ts';

const hasLostEntries = (rule: string): boolean => rule === 'E11' || rule === 'E14';

/** Of those that refused because they had lost entries, and did not vote for the winner after all. */
export function withoutVoteWords({ campaigns, votes }: ElectionFacts): string[] {
  const voters = campaigns.flatMap(({ answers }) =>
    answers.flatMap(({ voter, rule }) => (hasLostEntries(rule) && !votes.includes(voter) ? voter : [])),
  );
  const names = listed([...new Set(voters)].sort((left, right) => left - right).map(nodeName));
  return names === ''
    ? []
    : [`${names} had lost entries and could not vote or be elected until those entries were restored.`];
}

/** Whether the hand-over itself made it the leader, and not an election after that had failed. */
export function isHandedTo(winner: NodeId, { end, campaigns }: ElectionFacts): boolean {
  const terms = new Set(campaigns.flatMap(({ preVote, term }) => (preVote ? [] : term)));
  return end?.how === 'handedOver' && end.target === winner && terms.size < 2;
}

/** Returns the main sentences of the answer. */
export function decisive(claims: ElectionClaims, facts: ElectionFacts): string {
  const { winner, rival, voters, logs, order } = claims;
  const { campaigns } = facts;
  if (isHandedTo(winner, facts)) {
    return 'The leader transferred leadership: it brought its successor’s log up to date and then asked it to start an election immediately.';
  }
  const [name, rivals] = [nodeName(winner), nodeName(rival ?? 0)];
  const short = voters.length === 0 ? withoutMajority(winner, campaigns) : null;
  if (short !== null) return short;
  const yielded =
    rival !== null && hasYielded(rival, winner, campaigns)
      ? `Both campaigned at the same time, and ${rivals} yielded to ${name}`
      : null;
  if (rival !== null && logs?.newer === winner) {
    const more = `${name} had ${moreWords(logs.winner, logs.rival)}, which ${rivals} lacked.`;
    if (yielded !== null) return `${yielded}: ${more}`;
    const wasEarlier = order !== 'rivalFirst' && order !== 'unknown';
    return `${wasEarlier ? `${orderWords(claims)} ` : ''}${more}${otherRefusalWords(rival, campaigns)}`;
  }
  const [failed, ...further] = claims.failedTerms;
  if (failed) {
    const others =
      further.length === 0
        ? ''
        : `, and no leader was recorded in ${counted(further.length, 'further term')}`;
    return `In term ${failed.term} ${failureText(failed)}${others}. In a later term, ${name} was the first to collect a majority.`;
  }
  if (yielded !== null && logs?.newer === null && winner < (rival ?? 0))
    return `${yielded}: their logs were equally up to date, and ${name} has the lower ID.`;
  const inVain = campaigns.filter(
    ({ candidate, answers, isForeign }) => candidate === winner && answers.length === 0 && !isForeign,
  );
  if (inVain.length > 2)
    return `${name} campaigned repeatedly without a response, and was then the first to collect a majority.`;
  if (rival === null || logs === null)
    return voters.length === 0
      ? 'These nodes do not report the reasons for their votes.'
      : `${name} was the first to collect a majority.`;
  if (logs.newer === rival && voters.includes(rival))
    return `${rivals} voted for it, although its own log was more up to date. Raft forbids that.`;
  const compared =
    logs.newer === null
      ? 'Both logs were equally up to date.'
      : `${rivals}’s log was more up to date, but a majority voted without it.`;
  if (order !== 'rivalFirst') return `${compared} ${orderWords(claims)}`;
  return `${compared} ${rivals} campaigned first, but ${setbackWords(winner, rival, facts)}.`;
}

function failureText({ campaigns, majorityFor }: FailedTerm): string {
  if (majorityFor !== null) return `a majority voted for ${nodeName(majorityFor)}, but no win was recorded`;
  const names = [...new Set(campaigns.map(({ candidate }) => nodeName(candidate)))];
  if (names.length > 1) return `the votes were split between ${listed(names)}`;
  const voters = campaigns.at(-1)?.answers.flatMap(({ voter, granted }) => (granted ? [] : nodeName(voter)));
  return `${names[0]} did not reach a majority${voters?.length ? ` and was rejected by ${listed(voters)}` : ''}`;
}

function orderWords({ winner, rival, order }: ElectionClaims): string {
  const [name, rivals] = [nodeName(winner), nodeName(rival ?? 0)];
  if (order === 'winnerOnly') return `${name} campaigned, and ${rivals} did not.`;
  if (order === 'rivalNotRecorded') return `${name} campaigned, and no campaign of ${rivals} was recorded.`;
  if (order === 'unknown') return 'The recording does not show which node campaigned first.';
  return `${order === 'winnerFirst' ? name : rivals} campaigned first.`;
}

/** Describes what happened to a rival that campaigned before the winner. */
function setbackWords(winner: NodeId, rival: NodeId, { campaigns, votes }: ElectionFacts): string {
  if (isFirst(winner, rival, campaigns)) return `${nodeName(winner)} reached a voter first`;
  const answered = campaigns.filter(({ candidate, answers }) => candidate === rival && answers.length > 0);
  const refusal = refusalOf(rival, answered.slice(0, 1), votes);
  return refusal === undefined
    ? `${nodeName(winner)} was the first to collect a majority`
    : `${nodeName(refusal.voter)} rejected it: ${refusal.reason}`;
}

/** Of a rival with a shorter log, when it was refused, but by nobody for that. */
function otherRefusalWords(rival: NodeId, campaigns: readonly Campaign[]): string {
  const refusal = refusalOf(rival, campaigns);
  const answers = campaigns.flatMap(({ candidate, answers }) => (candidate === rival ? answers : []));
  if (refusal?.rule !== 'E7' || answers.some(({ granted, rule }) => !granted && rule === 'E5')) return '';
  return ` However, ${nodeName(refusal.voter)} rejected ${nodeName(rival)} for another reason: ${refusal.reason}.`;
}

/** Of another program's node that made itself leader, where answers are recorded and are no majority. */
function withoutMajority(winner: NodeId, campaigns: readonly Campaign[]): string | null {
  const last = campaigns.findLast(({ candidate, preVote }) => candidate === winner && !preVote);
  if (!last?.isForeign || last.answers.length === 0) return null;
  const others = last.answers.flatMap(({ voter, granted }) => (granted ? nodeName(voter) : []));
  const had =
    others.length === 0 ? 'no vote but its own' : `only the votes of ${listed(['itself', ...others])}`;
  return `The recording shows no majority for ${nodeName(winner)}: it had ${had}. Unless the recording omits votes, this violates Raft’s election rule.`;
}

/** In the last campaign that the rival began, if it had not lost that anyway. */
function hasYielded(rival: NodeId, winner: NodeId, campaigns: readonly Campaign[]): boolean {
  const last = campaigns.findLast(({ candidate }) => candidate === rival);
  if (last?.gaveUp?.yieldedTo !== winner) return false;
  // The winner had to ask anew after that, so it decided nothing.
  const since = campaigns.filter(
    ({ candidate, preVote, at }) => candidate === winner && preVote && at > last.at,
  );
  return since.length <= 1 && last.answers.length > 0 && refusalOf(rival, campaigns) === undefined;
}

/** Of those that somebody answered: who was cut off asked in vain. */
function isFirst(winner: NodeId, rival: NodeId, campaigns: readonly Campaign[]): boolean {
  const first = campaigns.find(
    ({ candidate, answers }) => (candidate === winner || candidate === rival) && answers.length > 0,
  );
  return first?.candidate === winner;
}

/** Because of which it had no majority: not while more others said yes. Best that of one of the winner's `votes`. */
function refusalOf(
  rival: NodeId,
  campaigns: readonly Campaign[],
  votes: readonly NodeId[] = [],
): Answer | undefined {
  const failed = campaigns.find(({ candidate, answers }) => {
    const granted = answers.filter((answer) => answer.granted).length;
    return candidate === rival && granted < answers.length - granted;
  });
  const refusals = failed?.answers.filter(({ granted }) => !granted) ?? [];
  const heard = refusals.filter(({ isLost }) => !isLost);
  const refusal = heard.find(({ voter }) => votes.includes(voter)) ?? heard[0] ?? refusals[0];
  return failed && refusal && { ...refusal, reason: refusalWords(refusal, failed) };
}

/** Only what E5 makes certain: how the winner would have answered. */
export function otherwise(
  { winner, rival, logs, order }: ElectionClaims,
  facts: ElectionFacts & { hadLies: boolean },
): Explanation['otherwise'] {
  const { end, logEnds, campaigns, votes } = facts;
  if (rival === null || logs === null || end?.how === 'handedOver') return null;
  const { winner: own, rival: other } = logs;
  if (votes.length === 0 && withoutMajority(winner, campaigns) !== null) return null;
  const [name, rivals] = [nodeName(winner), nodeName(rival)];
  const ahead = compareLogs(own, other);
  if ((ahead <= 0 && !isFirst(winner, rival, campaigns)) || (ahead < 0 && votes.includes(rival))) return null;
  const title = `If ${rivals} had ${order === 'rivalFirst' ? 'reached the voters' : 'campaigned'} first`;
  if (ahead === 0) {
    const both = own.index === 0 ? 'both logs were empty' : `both logs ended with entry ${count(own.index)}`;
    const text = `${name} could have voted for it: ${both}. The logs did not decide this election.`;
    return {
      title: hasYielded(rival, winner, campaigns) ? `If ${rivals} had been the only candidate` : title,
      text,
    };
  }
  if (ahead < 0) {
    return {
      title,
      text: `${name} could have voted for it: ${rivals}’s log ${own.term === other.term ? 'contained all of its entries and more' : 'ended in a later term than its own'}.`,
    };
  }
  const isOne = own.term === other.term && own.index - other.index === 1;
  const them = isOne ? 'it' : 'them';
  // With as many as a majority without it, it was committed nowhere, if disks have kept what they synced.
  const lacking = [...logEnds.values()].filter((log) => log && compareLogs(other, log) >= 0).length;
  const hadLosses = campaigns.some(({ answers }) => answers.some(({ rule }) => hasLostEntries(rule)));
  const told =
    lacking < votes.length || facts.hadLies || hadLosses
      ? `, although a client may have received an acknowledgement for ${them}`
      : '';
  const loss = `As leader, ${rivals} would have removed ${them} from ${name}${told}.`;
  if (isFirst(winner, rival, campaigns)) {
    return {
      title,
      text: `Under the election restriction, ${name} would have denied its vote, because ${rivals} lacked ${moreWords(own, other)}. ${loss}`,
    };
  }
  // It did ask first, and was refused.
  return {
    title: hasYielded(rival, winner, campaigns)
      ? `If ${rivals} had continued and won`
      : `If ${name} had voted for ${rivals}`,
    text: `${rivals} lacked ${moreWords(own, other)}. ${loss}`,
  };
}
