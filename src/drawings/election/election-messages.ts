// Pairs the recorded requests of an election with their replies, and selects those that explain it.
import { CLOCK_MS } from '../../analysis/timeline/entry-timings.ts';
import { beginOf, endOf, type TapeMessage } from '../../analysis/timeline/messages.ts';
import type { ClockShift } from './clock-alignment.ts';
import type { Election, ElectionMessage } from './election.ts';

export interface DrawnMessage extends ElectionMessage {
  /** Whether the message did not affect the outcome. */
  isFaint?: boolean;
  /** Set on the last arrow of an exchange that represents all AppendEntries to one follower. */
  folded?: { requests: number; hadRejection: boolean };
}

const VOTING = ['PreVote', 'RequestVote', 'TimeoutNow'];

/** Returns the requests that were sent by `endAt`, and their replies, as they were at `now`. `recorded` is in order of time. */
export function pairedMessages(
  election: Election,
  recorded: readonly TapeMessage[],
  { endAt, now, isOver, shiftOf }: { endAt: number; now: number; isOver: boolean; shiftOf: ClockShift },
): ElectionMessage[] {
  const { state, term, range, campaigns } = election;
  const firstIndex = (state.kind === 'won' && state.firstIndex) || 0;
  const sent = recorded.filter((each) => beginOf(each) <= now);
  const requests = sent
    .filter((each) => beginOf(each) >= range.from + Math.min(0, shiftOf(each.from, range.from)) - CLOCK_MS)
    .filter((each) => beginOf(each) <= endAt)
    .filter((each) =>
      each.type === 'AppendEntries'
        ? each.term === term && Number(each.body.prevLogIndex) < firstIndex
        : VOTING.includes(each.type),
    )
    .map((each) => messageAt(each, now, isOver));
  const unanswered = new Set(requests.filter(({ lost }) => !lost));
  const replies = sent.flatMap((each) => {
    const possible = [...unanswered].filter((request) => mayAnswer(each, request));
    const request =
      possible.findLast(({ receivedAt }) => receivedAt !== null && receivedAt <= beginOf(each)) ??
      possible.at(-1);
    if (request === undefined) return [];
    unanswered.delete(request);
    // The reply proves that the request arrived before it, whatever the clocks show.
    request.delivery = 'delivered';
    request.receivedAt ??= Math.max(beginOf(request), beginOf(each));
    // Until the reply's sender has reported it, no message shows that the sender's clock is ahead.
    if (each.sentAt === null)
      request.receivedAt = Math.max(beginOf(request), Math.min(request.receivedAt, beginOf(each)));
    const message = messageAt(each, now, isOver);
    message.sentAt = Math.max(request.receivedAt, beginOf(each));
    message.receivedAt &&= Math.max(message.sentAt, message.receivedAt);
    const isAccepted = (each.body.voteGranted ?? each.body.success) === true;
    const answer = campaigns
      .findLast((campaign) => isRequestOf(campaign, request))
      ?.answers.find(({ voter, granted }) => voter === each.from && granted === isAccepted);
    return { ...message, reply: { request, isAccepted, reason: answer?.cause?.code } };
  });
  return [...requests, ...replies].sort((a, b) => beginOf(a) - beginOf(b));
}

function messageAt(recorded: TapeMessage, now: number, isOver: boolean): ElectionMessage {
  const { receivedAt, lost } = recorded;
  const message = { ...recorded, recorded, reply: null };
  if (receivedAt !== null && receivedAt > now)
    return { ...message, receivedAt: null, lost: false, delivery: 'inFlight' };
  if (lost || receivedAt !== null) return { ...message, delivery: lost ? 'lost' : 'delivered' };
  return { ...message, delivery: isOver ? 'unknown' : 'inFlight' };
}

