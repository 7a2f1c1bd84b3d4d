// Selects the recorded messages that explain an election, and captions its steps and rounds.
import type { Caption } from '../../../analysis/diagram/election-diagram.ts';
import { CLOCK_MS } from '../../../analysis/timeline/entry-timings.ts';
import { beginOf, endOf, type TapeMessage } from '../../../analysis/timeline/messages.ts';
import { spanWords } from '../../model/text/episodes.ts';
import { count } from '../../model/text/format.ts';
import type { RecordedElection } from './election-steps.ts';

const VOTING = ['PreVote', 'PreVoteResponse', 'RequestVote', 'RequestVoteResponse', 'TimeoutNow'];

interface ElectionContent {
  messages: TapeMessage[];
  steps: Caption[];
  rounds: Caption[];
}

/** `recorded` is in order of time. `committedAt` is null if the first commit was not recorded. */
export function electionContent(
  election: RecordedElection,
  recorded: readonly TapeMessage[],
  committedAt: number | null,
  showsAll = false,
): ElectionContent {
  const { leaderId, originAt, electedAt, drawnFrom, term, firstIndex = 0 } = election;
  const downId = election.downAt === null ? null : election.episode.before?.leaderId;
  const acknowledged = new Set<number>();
  const all = recorded.filter((message) => {
    const { type, from, body } = message;
    const at = beginOf(message);
    if (at < drawnFrom - CLOCK_MS || at > (committedAt ?? electedAt)) return false;
    // The lane shows that the node is down, and the cross would cover a delivered message of the same broadcast.
    if (message.lost && message.to === downId) return false;
    if (VOTING.includes(type)) return true;
    if (message.term !== term) return false;
    if (type === 'AppendEntries') return Number(body.prevLogIndex) < firstIndex;
    if (type !== 'AppendEntriesResponse' || acknowledged.has(from)) return false;
    if (body.success === true && Number(body.matchIndex) >= firstIndex) acknowledged.add(from);
    return true;
  });
  const messages = showsAll ? all : winnersPath(election, all, committedAt ?? electedAt);
  const commit = committedAt === null ? [] : [{ label: 'First commit', nodeId: leaderId, at: committedAt }];
  const steps = [...election.steps, ...commit].map((step) => ({
    ...step,
    value: step.at > originAt ? spanWords(step.at - originAt) : '0 ms',
  }));
  const rounds = [...election.rounds];
  const note = (value: string) => rounds.unshift({ label: '', value, at: steps[0]?.at ?? originAt });
  if (all.length === 0) note('No messages available');
  else if (showsAll && election.isTruncated) note('Earlier messages omitted');
  if (committedAt !== null && messages.some(({ type }) => type === 'AppendEntries'))
    rounds.push({
      label: 'AppendEntries',
      value: `entry ${count(firstIndex)}`,
      at: electedAt,
      until: committedAt,
      isMinor: true,
    });
  return { messages, steps, rounds };
}

/** Keeps the responses that decided each of the winner's rounds, the rejections, and the requests that they answer. */
function winnersPath(election: RecordedElection, all: readonly TapeMessage[], endAt: number): TapeMessage[] {
  const { leaderId, path, votes, electedAt, drawnFrom } = election;
  const recent = all.filter((each) => beginOf(each) >= (path[0]?.at ?? drawnFrom) - CLOCK_MS);
  const exchanges = (type: TapeMessage['type'], decidedAt: number): TapeMessage[] => {
    const requests = recent.filter((each) => each.type === type && each.from === leaderId);
    const responses = recent.filter((each) => {
      const isVote = type === 'RequestVote' && each.body.voteGranted === true;
      if (isVote && votes.length > 0 && !votes.includes(each.from)) return false;
      const deadline = each.body.voteGranted === false ? endAt : decidedAt;
      return (
        each.type === `${type}Response` &&
        each.to === leaderId &&
        !each.lost &&
        endOf(each) <= deadline + CLOCK_MS
      );
    });
    // Third-party nodes need not record their responses.
    if (responses.length === 0) return requests;
    // The lost requests of one round suffice to show a partition.
    const lost = requests.filter((each) => each.lost && type === 'RequestVote');
    const isAnswered = (request: TapeMessage): boolean =>
      !request.lost &&
      responses.some((each) => each.from === request.to && endOf(each) >= endOf(request) - CLOCK_MS);
    return [...lost, ...requests.filter(isAnswered), ...responses];
  };
  const kept = new Set([
    ...exchanges('PreVote', path[1]?.at ?? electedAt),
    ...exchanges('RequestVote', electedAt),
    ...exchanges('AppendEntries', endAt),
  ]);
  return all.filter((each) => kept.has(each) || (each.type === 'TimeoutNow' && each.to === leaderId));
}
