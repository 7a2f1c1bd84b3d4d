// Describes an election step by step: how the old leader was lost, who asked for votes, what the others answered, and who won.

import { describeEffectiveTimeout } from '../../../../engine/protocol/control/durations.ts';
import { messageDelayMs } from '../../../../engine/protocol/control/pace.ts';
import { eventReasonText } from '../../../../engine/protocol/control/reason-text.ts';
import type { LogEnd, NodeId } from '../../../../engine/raft/types.ts';
import {
  type Answer,
  type Campaign,
  type ElectionFacts,
  failedSuccessorIn,
  type LeaderEnd,
  winsIn,
} from '../../../analysis/timeline/election-facts.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import { nodeName } from '../text/appearance.ts';
import { effectOn, faultsSentence } from '../text/episode-faults.ts';
import { endWords, spanWords } from '../text/episodes.ts';
import { sentenceOf } from '../text/events.ts';
import { count, listed } from '../text/format.ts';
import type { Context, Step } from './explanation.ts';

const RULES_OF_ENDS: Partial<Record<LeaderEnd['how'], string>> = {
  handedOver: 'E10',
  lostQuorum: 'E8',
  deposed: 'E1',
};

/** Only the first step with such a delay includes this sentence. */
const UNEXPLAINED = ' The cause of the delay is unknown.';

export function electionSteps(episode: Episode, facts: ElectionFacts, context: Context): readonly Step[] {
  const { before, after, cause } = episode;
  const { end, campaigns } = facts;
  const wins = winsIn(episode);
  const steps: Step[] = failedSuccessorIn(episode) === null ? [] : transferSteps(episode);
  if (before !== null && end?.how === 'lostQuorum' && cause?.kind === 'fault') {
    const name = nodeName(before.leaderId);
    const effect = effectOn(before.leaderId, cause);
    steps.push(
      {
        at: episode.causedAt ?? cause.from,
        nodeId: null,
        text: effect
          ? `${name}, the leader of term ${before.term}, ${effect}.`
          : `${faultsSentence(cause)} while ${name} led term ${before.term}.`,
        rules: [],
      },
      {
        at: end.toldAt,
        nodeId: null,
        text: `${name} ${endWords(end, before.leaderId, null)} and stepped down.`,
        rules: ['E8'],
      },
    );
  } else if (before !== null && end !== null && (end.how !== 'silent' || cause !== null)) {
    const text = `${nodeName(before.leaderId)}, the leader of term ${before.term}, ${endWords(end, before.leaderId, cause)}.`;
    // A member elsewhere does not tell why.
    const rule = end.how === 'deposed' && end.reason === '' ? undefined : RULES_OF_ENDS[end.how];
    steps.push({ at: end.at, nodeId: null, text, rules: rule === undefined ? [] : [rule] });
  }
  const isShortened = episode.items.some(({ isAfterGap }) => isAfterGap);
  const slowMs = messageDelayMs(episode.timing?.pace);
  const notes = timingNotes(episode, facts, context);
  for (const { campaign, times } of folded(campaigns)) {
    const win = wins.find(({ leaderId }) => campaign.candidate === leaderId && campaign.term === after?.term);
    const repeats = isShortened && times > 1 ? Number.POSITIVE_INFINITY : times;
    const step = campaignStep(campaign, repeats, win?.votes ?? [], slowMs);
    steps.push(campaign === campaigns[0] ? { ...step, text: [step.text, ...notes].join(' ') } : step);
  }
  for (const { at, leaderId, votes } of wins) {
    // Members of clusters elsewhere do not tell who voted for them.
    const had =
      votes.length === 0 ? '' : ` received a majority of the votes (${listed(votes.map(nodeName))}) and`;
    const isSecond = leaderId !== wins[0]?.leaderId;
    const text = `${nodeName(leaderId)}${had} ${isSecond ? 'also ' : ''}became the leader of term ${after?.term}.`;
    steps.push({ at, nodeId: null, text, rules: ['E4'] });
  }
  steps.sort((one, other) => one.at - other.at);
  const first = steps.find(({ text }) => text.includes(UNEXPLAINED));
  return steps.map((step) => (step === first ? step : { ...step, text: step.text.replace(UNEXPLAINED, '') }));
}

