// Explains why this node became leader and not another one, from the votes and the logs.

import {
  type Answer,
  type Campaign,
  type ElectionFacts,
  electionFacts,
  failedSuccessorIn,
  isHandingOver,
} from '../../../../engine/analysis/timeline/election-facts.ts';
import { NEAR_MS } from '../../../../engine/analysis/timeline/episode-draft.ts';
import type { Episode } from '../../../../engine/analysis/timeline/episodes.ts';
import { type DiskFault, diskFaultCost } from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { nodeName } from '../text/appearance.ts';
import { headlineOf, outageBegin } from '../text/episodes.ts';
import { count, listed } from '../text/format.ts';
import { clientsWords } from './clients-text.ts';
import { compareLogs, electionSteps, moreWords, refusalWords } from './election-steps.ts';
import { type Context, type Explanation, episodesDuring, leadsStill, type Step } from './explanation.ts';
import { failedTerm } from './failed-term.ts';
import { cutOffWords, hinderedDuring, hinderedWords } from './hindered-nodes.ts';
import { liesBefore } from './lying-disks.ts';
import { remarkSteps } from './remarks.ts';

export function explainElection(episode: Episode, context: Context): Explanation {
  const facts = electionFacts(episode);
  const winner = episode.after?.leaderId ?? null;
  const race = untilWon(winner, facts);
  const hindered = hinderedDuring(episode, race, context);
  const unable = [...hindered.full, ...hindered.hung, ...hindered.gone];
  const rival = winner === null ? null : rivalOf(winner, episode, { ...race, unable });
  const steps = electionSteps(episode, facts);
  const troubles = [
    ...troubleSteps(episode, { ...facts, firstAt: steps[0]?.at ?? episode.from }, context),
    ...remarkSteps(episode, context),
  ];
  return {
    question: questionOf(episode, facts, rival, context),
    answer:
      winner === null
        ? withoutWinner(episode, facts, context)
        : [
            decisive(winner, rival, race),
            ...cutOffWords(episode, race, rival),
            ...withoutVoteWords(race),
            ...hinderedWords(hindered),
          ].join(' '),
    steps: [...steps, ...troubles, ...removalSteps(episode, context), ...brokenSteps(episode, context)].sort(
      (left, right) => left.at - right.at,
    ),
    otherwise:
      winner === null || rival === null || unable.includes(rival)
        ? null
        : otherwise(winner, rival, { ...race, hadLies: liesBefore(episode.from, context) !== null }),
    clients: clientsWords(facts, context),
  };
}

/** What came after the winner had its majority decided nothing: who was cut off is answered only when the links are back. */
function untilWon(winner: NodeId | null, facts: ElectionFacts): ElectionFacts {
  const isBefore = ({ at }: { at: number }) => at <= (facts.wonAt ?? at);
  // Nor did asking whether one could win a term that had begun.
  const won = facts.campaigns.findLast(
    (campaign) => !campaign.preVote && isBefore(campaign) && campaign.candidate === winner,
  );
  const campaigns = facts.campaigns
    // Nor a later term, which may have begun while the votes were on their way.
    .filter(({ term }) => term <= (won?.term ?? term))
    .filter((campaign) => isBefore(campaign) && !(campaign.preVote && campaign.at > (won?.at ?? campaign.at)))
    .map((campaign) => ({ ...campaign, answers: campaign.answers.filter(isBefore) }));
  return { ...facts, campaigns };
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
  const items = episodes.flatMap((episode) => (episode.nodes.includes(before.leaderId) ? episode.items : []));
  return items.flatMap((item): readonly Step[] => {
    if (item.source !== 'node' || item.nodeId !== before.leaderId || item.event.type !== 'logTruncated')
      return [];
    const { term, fromIndex, toIndex } = item.event;
    if (term !== after.term) return [];
    const [entries, them] =
      fromIndex === toIndex
        ? [`entry ${count(fromIndex)}`, 'it']
        : [`entries ${count(fromIndex)} to ${count(toIndex)}`, 'them'];
    const lies = liesBefore(from, context);
    const told =
      lies !== null
        ? `A client may have received an acknowledgement for ${them}: ${lies}.`
        : broken === null || broken.to < from
          ? `No client had received an acknowledgement for ${them}.`
          : '';
    const text =
      `${nodeName(item.nodeId)} learned of the new leader and discarded ${entries}, which ${nodeName(after.leaderId)} did not have. ${told}`.trim();
    return [{ at: item.at, nodeId: null, text, rules: ['L4'] }];
  });
}

