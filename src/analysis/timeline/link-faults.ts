// When faults cut or slowed the links between nodes. Of a message on such a link often only one of its nodes tells.
import type { LinkEffect } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { FeedItem } from '../model/cluster-view.ts';
import { type Fault, faultsIn, type LinkPart } from '../model/fault.ts';
import { withAccount } from './fault-account.ts';
import type { OutlineMark } from './outline.ts';

/** What was done to messages from one node to another, from `since` until before `until`. Milliseconds since 1970. */
export interface LinkTrouble {
  from: NodeId;
  to: NodeId;
  since: number;
  until: number;
  effect: LinkEffect;
}

/** One direction of a link, at one moment. */
interface Way {
  from: NodeId;
  to: NodeId;
  at: number;
}

/** Returns the faults that the markers of a timeline summary report. The markers must be in order of time. */
export function markedFaults(marks: readonly OutlineMark[]): Fault[] {
  const items = marks.flatMap((mark, id): FeedItem[] => {
    if (mark.source === 'process') return [{ ...mark, id }];
    return mark.source === 'node' && mark.event.type === 'faultsChanged'
      ? [{ ...mark, id, event: mark.event }]
      : [];
  });
  return faultsIn(withAccount(items).feed);
}

export function linkTroublesIn(marks: readonly OutlineMark[]): readonly LinkTrouble[] {
  return linkTroublesOf(markedFaults(marks));
}

export function linkTroublesOf(faults: readonly Fault[]): readonly LinkTrouble[] {
  return faults.flatMap(({ parts }) =>
    parts.flatMap((part) => (part.kind === 'link' ? troublesOf(part) : [])),
  );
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

function troublesOf({ nodeId, fault: { peer, direction, effect }, from, to }: LinkPart): LinkTrouble[] {
  const common = { since: from, until: to ?? Number.POSITIVE_INFINITY, effect };
  return [
    ...(direction === 'inbound' ? [] : [{ ...common, from: nodeId, to: peer }]),
    ...(direction === 'outbound' ? [] : [{ ...common, from: peer, to: nodeId }]),
  ];
}
