// Follows the disk and link faults that the nodes report, and groups them by the action that has injected them. The
// result, the episodes and the chart markers read this account.
import type { NodeFaults } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action } from '../model/action.ts';
import type { FeedItem } from '../model/cluster-view.ts';
import { endOf, type Fault, type FaultPart, involves, isOpen } from '../model/fault.ts';

/** The newest faults stay after their end, because another node of the same action can report later. */
const RECENT_FAULTS = 8;

/** The faults that last and the newest ones, oldest first. */
type Account = readonly Fault[];

/** Returns the account after the item, and the item with the faults that it has changed. */
export function accountFor(before: Account, item: FeedItem): { faults: Account; item: FeedItem } {
  const after = accountAfter(before, item);
  const changed = after.filter((fault) => !before.includes(fault));
  if (changed.length === 0) return { faults: before, item };
  return {
    faults: after.filter(
      ({ parts }, position) => position >= after.length - RECENT_FAULTS || parts.some(isOpen),
    ),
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
  if (item.source === 'action') return withRemoval(faults, item.action);
  const { at, nodeId } = item;
  if (nodeId === null) return faults;
  if (item.source === 'node')
    return item.event.type === 'faultsChanged' ? withReport(faults, item, item.event.faults) : faults;
  // Only the faults that the app applies again at the next start outlast a process.
  if (item.source === 'process' && ['crashed', 'stopped', 'starting'].includes(item.process.state))
    return withReport(faults, item, { disk: item.process.diskFaults ?? [], links: item.process.links ?? [] });
  return item.source === 'userAction' && item.hasLeft
    ? withEnds(faults, at, (part) => involves(part, nodeId))
    : faults;
}

/** The backend does not know that a node has used up a one-time fault, so `ends` can name a fault that is over. */
function withRemoval(faults: Account, { id, at, ends = [] }: Action): Account {
  return faults.map((fault) =>
    ends.includes(fault.actionId ?? 0) && (endOf(fault) ?? at) >= at ? { ...fault, endedBy: id } : fault,
  );
}

function withReport(before: Account, item: FeedItem & { nodeId: NodeId }, listed: NodeFaults): Account {
  const { nodeId, at } = item;
  const reported: FaultPart[] = [
    ...listed.disk.map((fault) => ({ kind: 'disk', fault, nodeId, from: at, to: null }) as const),
    ...listed.links.map((fault) => ({ kind: 'link', fault, nodeId, from: at, to: null }) as const),
  ];
  // A node lists a disk fault that it has used up again when its other faults change.
  const known = before
    .flatMap(({ parts, actionId }) =>
      parts.filter((part) => isOpen(part) || (actionId && part.kind === 'disk')),
    )
    .map(keyOf);
  const isGone = (part: FaultPart): boolean =>
    part.nodeId === nodeId && !reported.some((other) => keyOf(other) === keyOf(part));
  return reported
    .filter((part) => !known.includes(keyOf(part)))
    .reduce(withPart, withEnds(before, at, isGone));
}

function withPart(faults: Account, part: FaultPart): Account {
  const { actionId } = part.fault;
  // A third-party recording has no actions, but changes its partitions in one step.
  const home = faults.findLast(
    (fault) => fault.actionId === actionId && (actionId !== undefined || fault.parts[0]?.from === part.from),
  );
  if (home === undefined) return [...faults, { id: (faults.at(-1)?.id ?? 0) + 1, actionId, parts: [part] }];
  return faults.map((fault) => (fault === home ? { ...fault, parts: [...fault.parts, part] } : fault));
}

function withEnds(faults: Account, at: number, ends: (part: FaultPart) => boolean): Account {
  const isEnding = (part: FaultPart): boolean => isOpen(part) && ends(part);
  const end = (part: FaultPart): FaultPart =>
    isEnding(part) ? { ...part, to: Math.max(at, part.from) } : part;
  return faults.map((fault) =>
    fault.parts.some(isEnding) ? { ...fault, parts: fault.parts.map(end) } : fault,
  );
}

function keyOf({ nodeId, fault }: FaultPart): string {
  return `${nodeId} ${fault.id} ${fault.actionId}`;
}
