// The sentences for each kind of evidence. They state what was observed and never how to change the program.

import { counted } from '../../analysis/model/counted.ts';
import { listed } from '../messages/sentences.ts';
import { nameOf } from '../recording/rules.ts';
import type { Evidence, PendingCall } from './evidence.ts';

type Of<Kind> = Extract<Evidence, { kind: Kind }>;

export function seconds(t: number): string {
  return `${(t / 1000).toFixed(1)} s`;
}

function names(nodes: readonly string[]): string {
  return listed(nodes.map(nameOf));
}

function waiting(pending: PendingCall | undefined): string {
  return pending === undefined
    ? ''
    : ` Its ${pending.type} call to ${nameOf(pending.to)} from ${seconds(pending.since)} had not returned.`;
}

const NOT_RECORDED: Readonly<Record<Of<'notRecorded'>['what'], string>> = {
  answers: 'The recording does not show when handlers returned.',
  entries: 'The recording does not show which entries the requests carried.',
  commitIndex: 'The recording does not show a commit index in the requests.',
  applies: 'The recording does not show what the nodes applied.',
};

const TEXTS: { readonly [Kind in Evidence['kind']]: (evidence: Of<Kind>) => string } = {
  connected: ({ group, size, isMajority }) => {
    if (group.length === size) return `All ${size} nodes were up and connected.`;
    if (isMajority) return `${names(group)} were up and connected (${group.length} of ${size}).`;
    return group.length === 0
      ? 'No node was up.'
      : `No majority was up and connected: at most ${group.length} of ${size} nodes.`;
  },
  handlersReturned: ({ slowest }) =>
    slowest === undefined
      ? 'No handler was stuck.'
      : `Handlers returned, but ${nameOf(slowest.node)} took ${seconds(slowest.ms)} for the ${slowest.type} call that it received at ${seconds(slowest.since)}.`,
  handlersStuck: ({ nodes }) =>
    nodes
      .slice(0, 3)
      .map(({ node, count, type, since, pending }) =>
        count === 1
          ? `${nameOf(node)} never answered the ${type} call that it received at ${seconds(since)}.${waiting(pending)}`
          : `${nameOf(node)} never answered ${count} calls that it received, starting with ${type} at ${seconds(since)}.${waiting(pending)}`,
      )
      .join(' '),
  processStalled: ({ ms, count, from, to }) =>
    `The whole test process did not run for ${seconds(ms)} between ${seconds(from)} and ${seconds(to)} (${counted(count, 'pause')}). A correct program can fail this way. Repeat the test on a less busy machine.`,
  recordingSilent: ({ from, to }) =>
    `Nothing was recorded between ${seconds(from)} and ${seconds(to)}, and then a leader and a follower resumed together. The whole process may not have run.`,
  notUnderstood: ({ count }) =>
    `The later steps were not checked, because ${counted(count, 'message')} in this period could not be read.`,
  notRecorded: ({ what }) => NOT_RECORDED[what],

  campaigned: ({ nodes }) => `${names(nodes)} asked for votes.`,
  noCampaign: ({ from, to, hasPreVotes }) =>
    `No connected node sent RequestVote between ${seconds(from)} and ${seconds(to)}, and none sent requests as the current leader.${hasPreVotes ? ' Nodes sent pre-votes, which were not checked.' : ''}`,
  voterNeverCampaigned: ({ node, rejections, from, to }) =>
    `${nameOf(node)} never asked for votes between ${seconds(from)} and ${seconds(to)}, although there was no leader. It rejected ${counted(rejections, 'request')} from candidates with older logs, as Figure 2 requires.`,
  elected: ({ leader, term }) => `${nameOf(leader)} became the leader of term ${term}.`,
  ledInMinority: ({ leader, term, at, connected, size }) =>
    `${nameOf(leader)} began to lead term ${term} at ${seconds(at)}, while at most ${connected} of ${size} nodes were connected.`,
  twoLeaders: ({ leaders, term }) => `${names(leaders)} each sent requests as the leader of term ${term}.`,
  votesUnused: ({ candidate, term, voters, at, count, pending }) =>
    `${nameOf(candidate)} had a majority in term ${term} at ${seconds(at)}, with the ${voters.length === 1 ? 'vote' : 'votes'} of ${names(voters)}, but sent no AppendEntries in that term.${waiting(pending)}${count > 1 ? ` ${count} elections ended this way.` : ''}`,
  noWinner,

  led: ({ leader, term, from, to, isThroughout }) =>
    `${nameOf(leader)} led term ${term} ${isThroughout ? 'throughout' : `from ${seconds(from)} to ${seconds(to)}`}.`,
  leaderSilent: ({ leader, term, since, to, pending }) =>
    `${nameOf(leader)}, the leader of term ${term}, sent no request between ${seconds(since)} and ${seconds(to)}.${waiting(pending)}`,
  outdatedLeader: ({ leader, term, laterTerm, since, to }) =>
    `${nameOf(leader)} received a reply with term ${laterTerm} at ${seconds(since)}, but still sent requests as the leader of term ${term} at ${seconds(to)}. No node led a later term then.`,
  deposed: (evidence) => deposed(evidence) + describeIntervals(evidence),

  appended: ({ leader, index, command }) =>
    `${nameOf(leader)} appended ${command ?? 'an entry'} at index ${index}.`,
  startRefused: ({ leader, at }) =>
    `Start on ${nameOf(leader)} returned isLeader = false at ${seconds(at)}, while that node was sending requests as the leader.`,
  startedElsewhere: ({ node, index, term, leader, leaderTerm }) =>
    `Start on ${nameOf(node)} returned index ${index}, term ${term} and isLeader = true while ${nameOf(leader)} led term ${leaderTerm}. ${nameOf(leader)} was not given the command.`,
  startIndexDiffers: ({ leader, returned, applied }) =>
    `Start on ${nameOf(leader)} returned index ${returned}${applied === undefined ? ', but the first index of a log is 1' : `, but the command was sent and applied at index ${applied}`}.`,
  indexReused: ({ leader, term, index, commands }) =>
    `Start on ${nameOf(leader)} returned index ${index} and term ${term} for two commands, ${listed(commands)}.`,
  neverSent: ({ leader, index, at, requests }) =>
    `Start on ${nameOf(leader)} returned index ${index} at ${seconds(at)}, but ${requests === 0 ? 'that node sent no later request' : `none of its ${counted(requests, 'later request')} carried that entry`}.`,
  noNewEntry: ({ leader, command }) =>
    `No request of ${nameOf(leader)} shows ${command ?? 'the awaited command'} as a new entry.`,
  acknowledged: ({ followers, at }) =>
    followers.length === 0
      ? 'No follower was needed.'
      : `${names(followers)} acknowledged it by ${seconds(at)}.`,
  rejected: ({ follower, count, from, to, firstIndex, lastIndex, steps, repeats = 0 }) =>
    `${nameOf(follower)} rejected ${counted(count, 'AppendEntries request')} between ${seconds(from)} and ${seconds(to)}, and did not get as far as this entry. prevLogIndex ${steps === 0 ? `stayed at ${firstIndex}` : `went from ${firstIndex} to ${lastIndex} and took ${steps + 1} different values`}.${repeats > 0 ? ` The same happened in ${counted(repeats, 'other term')}.` : ''}`,
  notSentTo: ({ leader, follower, index, requests }) =>
    requests === 0
      ? `${nameOf(leader)} sent ${nameOf(follower)} no request after that.`
      : `${nameOf(leader)} sent ${nameOf(follower)} ${counted(requests, 'later request')}, but none carried index ${index}.`,
  notAcknowledged: ({ followers, index }) =>
    `${names(followers)} did not acknowledge index ${index} in that time.`,
  committed: ({ leader, index, at }) => `${nameOf(leader)} had committed index ${index} by ${seconds(at)}.`,
  commitStayed: ({ leader, index, since, requests, commit }) =>
    `${nameOf(leader)} had replies from a majority for index ${index} at ${seconds(since)}, but leaderCommit stayed at ${commit} in its ${counted(requests, 'later request')}.`,
  committedInMinority: ({ node, index, at, connected, size }) =>
    `${nameOf(node)} applied index ${index} at ${seconds(at)}, although at most ${connected} of ${size} nodes had been connected since Start returned that index.`,
  commitNotSeen: ({ leader, index, isOfEarlierTerm }) =>
    `${nameOf(leader)} did not announce commit index ${index} in that time.${isOfEarlierTerm ? ' It sent no entry of its own term, so Figure 2 did not allow it.' : ''}`,
  learned: ({ followers }) => `${names(followers)} received that commit index.`,
  notLearned: ({ follower, index, requests, announcing, accepted }) => {
    const name = nameOf(follower);
    if (requests === 0) return `${name} was sent no request after that, so it did not learn of the commit.`;
    if (announcing === 0)
      return `${name} was sent ${counted(requests, 'later request')}, but leaderCommit was below ${index} in each.`;
    if (accepted === 0)
      return `${name} accepted none of the ${counted(announcing, 'request')} that announced the commit.`;
    return `${name} accepted ${counted(accepted, 'request')} that announced the commit, but each of them ended before index ${index}.`;
  },
  applied: ({ nodes, index, at }) => `${names(nodes)} applied index ${index} by ${seconds(at)}.`,
  neverApplied: ({ nodes, index, last }) => {
    const subject = nodes.length === 1 ? 'it' : names(nodes.slice(0, 1));
    const before =
      last === undefined
        ? `The tester received no apply from ${subject}.`
        : `${nodes.length === 1 ? 'Its last apply' : `The last apply from ${subject}`} was index ${last.index}, at ${seconds(last.at)}.`;
    return `${names(nodes)} never applied index ${index}. ${before}`;
  },
  snapshotRejected: ({ node, index, at }) =>
    `${nameOf(node)} delivered snapshot ${index} at ${seconds(at)}, and the tester found another index in its data.`,
  appliedOther: ({ node, index, command, expected }) =>
    `${nameOf(node)} applied ${command} at index ${index}, where the leader had appended ${expected}.`,
  applyViolation: ({ message, at }) => `At ${seconds(at)}, ${message}.`,
};