/** Explains how long the first candidate waited, and how long the messages take in Slow. */
function timingNotes(
  { timing, before }: Episode,
  { end, campaigns: [first] }: ElectionFacts,
  context: Context,
): string[] {
  const isKnown = first !== undefined && first.at >= (context.timingKnownSince ?? Number.POSITIVE_INFINITY);
  // With fast detection, followers do not wait for a leader that has exited.
  const wasSilent =
    timing?.timing?.fastDetection === false || (end?.how !== 'died' && end?.how !== 'stopped');
  const hasFollowerTimedOut =
    first?.cause?.code === 'electionTimeout' && first.candidate !== before?.leaderId;
  const slowMs = messageDelayMs(timing?.pace);
  return [
    isKnown && wasSilent && hasFollowerTimedOut ? describeEffectiveTimeout(timing) : null,
    slowMs > 0 ? `Slow delays each message by ${spanWords(slowMs)}.` : null,
  ].filter((note) => note !== null);
}

function transferSteps({ items }: Episode): Step[] {
  return items.flatMap((item) =>
    item.source === 'node' && (item.event.type === 'transferStarted' || item.event.type === 'transferEnded')
      ? { at: item.at, nodeId: item.nodeId, text: `${sentenceOf(item).text}.`, rules: ['E10'] }
      : [],
  );
}

/** Positive: `left` is ahead. [E5] */
export function compareLogs(left: LogEnd, right: LogEnd): number {
  return left.term - right.term || left.index - right.index;
}

/** What `own` has and `other` lacks: `entry 775`, `3 entries`. */
export function moreWords(own: LogEnd, other: LogEnd): string {
  if (own.term !== other.term) return `entries of term ${own.term}`;
  const more = own.index - other.index;
  return more === 1 ? `entry ${count(own.index)}` : `${count(more)} entries`;
}

interface Folded {
  campaign: Campaign;
  times: number;
}

/** Joins campaigns of one node for one term that got the same answers. */
function folded(campaigns: readonly Campaign[]): readonly Folded[] {
  const known = new Map<string, Folded>();
  for (const campaign of campaigns) {
    const { candidate, term, preVote, answers } = campaign;
    const told = answers.map(({ voter, granted, rule }) => `${voter} ${granted} ${rule}`).sort();
    const key = [candidate, term, preVote, gaveUpWords(campaign), ...new Set(told)].join(', ');
    const same = known.get(key);
    if (same === undefined) known.set(key, { campaign, times: 1 });
    else same.times += 1;
  }
  return [...known.values()];
}

/** `votes`: those that made the candidate leader; empty when they did not. */
function campaignStep(campaign: Campaign, times: number, votes: readonly NodeId[], slowMs: number): Step {
  const { at, candidate, term, preVote, answers, rule, logEnd } = campaign;
  const name = nodeName(candidate);
  // Who is cut off goes on asking, also when this is long over.
  const often =
    times === 1
      ? ''
      : times === Number.POSITIVE_INFINITY || (times > 5 && answers.length === 0)
        ? ' repeatedly'
        : ` ${count(times)} times`;
  const upTo = !logEnd?.index ? '' : `, with a log up to entry ${count(logEnd.index)}`;
  const what = preVote
    ? `requested pre-votes${often} for term ${term}`
    : `requested votes${often} in term ${term}${upTo}`;
  const why = preVote
    ? whyAsked(campaign, times)
    : rule === 'E10'
      ? `At the leader’s request, ${name}`
      : name;
  const refusals = answers.filter(({ granted }) => !granted);
  const rules = [...(preVote ? [rule, 'E6'] : ['E5']), ...refusals.map((answer) => answer.rule)];
  const gaveUp = gaveUpWords(campaign);
  if (gaveUp !== '' && campaign.gaveUp !== null) rules.push(campaign.gaveUp.rule);
  return {
    ...{ at, nodeId: null, rules: [...new Set(rules)] },
    text: `${why} ${what}. ${answersWords(campaign, votes)}${slowWords(campaign, slowMs)}${gaveUp}`,
  };
}

