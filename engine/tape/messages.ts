// The messages between nodes. Sender and receiver each report a message; this joins the two reports.

import type { ProcessView } from '../control/process-view.ts';
import { messageKey, type RecordedMessage } from '../control/recorded-message.ts';
import type { NodeId } from '../raft/types.ts';
import { delayMsOn, type LinkTrouble, wasCut } from './link-troubles.ts';
import type { TimedItem } from './tape-line.ts';

export interface TapeMessage extends Pick<RecordedMessage, 'type' | 'term' | 'body'> {
  from: NodeId;
  to: NodeId;
  /** Milliseconds since 1970. Null when the sender has not told of the message. One of the two times is known. */
  sentAt: number | null;
  /** Null when the message did not arrive (`lost`), or its receiver has not reported it. */
  receivedAt: number | null;
  /** It was dropped on its way, or its receiver was dead. */
  lost: boolean;
  /** How many others the nodes have left out for each that they told of, because there were too many. */
  untold: number;
  /** For so long at least a fault of its link held it back. */
  delayMs: number;
}

/** The end of a process is known at most so much later. */
const DEATH_KNOWN_MS = 5;
/** By so much the clocks of two processes may differ. */
const CLOCKS_APART_MS = 5;

/** The messages that `items` tell of, in order of time. */
export function messagesIn(
  items: readonly TimedItem[],
  troubles: readonly LinkTrouble[] = [],
): TapeMessage[] {
  const messages: TapeMessage[] = [];
  /** Messages that only one node has reported so far, the oldest first. */
  const open = { sent: new Map<string, TapeMessage[]>(), received: new Map<string, TapeMessage[]>() };
  const lives = new ProcessLives();
  for (const { at, item } of items) {
    if (item.type === 'process') lives.process(item.process, at);
    if (item.type !== 'event' || item.event.event.type !== 'messages') continue;
    const { nodeId, event } = item.event;
    const untold = event.dropped / event.messages.length;
    for (const end of event.messages) {
      const key = messageKey(nodeId, end);
      const isSent = end.direction === 'sent';
      const message = { ...messageOf(nodeId, end, troubles), untold };
      const others = isSent && end.lost ? [] : (open[isSent ? 'received' : 'sent'].get(key) ?? []);
      const position = others.findIndex((other) =>
        isSent ? canBeOne(message, other) : canBeOne(other, message),
      );
      const [other] = position < 0 ? [] : others.splice(position, 1);
      if (other !== undefined) {
        join(other, end);
        // Both ends choose in the same way, so what one of them has told is all that is known to be missing.
        other.untold = Math.min(other.untold, untold);
        continue;
      }
      messages.push(message);
      if (isSent && end.lost) continue;
      const waiting = open[end.direction].get(key);
      if (waiting === undefined) open[end.direction].set(key, [message]);
      else waiting.push(message);
    }
  }
  // That its receiver does not tell of a message proves nothing: under load nodes leave some out.
  for (const message of messages) {
    const { sentAt, receivedAt, from, to } = message;
    if (sentAt === null || receivedAt !== null) continue;
    const isCut = [sentAt, endOf(message) + CLOCKS_APART_MS].every((at) =>
      wasCut(troubles, { from, to, at }),
    );
    message.lost ||= isCut || lives.wasOver(to, sentAt);
  }
  return messages.sort((left, right) => beginOf(left) - beginOf(right));
}

/** When it was sent; where that is not told, the latest that it can have been. */
export function beginOf({ sentAt, receivedAt, delayMs }: TapeMessage): number {
  return sentAt ?? (receivedAt ?? 0) - delayMs;
}

/** When it arrived; where that is not told, the earliest that it can have. */
export function endOf({ sentAt, receivedAt, delayMs }: TapeMessage): number {
  return receivedAt ?? (sentAt ?? 0) + delayMs;
}

/** On a slow link many equal messages are under way at a time, and the one that arrives is none that has just left. */
function canBeOne(sent: TapeMessage, received: TapeMessage): boolean {
  const delayMs = Math.min(sent.delayMs, received.delayMs);
  return delayMs === 0 || endOf(received) - beginOf(sent) >= delayMs - CLOCKS_APART_MS;
}

function messageOf(
  nodeId: NodeId,
  { direction, peer, at, type, term, body, lost }: RecordedMessage,
  troubles: readonly LinkTrouble[],
): Omit<TapeMessage, 'untold'> {
  const isSent = direction === 'sent';
  const link = isSent ? { from: nodeId, to: peer } : { from: peer, to: nodeId };
  return {
    ...{ type, term, body, lost, ...link },
    delayMs: lost ? 0 : delayMsOn(troubles, { ...link, at }),
    ...{ sentAt: isSent ? at : null, receivedAt: isSent ? null : at },
  };
}

function join(message: TapeMessage, end: RecordedMessage): void {
  if (end.direction === 'sent') message.sentAt = end.at;
  else message.receivedAt = end.at;
  message.lost ||= end.lost;
  // The clocks of two processes may differ a little.
  const { sentAt, receivedAt } = message;
  if (sentAt !== null && receivedAt !== null) message.receivedAt = Math.max(sentAt, receivedAt);
}

/** When each process had ended. */
class ProcessLives {
  readonly #lives = new Map<NodeId, { at: number; isOver: boolean }[]>();

  process({ nodeId, state }: ProcessView, at: number): void {
    const isOver = state === 'crashed' || state === 'stopped';
    this.#lives.set(nodeId, [...(this.#lives.get(nodeId) ?? []), { at, isOver }]);
  }

  wasOver(nodeId: NodeId, at: number): boolean {
    return this.#lives.get(nodeId)?.findLast((life) => life.at <= at + DEATH_KNOWN_MS)?.isOver === true;
  }
}
