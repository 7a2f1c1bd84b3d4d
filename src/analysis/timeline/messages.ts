// The messages between nodes. Sender and receiver each report a message; this joins the two reports.

import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import { messageKey, type RecordedMessage } from '../../../engine/protocol/control/recorded-message.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { TimedItem } from '../model/recording-line.ts';
import { cutSince, delayMsOn, type LinkTrouble, wasCut } from './link-faults.ts';

export interface TapeMessage extends Pick<RecordedMessage, 'type' | 'term' | 'body' | 'isLossUntimed'> {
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
  /** For a lost third-party message, the start of the cut during which it was sent. */
  cutSince?: number | undefined;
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
  const alike = new Map<string, Record<RecordedMessage['direction'], TapeMessage[]>>();
  const lives = new ProcessLives();
  for (const { at, item } of items) {
    if (item.type === 'process') lives.process(item.process, at);
    if (item.type !== 'event' || item.event.event.type !== 'messages') continue;
    const { nodeId, event } = item.event;
    const untold = event.dropped / event.messages.length;
    for (const end of event.messages) {
      const key = messageKey(nodeId, end);
      const ends = alike.get(key) ?? { sent: [], received: [] };
      alike.set(key, ends);
      ends[end.direction].push({ ...messageOf(nodeId, end, troubles), untold });
    }
  }
  const messages = [...alike.values()].flatMap(({ sent, received }) => joined(sent, received, lives));
  // That its receiver does not tell of a message proves nothing: under load nodes leave some out.
  for (const message of messages) {
    const { sentAt, receivedAt, from, to } = message;
    if (sentAt === null || receivedAt !== null) continue;
    const isCut = [sentAt, endOf(message) + CLOCKS_APART_MS].every((at) =>
      wasCut(troubles, { from, to, at }),
    );
    message.lost ||= isCut || lives.wasOver(to, sentAt);
  }
  for (const message of messages) {
    if (!isLostOnWay(message)) continue;
    message.cutSince = cutSince(troubles, { from: message.from, to: message.to, at: beginOf(message) });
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

/** Whether the message was lost at an unknown time. Its `receivedAt` is then at most the time of the report. */
export function isLostOnWay({ lost, isLossUntimed }: TapeMessage): boolean {
  return lost && isLossUntimed === true;
}

/**
 * The records of equal messages, each as one that has a single end. An arrival whose record does not name its sending takes the
 * last one that can be its own, and the last arrival chooses first. So they keep their order, and a message that never arrived,
 * or whose other end is not among these, puts no other out of step.
 */
function joined(sent: TapeMessage[], received: TapeMessage[], lives: ProcessLives): TapeMessage[] {
  const named = new Set(received.map(({ sentAt }) => sentAt));
  const others = sent.filter(({ sentAt }) => !named.has(sentAt));
  const alone = others.filter(({ lost }) => lost);
  const open = others.filter(({ lost }) => !lost).sort((left, right) => beginOf(left) - beginOf(right));
  for (const arrival of received.sort((left, right) => endOf(right) - endOf(left))) {
    if (arrival.sentAt !== null) continue;
    let last = open.at(-1);
    for (; last !== undefined && isTooLate(last, arrival); last = open.at(-1)) alone.push(...open.splice(-1));
    if (last === undefined || lives.beganBetween(arrival.to, beginOf(last), endOf(arrival))) continue;
    open.pop();
    arrival.sentAt = last.sentAt;
    arrival.delayMs = last.delayMs;
    // Both ends choose in the same way, so what one of them has told is all that is known to be missing.
    arrival.untold = Math.min(arrival.untold, last.untold);
  }
  // The clocks of two processes may differ a little.
  for (const arrival of received) arrival.receivedAt = Math.max(arrival.sentAt ?? 0, endOf(arrival));
  return [...open, ...alone.reverse(), ...received.reverse()];
}

/** On a slow link many equal messages are under way at a time, and the one that arrives is none that has just left. */
function isTooLate(sent: TapeMessage, received: TapeMessage): boolean {
  return endOf(received) - beginOf(sent) < Math.min(sent.delayMs, received.delayMs) - CLOCKS_APART_MS;
}

function messageOf(
  nodeId: NodeId,
  { direction, peer, at, type, term, body, lost, sentAt, isLossUntimed }: RecordedMessage,
  troubles: readonly LinkTrouble[],
): Omit<TapeMessage, 'untold'> {
  const isSent = direction === 'sent';
  const link = isSent ? { from: nodeId, to: peer } : { from: peer, to: nodeId };
  return {
    ...{ type, term, body, lost, ...link },
    ...(isLossUntimed && { isLossUntimed }),
    delayMs: lost ? 0 : delayMsOn(troubles, { ...link, at }),
    ...{ sentAt: isSent ? at : (sentAt ?? null), receivedAt: isSent ? null : at },
  };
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

  /** Then nothing that was sent at `from` reaches it at `until`. */
  beganBetween(nodeId: NodeId, from: number, until: number): boolean {
    const lives = this.#lives.get(nodeId) ?? [];
    return lives.some(({ at }, life) => lives[life - 1]?.isOver && from + DEATH_KNOWN_MS < at && at < until);
  }
}