function brokenSteps({ from, to }: Episode, context: Context): readonly Step[] {
  const { broken } = context;
  if (broken === null || broken.to < from || broken.to > (to ?? broken.to) + NEAR_MS) return [];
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

/** The rules by which a node refuses everybody: it has lost entries or its memory, or is no member yet. */
const WITHOUT_VOTE = ['E11', 'E14', 'M9'];

const hasLostEntries = (rule: string): boolean => rule === 'E11' || rule === 'E14';

/** Of those that refused because they had lost entries, and did not vote for the winner after all. */
function withoutVoteWords({ campaigns, votes }: ElectionFacts): string[] {
  const voters = campaigns.flatMap(({ answers }) =>
    answers.flatMap(({ voter, rule }) => (hasLostEntries(rule) && !votes.includes(voter) ? voter : [])),
  );
  const names = listed([...new Set(voters)].sort((left, right) => left - right).map(nodeName));
  return names === ''
    ? []
    : [`${names} had lost entries and could not vote or be elected until those entries were restored.`];
}

/** The node that could have won instead: another candidate, or else a voter. Whoever was cut off, had no vote or was `unable`, could not. */
function rivalOf(
  winner: NodeId,
  { before }: Episode,
  { campaigns, logEnds, end, votes, unable }: ElectionFacts & { unable: readonly NodeId[] },
): NodeId | null {
  const isHeard = (id: NodeId) =>
    votes.includes(id) ||
    campaigns.some(({ candidate, answers }) =>
      answers.some(
        ({ voter }) => (candidate === id && votes.includes(voter)) || (candidate === winner && voter === id),
      ),
    );
  const hasNoVote = (id: NodeId) =>
    campaigns.some(({ answers }) =>
      answers.some(({ voter, rule }) => voter === id && WITHOUT_VOTE.includes(rule)),
    );
  const wasUp = end === null || end.how === 'handedOver' || end.how === 'deposed';
  // A leader that died may be back in time to ask first.
  const isBack = (id: NodeId) =>
    end?.how === 'died' && campaigns.find(({ answers }) => answers.length > 0)?.candidate === id;
  const isThere = (id: NodeId) => wasUp || id !== before?.leaderId || isBack(id);
  const fits = (id: NodeId) =>
    id !== winner && logEnds.has(id) && isHeard(id) && !hasNoVote(id) && isThere(id);
  return (
    campaigns.map(({ candidate }) => candidate).find(fits) ??
    [...logEnds.keys()].find((id) => fits(id) && !unable.includes(id)) ??
    null
  );
}

function questionOf(episode: Episode, facts: ElectionFacts, rival: NodeId | null, context: Context): string {
  const { after, before, to } = episode;
  if (after === null) {
    const asked = listed(facts.candidates.map(nodeName));
    if (to === null && !episode.isLost)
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

/** Whether the hand-over itself made it the leader, and not an election after that had failed. */
function isHandedTo(winner: NodeId, { end, campaigns, votes }: ElectionFacts): boolean {
  return end?.how === 'handedOver' && end.target === winner && failedTerm(campaigns, votes) === null;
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
  if (to === null && before !== null && !episode.isLost && standstill === null)
    return `${asked} lost contact with ${nodeName(before.leaderId)}, which has not stepped down. ${termWords(facts)}`;
  if (to === null && isHandingOver(episode, facts))
    return 'A leader accepts no writes during a leadership transfer, so that its successor can catch up.';
  if (leadsOn && asked === '') {
    const successor = failedSuccessorIn(episode);
    return successor === null
      ? 'The leader returned before the election timer of any running node expired.'
      : `${nodeName(successor)} did not take over within an election timeout. The leader aborted the transfer, because it accepts no writes while a transfer is in progress.`;
  }
  const why = to === null && standstill !== null ? `: ${standstill.reason}` : '';
  if (asked === '')
    return why === '' ? 'No node has requested votes yet.' : `No leader can be elected${why}.`;
  const isUntold = facts.campaigns.every(({ isForeign }) => isForeign);
  const isLate = facts.campaigns.some(
    ({ preVote, isRepeated, answers }) => !preVote && isRepeated && answers.some(({ granted }) => granted),
  );
  if (isLate && why === '')
    return `${asked} requested votes, but too few arrived in time. A voter must persist its vote before it sends it to the candidate.`;
  if (isAnswered && to === null && why === '')
    return `${asked} requested votes, but no candidate has a majority yet.`;
  if (isAnswered || isUntold) return `${asked} requested votes, but too few were granted${why}.`;
  return `${asked} requested votes, but no node ${to === null && why === '' ? 'has responded yet' : 'responded'}${why}.`;
}

/** What decided between the two. */
function decisive(winner: NodeId, rival: NodeId | null, facts: ElectionFacts): string {
  const { logEnds, campaigns, votes } = facts;
  if (isHandedTo(winner, facts)) {
    return 'The leader transferred leadership: it brought its successor’s log up to date and then asked it to start an election immediately.';
  }
  const name = nodeName(winner);
  const short = votes.length === 0 ? withoutMajority(winner, campaigns) : null;
  if (short !== null) return short;
  const [own, other] = [logEnds.get(winner), logEnds.get(rival ?? 0)];
  const ahead = own === undefined || other === undefined ? 0 : compareLogs(own, other);
  const yielded =
    rival !== null && hasYielded(rival, winner, campaigns)
      ? `Both campaigned at the same time, and ${nodeName(rival)} yielded to ${name}`
      : null;
  if (rival !== null && own !== undefined && other !== undefined && ahead > 0) {
    const more = `had ${moreWords(own, other)}, which ${nodeName(rival)} lacked.`;
    if (yielded !== null) return `${yielded}: ${name} ${more}`;
    const hasAsked = campaigns.some(({ candidate }) => candidate === rival);
    return hasAsked
      ? `${name} ${more}${otherRefusalWords(rival, campaigns)}`
      : `${name} campaigned first and ${more}`;
  }
  const failed = failedTerm(campaigns, votes);
  if (failed !== null) return `${failed} ${name} was the first to collect a majority.`;
  if (yielded !== null)
    return `${yielded}: their logs were equally up to date, and ${name} has the lower ID.`;
  const inVain = campaigns.filter(
    ({ candidate, answers, isForeign }) => candidate === winner && answers.length === 0 && !isForeign,
  );
  if (inVain.length > 2)
    return `${name} campaigned repeatedly without a response, and was then the first to collect a majority.`;
  if (rival === null || own === undefined || other === undefined)
    return votes.length === 0
      ? 'These nodes do not report the reasons for their votes.'
      : `${name} was the first to collect a majority.`;
  if (ahead < 0 && votes.includes(rival))
    return `${nodeName(rival)} voted for it, although its own log was more up to date. Raft forbids that.`;
  const logs =
    ahead === 0
      ? 'Both logs were equally up to date'
      : `${nodeName(rival)}’s log was more up to date, but a majority voted without it`;
  const first = campaigns.find(({ candidate }) => candidate === winner || candidate === rival);
  if (isFirst(winner, rival, campaigns))
    return `${logs}, and ${name} ${first?.candidate === winner ? 'campaigned' : 'reached a voter'} first.`;
  const heard = campaigns.filter(({ candidate, answers }) => candidate === rival && answers.length > 0);
  const refusal = refusalOf(rival, heard.slice(0, 1), votes);
  if (refusal === undefined || first?.candidate !== rival)
    return `${logs}, and ${name} was the first to collect a majority.`;
  return `${logs}. ${nodeName(rival)} campaigned first, but ${nodeName(refusal.voter)} rejected it: ${refusal.reason}.`;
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
function otherwise(
  winner: NodeId,
  rival: NodeId,
  facts: ElectionFacts & { hadLies: boolean },
): Explanation['otherwise'] {
  const { end, logEnds, campaigns, votes } = facts;
  const [own, other] = [logEnds.get(winner), logEnds.get(rival)];
  if (own === undefined || other === undefined || end?.how === 'handedOver') return null;
  if (votes.length === 0 && withoutMajority(winner, campaigns) !== null) return null;
  const [name, rivals] = [nodeName(winner), nodeName(rival)];
  const ahead = compareLogs(own, other);
  if ((ahead <= 0 && !isFirst(winner, rival, campaigns)) || (ahead < 0 && votes.includes(rival))) return null;
  const hasAsked =
    campaigns.find(({ candidate }) => candidate === winner || candidate === rival)?.candidate === rival;
  const title = `If ${rivals} had ${hasAsked ? 'reached the voters' : 'campaigned'} first`;
  if (ahead === 0) {
    const both = own.index === 0 ? 'both logs were empty' : `both logs ended with entry ${count(own.index)}`;
    const text = `${name} would have voted for it: ${both}. The logs did not decide this election.`;
    return {
      title: hasYielded(rival, winner, campaigns) ? `If ${rivals} had been the only candidate` : title,
      text,
    };
  }
  if (ahead < 0) {
    return {
      title,
      text: `${name} would have voted for it: ${rivals}’s log ${own.term === other.term ? 'contained all of its entries and more' : 'ended in a later term than its own'}.`,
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
      text: `${name} would have denied its vote, because ${rivals} lacked ${moreWords(own, other)}. ${loss}`,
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