/** Why nothing came of a yes. Those that are told here may have arrived too late, or never. */
function gaveUpWords({ candidate, answers, gaveUp, isRepeated }: Campaign): string {
  if (!answers.some(({ granted }) => granted)) return '';
  if (gaveUp === null) return isRepeated ? ` ${inVainWords(nodeName(candidate), answers)}.` : '';
  const { yieldedTo } = gaveUp;
  const why =
    yieldedTo === null
      ? eventReasonText(gaveUp)
      : `${nodeName(yieldedTo)} was also campaigning and had priority`;
  return ` ${nodeName(candidate)} stopped campaigning before it had a majority${why && `: ${why}`}.`;
}

function inVainWords(name: string, answers: readonly Answer[]): string {
  const granted = answers.filter((answer) => answer.granted);
  const lost = [...new Set(granted.flatMap(({ voter, isLost }) => (isLost ? nodeName(voter) : [])))];
  if (lost.length > 0)
    return `The ${lost.length === 1 ? 'response' : 'responses'} from ${listed(lost)} ${lost.length === 1 ? 'was' : 'were'} lost on a cut link`;
  const delayMs = Math.max(...granted.map((answer) => answer.delayMs));
  if (delayMs < SOON_MS) return `${name} timed out before the responses of a majority had reached it`;
  return `${name} timed out: a slow link delayed the request and the response by ${spanWords(delayMs)}`;
}

/** A step has the time of its question. Answers that come later than this say so. */
const SOON_MS = 100;

/** The events do not show whether a disk, the network, a busy machine or step mode delayed a request. */
function slowWords({ at, answers, isForeign }: Campaign, slowMs: number): string {
  const firsts = answers.filter((answer) => answers.find(({ voter }) => voter === answer.voter) === answer);
  const last = firsts.at(-1);
  if (last === undefined || last.at - at <= slowMs + SOON_MS) return '';
  const [whom, later] = [
    firsts.length === 1 ? nodeName(last.voter) : 'the last voter',
    spanWords(last.at - at),
  ];
  // Other programs may record an answer only when it is back.
  if (isForeign) return ` The response from ${whom} was recorded ${later} later.`;
  if (slowMs > 0 && last.delayMs === 0)
    return ` The request was processed by ${whom} ${later} later, of which Slow accounts for ${spanWords(slowMs)}.`;
  const cause = last.delayMs > 0 ? ' The link had an injected delay.' : UNEXPLAINED;
  return ` The request was processed by ${whom} ${later} later.${cause}`;
}

/** The start of the sentence, up to the verb: `n1 reached its election timeout and`. */
function whyAsked(campaign: Campaign, times: number): string {
  const name = nodeName(campaign.candidate);
  switch (campaign.cause?.code) {
    case 'campaignRequested':
      return `${name} was asked to start an election and`;
    case 'clusterStarted':
      return `All nodes had just started, so ${name} skipped its election timeout and`;
    case 'preVoteRoundTimeout':
      return times > 1 ? name : `${name} tried again and`;
    case 'electionTimeout':
      return `${name} reached its election timeout and`;
    default:
      return campaign.reason === '' ? name : `${capital(eventReasonText(campaign))}, so ${name}`;
  }
}