function noWinner({
  terms,
  rejections,
  example,
  wrongLastTerm,
  lateVotes,
  incomplete,
  pending,
}: Of<'noWinner'>): string {
  const sentences = [`No candidate won in ${counted(terms, 'term')}.`];
  if (wrongLastTerm !== undefined) {
    const { candidate, at, index, sentTerm, entryTerm } = wrongLastTerm;
    return `${sentences[0]} At ${seconds(at)}, ${nameOf(candidate)} asked for votes with last log term ${sentTerm} and was rejected. It had acknowledged its last entry, entry ${index}, with term ${entryTerm}.`;
  }
  if (example !== undefined) {
    const { voter, candidate, term, at, savedVote } = example;
    sentences.push(
      `Figure 2 did not require ${rejections.none} of the rejections. At ${seconds(at)}, ${nameOf(voter)} rejected ${nameOf(candidate)} in term ${term}, although it had no later term, had granted no vote in that term, and had no newer log.`,
    );
    if (savedVote !== undefined)
      sentences.push(
        `Its saved vote for term ${term} was ${nameOf(savedVote)}, which did not campaign in that term.`,
      );
    return sentences.join(' ');
  }
  const reasons = [
    [rejections.voted, 'after another vote in that term'],
    [rejections.term, 'with a later term'],
    [rejections.log, 'with a newer log'],
    [rejections.unknown, 'for a reason that the recording does not show'],
  ] as const;
  const given = reasons
    .filter(([count]) => count > 0)
    .map(([count, reason]) => `${counted(count, 'request')} ${reason}`);
  sentences.push(given.length === 0 ? 'No request was rejected.' : `Voters rejected ${listed(given)}.`);
  if (lateVotes > 0)
    sentences.push(
      `${counted(lateVotes, 'granted vote')} did not reach the candidate well before its term ended.`,
    );
  if (incomplete > 0)
    sentences.push(
      `In ${counted(incomplete, 'election')}, the candidate did not ask every connected node.${waiting(pending)}`,
    );
  return sentences.join(' ');
}

