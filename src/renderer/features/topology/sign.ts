// The labels of messages on the stage.
import type { TapeMessage } from '../../../analysis/timeline/messages.ts';
import { messagePath } from '../../model/cluster/message-path.ts';
import {
  type Box,
  overlaps,
  type Point,
  pointAt,
  type Size,
  type TopologyLayout,
} from '../../model/cluster/topology-layout.ts';
import { count } from '../../model/text/format.ts';
import type { MessageUnderWay } from './messages-in-flight.ts';

/** Returns the name that the Raft paper uses for a request, or the outcome of a response. */
export function signWords({ type, body }: Pick<TapeMessage, 'type' | 'body'>): string {
  if (type === 'PreVoteResponse' || type === 'RequestVoteResponse') {
    const outcome = body.voteGranted === undefined ? 'response' : body.voteGranted ? 'granted' : 'denied';
    return `${type === 'PreVoteResponse' ? 'PreVote' : 'Vote'} ${outcome}`;
  }
  if (type !== 'AppendEntriesResponse') return type.replace(/Response$/, ' ack');
  if (body.success === false) return 'rejected';
  return body.matchIndex === undefined ? 'ack' : `ack ${count(Number(body.matchIndex))}`;
}

export function signColour({
  type,
  body,
  lost,
}: Pick<TapeMessage, 'type' | 'body'> & Partial<Pick<TapeMessage, 'lost'>>): string {
  if (lost || body.voteGranted === false || body.success === false) return 'var(--dead)';
  if (type === 'PreVote') return 'var(--pre-candidate)';
  if (type === 'RequestVote') return 'var(--candidate)';
  if (type === 'AppendEntriesResponse') return 'var(--follower)';
  return 'var(--dim)';
}

/** Returns an upper estimate of the size of a `.flight` or `.link-label` element. */
export function signSize(words: string): Size {
  return { width: words.length * 6.4 + 20, height: 22 };
}

export interface PlacedSign extends Point, Pick<MessageUnderWay, 'message'> {
  /** Empty if the message is drawn as a dot. */
  words: string;
}

/** If two labels would overlap, the message that has traveled further keeps its label. */
export function placeSigns(messages: readonly MessageUnderWay[], layout: TopologyLayout): PlacedSign[] {
  const placed: PlacedSign[] = [];
  const taken: Box[] = [];
  for (const { message, share } of [...messages].sort((left, right) => right.share - left.share)) {
    const words = `${message.lost ? '✕ ' : ''}${signWords(message)}`;
    const size = signSize(words);
    const route = messagePath(layout, message, size);
    if (route === null) continue;
    const box = { ...pointAt(route.path, share), ...size };
    const isLabeled = route.fitsLabel && !taken.some((other) => overlaps(box, other));
    if (isLabeled) taken.push(box);
    placed.push({ message, x: box.x, y: box.y, words: isLabeled ? words : '' });
  }
  return placed;
}