function answersWords(campaign: Campaign, counted: readonly NodeId[]): string {
  const { answers, preVote } = campaign;
  if (answers.length === 0 && campaign.isForeign && campaign.unreachable.length > 0)
    return `No response was recorded. It was partitioned from ${listed(campaign.unreachable.map(nodeName))}.`;
  // Other programs need not record every message.
  if (answers.length === 0 && campaign.isForeign) return 'No response was recorded.';
  if (answers.length === 0 && counted.length === 1) return 'It is the only voter.';
  if (answers.length === 0 && campaign.isSlowed) return 'No response arrived in time. Its links were slow.';
  if (answers.length === 0)
    return campaign.isAnsweredLate ? 'No node responded before the election ended.' : 'No node responded.';
  const granted = answers.filter((answer) => answer.granted);
  const hasAgreed = ({ voter }: Answer) => granted.some((answer) => answer.voter === voter);
  const isLast = (answer: Answer) => answers.findLast(({ voter }) => voter === answer.voter) === answer;
  const refused = answers.filter((answer) => !answer.granted && (isLast(answer) || hasAgreed(answer)));
  // A vote leaves a node only when it is on its disk.
  const isLate = ({ voter }: Answer) => !preVote && counted.length > 0 && !counted.includes(voter);
  granted.sort((one, other) => Number(isLate(one)) - Number(isLate(other)));
  const yes = together(granted, (answer, voters) => {
    if (preVote) return `${listed(voters)} granted the pre-vote.`;
    if (isLate(answer) && answer.isLost)
      return `${listed(voters)} also voted for it, but the response was lost on a cut link.`;
    return isLate(answer)
      ? `${listed(voters)} also voted for it, but other votes formed the majority first.`
      : voteWords(voters, answer, campaign);
  });
  const no = together(refused, (answer, voters) => {
    const [names, why] = [listed(voters), refusalWords(answer, campaign)];
    if (!hasAgreed(answer))
      return `${names} rejected the request: ${why}.${answer.isLost ? ' The response was lost on a cut link.' : ''}`;
    return isLast(answer)
      ? `Later, ${names} rejected the request: ${why}.`
      : `Earlier, ${names} had rejected the request: ${why}.`;
  });
  return [...yes, ...no].join(' ');
}

/** Explains a rejected vote. Names the candidate, which the voter's recorded reason does not. */
export function refusalWords(
  { rule, reason, cause, logEnd: own }: Pick<Answer, 'rule' | 'reason' | 'cause' | 'logEnd'>,
  { candidate, logEnd, term }: Pick<Campaign, 'candidate' | 'logEnd' | 'term'>,
): string {
  if (rule === 'E6') return `the voter had already reached term ${term}`;
  if (rule !== 'E5' || cause?.code === 'editRejected' || !own || !logEnd || compareLogs(own, logEnd) <= 0)
    return eventReasonText({ reason, cause });
  return behindWords(candidate, logEnd, own);
}

function behindWords(candidate: NodeId, logEnd: LogEnd, own: LogEnd): string {
  const end = ({ index, term }: LogEnd) => `entry ${count(index)} of term ${term}`;
  return `${nodeName(candidate)}’s log ${logEnd.index === 0 ? 'is empty' : `ends with ${end(logEnd)}`}, behind the voter’s ${end(own)}`;
}

/** One sentence for all voters of whom the same is to be said. */
function together(
  answers: readonly Answer[],
  say: (answer: Answer, voters: readonly string[]) => string,
): string[] {
  const sentences = answers.map((answer) => {
    const alike = answers.filter((other) => say(other, []) === say(answer, []));
    return say(answer, [...new Set(alike.map(({ voter }) => voter))].sort((a, b) => a - b).map(nodeName));
  });
  return [...new Set(sentences)];
}

function voteWords(
  voters: readonly string[],
  { logEnd: own }: Answer,
  { candidate, logEnd }: Campaign,
): string {
  const voted = `${listed(voters)} voted for it`;
  if (!own || !logEnd) return `${voted}.`;
  if (compareLogs(logEnd, own) < 0)
    return `${voted}, which Raft forbids: ${behindWords(candidate, logEnd, own)}.`;
  if (logEnd.index === 0) return `${voted}.`;
  const [ends, has] =
    voters.length === 1 ? ['its own log ends', 'it has'] : ['their own logs end', 'they have'];
  if (own.index === 0)
    return `${voted}: ${has} no entries yet, and therefore none that ${nodeName(candidate)} lacks.`;
  if (compareLogs(logEnd, own) === 0) return `${voted}: ${ends} with the same entry.`;
  if (own.term < logEnd.term) {
    const theirs = `and ${nodeName(candidate)}’s ends in term ${logEnd.term}`;
    return `${voted}: ${ends} in term ${own.term}, ${theirs}.${own.index > logEnd.index ? ' The last term takes precedence over the length.' : ''}`;
  }
  return `${voted}: ${ends} with entry ${count(own.index)}, so ${has} no entry that ${nodeName(candidate)} lacks.`;
}

export function capital(text: string): string {
  return `${text[0]?.toUpperCase() ?? ''}${text.slice(1)}`;
}
