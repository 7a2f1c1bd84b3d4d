// By how much faults slowed the links between nodes, and when. A slow message leaves and arrives so far apart that often only
// one of its nodes tells of it.
import type { LinkFault } from '../control/faults.ts';
import type { NodeId } from '../raft/types.ts';
import type { OutlineMark } from './outline.ts';

/** Messages from one node to another were held back, from `since` until before `until`. Milliseconds. */
export interface LinkDelay {
  from: NodeId;
  to: NodeId;
  since: number;
  until: number;
  delayMs: number;
  /** At most so much more, by chance. */
  jitterMs: number;
}

export function linkDelaysIn(marks: readonly OutlineMark[]): readonly LinkDelay[] {
  const delays: LinkDelay[] = [];
  const inForce = new Map<NodeId, readonly LinkDelay[]>();
  for (const mark of marks) {
    const faults = linkFaultsAfter(mark);
    if (faults === null || mark.nodeId === null) continue;
    const { nodeId, at } = mark;
    for (const delay of inForce.get(nodeId) ?? []) delay.until = at;
    const now = faults.flatMap((fault) => delaysOf(nodeId, fault, at));
    inForce.set(nodeId, now);
    delays.push(...now);
  }
  return delays;
}

/** The least time that a message took from one node to the other then, in milliseconds. */
export function delayMsAt(
  delays: readonly LinkDelay[],
  { from, to, at }: { from: NodeId; to: NodeId; at: number },
): number {
  let sumMs = 0;
  for (const delay of delays) {
    if (delay.from === from && delay.to === to && delay.since <= at && at < delay.until)
      sumMs += delay.delayMs;
  }
  return sumMs;
}

/** For how long a message can have been held back that was under way between two moments, in milliseconds. */
export function delayMsMax(delays: readonly LinkDelay[], from: number, to: number): number {
  const within = delays.filter(({ since, until }) => since <= to && from <= until);
  const sumMs = (one: LinkDelay) =>
    within.reduce((sum, other) => sum + (isTogether(one, other) ? other.delayMs + other.jitterMs : 0), 0);
  return Math.max(0, ...within.map(sumMs));
}

function isTogether(one: LinkDelay, other: LinkDelay): boolean {
  return (
    one.from === other.from && one.to === other.to && other.since <= one.since && one.since < other.until
  );
}

/** Null when the mark changes nothing about them. Faults are made by a node's process, and end with it. */
function linkFaultsAfter(mark: OutlineMark): readonly LinkFault[] | null {
  if (mark.source === 'process') return mark.process.state === 'paused' ? null : [];
  return mark.source === 'node' && mark.event.type === 'faultsChanged' ? mark.event.faults.links : null;
}

function delaysOf(nodeId: NodeId, { peer, direction, effect }: LinkFault, since: number): LinkDelay[] {
  if (effect.kind !== 'delay') return [];
  const { delayMs, jitterMs } = effect;
  const common = { since, until: Number.POSITIVE_INFINITY, delayMs, jitterMs };
  return [
    ...(direction === 'inbound' ? [] : [{ ...common, from: nodeId, to: peer }]),
    ...(direction === 'outbound' ? [] : [{ ...common, from: peer, to: nodeId }]),
  ];
}