function mayAnswer(reply: TapeMessage, request: TapeMessage): boolean {
  const { type, from, to, term, body } = request;
  if (reply.from !== to || reply.to !== from || reply.type !== `${type}Response`) return false;
  // A candidate requests a vote once per term, so the clocks do not matter.
  if (type === 'RequestVote' && reply.term === term) return true;
  if (beginOf(request) > endOf(reply) + CLOCK_MS) return false;
  // A rejection carries the voter's own term.
  if (reply.body.voteGranted === false) return type === 'PreVote' || reply.term > term;
  const { success, matchIndex, prevLogIndex = body.prevLogIndex } = reply.body;
  if (!success && prevLogIndex !== body.prevLogIndex) return false;
  const isOtherEntry =
    success && matchIndex !== undefined && matchIndex !== Number(body.prevLogIndex) + Number(body.entries);
  return reply.term === term && !isOtherEntry;
}

function isRequestOf(
  { candidate, term, preVote, at }: Election['path'][number],
  request: TapeMessage,
): boolean {
  if (request.from !== candidate || request.term !== term) return false;
  return preVote
    ? request.type === 'PreVote' && beginOf(request) >= at - CLOCK_MS
    : request.type === 'RequestVote';
}

/** Keeps the rounds of `election.path`. After a win, it omits the replies that decided nothing, and their requests are faint. */
export function messagesOnPath(
  { state, path, term }: Election,
  all: readonly ElectionMessage[],
  endAt: number,
): DrawnMessage[] {
  // A late grant of an earlier pre-vote counts for the current one.
  const lateGrants = all.filter(
    (each) =>
      each.reply?.isAccepted &&
      each.term === term &&
      each.to === path[0]?.candidate &&
      endOf(each) >= path[0].at,
  );
  const own = all.filter((each) => {
    const request = each.reply?.request ?? each;
    if (lateGrants.some(({ reply }) => reply?.request === request)) return true;
    if (request.type === 'TimeoutNow' || path.some((campaign) => isRequestOf(campaign, request))) return true;
    return (
      state.kind === 'won' &&
      request.from === state.leaderId &&
      request.term === term &&
      request.type !== 'PreVote'
    );
  });
  if (state.kind !== 'won') return own;
  const replies = own.filter(({ reply, type, from, lost, recorded }) => {
    if (reply === null || lost) return false;
    const isGrant = reply.isAccepted && type !== 'AppendEntriesResponse';
    if (isGrant && type === 'RequestVoteResponse' && state.votes.length > 1)
      return state.votes.includes(from);
    const decidedAt = type === 'PreVoteResponse' ? (path[1]?.at ?? state.at) : state.at;
    return endOf(recorded) <= (isGrant ? decidedAt : endAt) + CLOCK_MS;
  });
  const requests = own.filter(({ reply }) => reply === null);
  const drawn = requests.flatMap((request): DrawnMessage[] => {
    const { type, to } = request;
    const repeats = requests.filter((each) => each.type === type && each.to === to);
    const ofRound = replies.filter(({ reply }) => reply?.request.type === type);
    // Third-party nodes need not record their responses.
    const isFaint = ofRound.some(({ reply, delivery }) => reply?.isAccepted && delivery === 'delivered');
    const ofNode = ofRound.filter(({ from }) => from === to);
    if (type === 'AppendEntries')
      return request === repeats[0] ? foldAppends(repeats, ofNode, state.firstIndex ?? 0, isFaint) : [];
    const answer = ofNode.find(({ reply }) => reply?.request === request);
    if (answer) return [request, answer];
    return ofNode.length === 0 && request === repeats.at(-1) ? [{ ...request, isFaint }] : [];
  });
  return drawn.sort((a, b) => beginOf(a) - beginOf(b));
}

/** Returns the exchange in which a follower stored `firstIndex`, or else its latest exchange, or else one unanswered request. */
function foldAppends(
  requests: readonly ElectionMessage[],
  replies: readonly ElectionMessage[],
  firstIndex: number,
  isFaint: boolean,
): DrawnMessage[] {
  const answer = replies.find(({ body }) => Number(body.matchIndex) >= firstIndex) ?? replies.at(-1);
  // A request that was repeated while the reply was in flight does not count.
  const needed = answer?.reply ? requests.indexOf(answer.reply.request) + 1 : requests.length;
  const folded = { requests: needed, hadRejection: replies.some(({ reply }) => !reply?.isAccepted) };
  if (answer?.reply) return [answer.reply.request, { ...answer, folded }];
  const request = requests.find(({ lost }) => !lost) ?? requests[0];
  return request ? [{ ...request, isFaint, folded }] : [];
}
