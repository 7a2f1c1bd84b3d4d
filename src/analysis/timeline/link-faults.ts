// When faults cut or slowed the links between nodes. Of a message on such a link often only one of its nodes tells.
import type { LinkEffect, LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { FeedItem } from '../model/cluster-view.ts';
import type { OutlineMark } from './outline.ts';

/** What was done to messages from one node to another, from `since` until before `until`. Milliseconds since 1970. */
export interface LinkTrouble {
  from: NodeId;
  to: NodeId;
  since: number;
  until: number;
  effect: LinkEffect;
}

/** The start of the ID of a fault that stands for a cut link of a third-party recording. */
export const RECORDED_CUT_PREFIX = 'cut:';

export function isRecordedCut({ id }: LinkFault): boolean {
  return id.startsWith(RECORDED_CUT_PREFIX);
}

/** One direction of a link, at one moment. */
interface Way {
  from: NodeId;
  to: NodeId;
  at: number;
}

/** `marks`: in order of time. */
export function linkTroublesIn(marks: readonly (OutlineMark | FeedItem)[]): readonly LinkTrouble[] {
  const troubles: LinkTrouble[] = [];
  const inForce = new Map<NodeId, readonly LinkTrouble[]>();
  for (const mark of marks) {
    const faults = linkFaultsAfter(mark);
    if (faults === null || mark.nodeId === null) continue;
    const { nodeId, at } = mark;
    for (const trouble of inForce.get(nodeId) ?? []) trouble.until = at;
    const now = faults.flatMap((fault) => troublesOf(nodeId, fault, at));
    inForce.set(nodeId, now);
    troubles.push(...now);
  }
  return troubles;
}

export function wasCut(troubles: readonly LinkTrouble[], way: Way): boolean {
  return effectsOn(troubles, way).some(({ kind }) => kind === 'cut');
}

/** Returns when the cut that is in effect began, or undefined if the link is not cut. */
export function cutSince(troubles: readonly LinkTrouble[], way: Way): number | undefined {
  return troubles.find((trouble) => trouble.effect.kind === 'cut' && applies(trouble, way))?.since;
}

/** For how long at least a message was held back, in milliseconds. */
export function delayMsOn(troubles: readonly LinkTrouble[], way: Way): number {
  return effectsOn(troubles, way).reduce(
    (sum, effect) => sum + (effect.kind === 'delay' ? effect.delayMs : 0),
    0,
  );
}

/** For how long at most a message was held back between two moments, in milliseconds. */
export function delayMsMax(troubles: readonly LinkTrouble[], from: number, to: number): number {
  const within = troubles.filter(
    ({ since, until, effect }) => effect.kind === 'delay' && since <= to && from <= until,
  );
  const sumMs = (trouble: LinkTrouble) =>
    effectsOn(within, { ...trouble, at: trouble.since }).reduce(
      (sum, effect) => sum + (effect.kind === 'delay' ? effect.delayMs + effect.jitterMs : 0),
      0,
    );
  return Math.max(0, ...within.map(sumMs));
}

function effectsOn(troubles: readonly LinkTrouble[], way: Way): readonly LinkEffect[] {
  return troubles.filter((trouble) => applies(trouble, way)).map(({ effect }) => effect);
}

function applies(trouble: LinkTrouble, { from, to, at }: Way): boolean {
  return trouble.from === from && trouble.to === to && trouble.since <= at && at < trouble.until;
}

/** Returns the node's link faults after the mark, or null if the mark does not affect them. */
export function linkFaultsAfter(mark: OutlineMark | FeedItem): readonly LinkFault[] | null {
  if (mark.source === 'process')
    return ['paused', 'running'].includes(mark.process.state) ? null : (mark.process.links ?? []);
  return mark.source === 'node' && mark.event.type === 'faultsChanged' ? mark.event.faults.links : null;
}

function troublesOf(nodeId: NodeId, { peer, direction, effect }: LinkFault, since: number): LinkTrouble[] {
  const common = { since, until: Number.POSITIVE_INFINITY, effect };
  return [
    ...(direction === 'inbound' ? [] : [{ ...common, from: nodeId, to: peer }]),
    ...(direction === 'outbound' ? [] : [{ ...common, from: peer, to: nodeId }]),
  ];
}