function deposed({ leader, term, node, at, count, how }: Of<'deposed'>): string {
  const [name, old] = [nameOf(node), `${nameOf(leader)}, the leader of term ${term}`];
  const start = `${name} started an election at ${seconds(at)}`;
  const total = count > 1 ? `Leaders lost their terms ${count} times. ` : '';
  switch (how.by) {
    case 'heardLeader':
      return `${total}${start}, ${Math.round(how.ms)} ms after it had ${how.wasRejected ? 'rejected' : 'answered'} a request from ${old}.`;
    case 'gap':
      return `${total}${old}, sent ${name} nothing for about ${Math.round(how.ms)} ms, and ${start}.${how.pending === undefined ? '' : waiting(how.pending).replace('Its', "The leader's")}`;
    case 'lostRequests':
      return `${total}${start}. The latest requests from ${old}, had been lost or delayed.`;
    case 'leader':
      return `${total}${start}, while it was itself the leader of term ${term}.`;
    case 'otherTerm':
      return `${total}${old}, was replaced at ${seconds(at)}, when ${name} showed a later term.`;
  }
}

function describeIntervals({ intervals }: Of<'deposed'>): string {
  if (intervals === undefined) return '';
  const { heartbeatMs, timeoutMs } = intervals;
  const effect = timeoutMs < 2 * heartbeatMs ? ', so one lost heartbeat can start an election' : '';
  return ` Heartbeats were about ${heartbeatMs} ms apart, and a follower campaigned after ${timeoutMs} ms without a request${effect}.`;
}

export function describeEvidence(evidence: Evidence): string {
  return (TEXTS[evidence.kind] as (evidence: Evidence) => string)(evidence);
}
