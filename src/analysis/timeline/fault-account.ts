// Decides when a disk or link fault begins, what it affects and when it ends. The result, the episodes and the chart
// markers read this account. It needs only the nodes' reports, so step mode and every recording have it too.
import type { NodeFaults } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { FeedItem } from '../model/cluster-view.ts';
import {
  endsOf,
  type Fault,
  type FaultPart,
  isCutPart,
  isOpen,
  isRecordedCut,
  type LinkPart,
} from '../model/fault.ts';

/** One command reaches all of its nodes within this time, and the next node within a fifth of it. */
const COMMAND_MS = 1500;

/** The faults that last and the newest one, oldest first. */
type Account = readonly Fault[];

/** Returns the account after the item, and the item with the faults that it has changed. */
export function accountFor(before: Account, item: FeedItem): { faults: Account; item: FeedItem } {
  const after = accountAfter(before, item);
  const changed = after.filter((fault) => !before.includes(fault));
  if (changed.length === 0) return { faults: before, item };
  return {
    faults: after.filter((fault) => fault === after.at(-1) || fault.parts.some(isOpen)),
    item: { ...item, faults: changed },
  };
}

/** Returns the account of a feed that has none. */
export function withAccount(items: readonly FeedItem[]): { faults: Account; feed: readonly FeedItem[] } {
  let faults: Account = [];
  const feed = items.map((item) => {
    const next = accountFor(faults, item);
    faults = next.faults;
    return next.item;
  });
  return { faults, feed };
}

export function withNewFault(faults: Account, fields: Pick<Fault, 'partition'> = {}): Account {
  return [...faults, { id: (faults.at(-1)?.id ?? 0) + 1, parts: [], ...fields }];
}

/** Returns the item that ends the faults of a removed node, or none if it has no fault. */
export function departureOf(
  faults: Account,
  nodeId: NodeId,
  at: number,
): Omit<FeedItem & { source: 'userAction' }, 'id'>[] {
  if (!faults.some(({ parts }) => parts.some((part) => isOpen(part) && involves(part, nodeId)))) return [];
  return [
    { source: 'userAction', at, nodeId, text: 'Left the cluster, which ends its faults', hasLeft: true },
  ];
}

function accountAfter(faults: Account, item: FeedItem): Account {
  const { at, nodeId } = item;
  if (nodeId === null) return faults;
  if (item.source === 'node')
    return item.event.type === 'faultsChanged' ? withReport(faults, item, item.event.faults) : faults;
  // Only the link faults that the app applies again at the next start outlast a process.
  if (item.source === 'process' && ['crashed', 'stopped', 'starting'].includes(item.process.state))
    return withReport(faults, item, { disk: [], links: item.process.links ?? [] });
  if (item.source !== 'userAction') return faults;
  if (item.hasLeft) return withEnds(faults, at, (part) => involves(part, nodeId));
  return item.cutPeer === undefined ? faults : withRepeatedCut(faults, at, nodeId, item.cutPeer);
}

function withReport(before: Account, item: FeedItem & { nodeId: NodeId }, listed: NodeFaults): Account {
  const { nodeId, at } = item;
  const reported: FaultPart[] = [
    ...listed.disk.map((fault) => ({ kind: 'disk', fault, nodeId, from: at, to: null }) as const),
    ...listed.links.map((fault) => ({ kind: 'link', fault, nodeId, from: at, to: null }) as const),
  ];
  const known = before.flatMap(({ parts }) => parts.filter(isOpen)).map(keyOf);
  const isGone = (part: FaultPart): boolean =>
    part.nodeId === nodeId && !reported.some((other) => keyOf(other) === keyOf(part));
  return reported
    .filter((part) => !known.includes(keyOf(part)))
    .reduce(
      (faults, part) => withPart(faults, part, homeOf(faults, part, item.source === 'process')),
      withEnds(before, at, isGone),
    );
}

/** A node reports nothing if a command cuts a link that is already cut. That cut passes to the new fault. */
function withRepeatedCut(before: Account, at: number, nodeId: NodeId, peer: NodeId): Account {
  const cuts = before
    .flatMap(({ parts }) => parts.filter(isCutPart))
    .filter((part) => isOpen(part) && involves(part, nodeId) && involves(part, peer));
  return cuts.reduce((faults, old) => {
    const part: LinkPart = { ...old, from: at, isDuplicate: old.nodeId === nodeId ? undefined : true };
    const owner = faults.find(({ parts }) => parts.includes(old));
    const home = homeOf(faults, part);
    const keepsCut =
      owner === home || !owner?.parts.every(isCutPart) || (owner.partition && !home?.partition);
    if (keepsCut) return faults;
    const rest = withEnds(faults, at, (other) => other === old);
    return withPart(rest, part, home);
  }, before);
}

/** Returns the fault to which a new part belongs, or undefined if it begins another one. */
function homeOf(faults: Account, part: FaultPart, isAtLaunch = false): Fault | undefined {
  // A node that is added during a partition starts on one of its sides.
  if (isAtLaunch && isCutPart(part))
    return faults.findLast(({ partition }) => partition?.groups.flat().includes(part.fault.peer));
  const last = faults.at(-1);
  if (last === undefined) return undefined;
  if (last.partition) {
    if (!isCutPart(part)) return undefined;
    const sides = endsOf(part).map((id) => last.partition?.groups.findIndex((side) => side.includes(id)));
    const wasHealed = last.parts.some((other) => !isOpen(other) && keyOf(other) === keyOf(part));
    return sides[0] !== sides[1] && !sides.includes(-1) && !wasHealed ? last : undefined;
  }
  const [sinceFirstMs = 0, sinceLastMs = 0] = [0, -1].map((n) => part.from - (last.parts.at(n)?.from ?? 0));
  // A third-party test changes its partitions many times a second, each of them in one step.
  if (part.kind === 'link' && isRecordedCut(part.fault)) return sinceLastMs < 1 ? last : undefined;
  const isGrowing = sinceLastMs < COMMAND_MS / 5 || (sinceFirstMs < COMMAND_MS && last.parts.every(isOpen));
  return isGrowing ? last : undefined;
}

function withPart(before: Account, part: FaultPart, home: Fault | undefined): Account {
  const faults = home === undefined ? withNewFault(before) : before;
  const id = (home ?? faults.at(-1))?.id;
  return faults.map((fault) => (fault.id === id ? { ...fault, parts: [...fault.parts, part] } : fault));
}

function withEnds(faults: Account, at: number, ends: (part: FaultPart) => boolean): Account {
  const isEnding = (part: FaultPart): boolean => isOpen(part) && ends(part);
  const end = (part: FaultPart): FaultPart =>
    isEnding(part) ? { ...part, to: Math.max(at, part.from) } : part;
  return faults.map((fault) =>
    fault.parts.some(isEnding) ? { ...fault, parts: fault.parts.map(end) } : fault,
  );
}

function involves(part: FaultPart, nodeId: NodeId): boolean {
  return part.nodeId === nodeId || (part.kind === 'link' && part.fault.peer === nodeId);
}

/** A fault with the ID of an active one replaces it, so the effect is part of the key. */
function keyOf({ nodeId, fault }: FaultPart): string {
  return `${nodeId} ${fault.id} ${JSON.stringify(fault.effect)}`;
}
