// Estimates the errors of the nodes' clocks from an election's messages, none of which can have arrived before it was sent.

import { messageKey, type RecordedMessage } from '../../../engine/protocol/control/recorded-message.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { CLOCK_ERROR_MS_MAX } from '../../analysis/model/clock-error.ts';
import type { TimedItem } from '../../analysis/model/recording-line.ts';
import { CLOCK_MS } from '../../analysis/timeline/entry-timings.ts';
import type { OutlineSpan } from '../../analysis/timeline/outline.ts';
import type { Election } from './election.ts';

/** A corrected message takes this long, so that its two ends have different places on the axis. */
const TRANSIT_MS = 0.002;
/** The transits of a chain of corrected messages move a time by less than this. */
export const ALIGNMENT_SLACK_MS = 10 * TRANSIT_MS;

/** Returns the milliseconds to add to a time that a node reported. */
export type ClockShift = (nodeId: NodeId, at: number) => number;

type MessageEnds = Partial<Record<RecordedMessage['direction'], { clock: string; at: number }>>;

/** Returns the smallest shifts that put the messages until `endAt` in causal order. The best candidate's clock is the reference. */
export function alignClocks(
  { episode, path }: Election,
  items: readonly TimedItem[],
  spans: readonly OutlineSpan[],
  endAt: number,
): ClockShift {
  // Each process of a node has its own error.
  const starts = spans.filter(({ role }) => role === 'starting');
  const clockOf = (nodeId: NodeId, at: number): string =>
    `${nodeId} ${starts.findLast((start) => start.nodeId === nodeId && start.at <= at)?.at}`;
  // Of equal messages, the first to arrive cannot precede the first that was sent.
  const firsts = new Map<string, MessageEnds>();
  for (const { item } of items) {
    if (item.type !== 'event' || item.event.event.type !== 'messages') continue;
    const { nodeId, event } = item.event;
    for (const end of event.messages) {
      const { type, term, direction, at, lost } = end;
      const isRelevant = term > (episode.before?.term ?? 0) || /^(PreVote|TimeoutNow)/.test(type);
      if (!isRelevant || lost || type.startsWith('Heartbeat') || at > endAt + CLOCK_ERROR_MS_MAX) continue;
      const key = messageKey(nodeId, end);
      firsts.set(key, { [direction]: { clock: clockOf(nodeId, at), at }, ...firsts.get(key) });
    }
  }
  const messages = [...firsts.values()];
  const nodes = new Set(spans.map(({ nodeId }) => nodeId)).size;
  const spaced = smallestShifts(messages, nodes, TRANSIT_MS);
  // An exchange that took no time leaves no room for a transit: each pass would advance both of its clocks.
  const { shifts } = spaced.isSettled ? spaced : smallestShifts(messages, nodes, 0);
  const shiftOf: ClockShift = (nodeId, at) => shifts.get(clockOf(nodeId, at)) ?? 0;
  const referenceMs = path[0] ? shiftOf(path[0].candidate, path[0].at) : 0;
  return (nodeId, at) => shiftOf(nodeId, at) - referenceMs;
}

/** Advances the clock of each receiver as far as needed. A correction passes through at most `nodes` clocks (Bellman-Ford). */
function smallestShifts(
  messages: readonly MessageEnds[],
  nodes: number,
  transitMs: number,
): { shifts: Map<string, number>; isSettled: boolean } {
  const shifts = new Map<string, number>();
  let isSettled = false;
  for (let pass = 0; pass <= nodes && !isSettled; pass++) {
    isSettled = true;
    for (const { sent, received } of messages) {
      if (sent === undefined || received === undefined) continue;
      const neededMs = sent.at - received.at + (shifts.get(sent.clock) ?? 0);
      // A larger difference means that the two records belong to different messages.
      if (neededMs > (shifts.get(received.clock) ?? 0) && neededMs <= CLOCK_ERROR_MS_MAX + CLOCK_MS) {
        shifts.set(received.clock, neededMs + transitMs);
        isSettled = false;
      }
    }
  }
  return { shifts, isSettled };
}
