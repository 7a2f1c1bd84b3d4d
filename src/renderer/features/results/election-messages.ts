// Selects the recorded messages that explain an election, and captions its steps and rounds.
import type { Caption } from '../../../analysis/diagram/election-diagram.ts';
import { CLOCK_MS } from '../../../analysis/timeline/entry-timings.ts';
import { beginOf, type TapeMessage } from '../../../analysis/timeline/messages.ts';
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
): ElectionContent {
  const { leaderId, originAt, electedAt, drawnFrom, term, firstIndex = 0 } = election;
  const downId = election.downAt === null ? null : election.episode.before?.leaderId;
  const acknowledged = new Set<number>();
  const messages = recorded.filter((message) => {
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
  const commit = committedAt === null ? [] : [{ label: 'First commit', nodeId: leaderId, at: committedAt }];
  const steps = [...election.steps, ...commit].map((step) => ({
    ...step,
    value: step.at > originAt ? spanWords(step.at - originAt) : '0 ms',
  }));
  const rounds = election.rounds.map((round, position): Caption => {
    const isSplit = !round.preVote && round.term < term && round.candidates.length > 1;
    const request = round.preVote ? 'PreVote' : 'RequestVote';
    return {
      label: isSplit ? 'Split vote' : request,
      value: `term ${count(round.term)}`,
      at: round.at,
      until: election.rounds[position + 1]?.at ?? electedAt,
      isMinor: round.preVote,
    };
  });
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
