// Reads the keys on which a typed command depends, so that a drafted lesson can create them.
import type { Client } from '../../../engine/client/client-api.ts';
import type { ReplyItem } from '../../../engine/protocol/json-lines/client.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';
import { isResponsive } from '../../analysis/model/process-state.ts';
import { APP_PREFIX } from '../../shared/app-prefix.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { keyUsesOf } from '../../shared/lessons/key-uses.ts';

const KEYS_MAX = 100;
/** A stale read sends no message between nodes and needs no quorum. A write waits for it, so its deadline is short. */
const READ = { consistency: 'stale', deadlineMs: 250, valueBytesMax: 1000 } as const;

export interface KeySource {
  view: () => ClusterView;
  /** Creates a client, which the caller must close. */
  clientAt: (nodeId: NodeId) => Client;
}

/** Returns null if the command depends on no key. The promise never rejects, and omits the keys that it cannot read. */
export function findKeys(
  command: ConsoleCommand,
  { view, clientAt }: KeySource,
): Promise<ReplyItem[]> | null {
  const { uses, range } = keyUsesOf(command);
  const keys = [...new Set(uses.flatMap(({ key, isNeeded }) => (isNeeded ? key : [])))];
  if (keys.length === 0 && range === undefined) return null;
  const nodeId = freshestNode(view());
  if (nodeId === undefined) return null;
  const client = clientAt(nodeId);
  const reads = keys.slice(0, KEYS_MAX).map(async (key) => {
    const { items } = await client.scanPage({ ...READ, start: key, limit: 1 });
    return items.filter((item) => item.key === key);
  });
  if (range !== undefined) {
    const { prefix, match, start, end, limit } = range;
    const page = client.scanPage({ ...READ, prefix, match, start, end, limit: Math.min(limit, KEYS_MAX) });
    reads.push(page.then(({ items }) => items.filter(({ key }) => !String(key).startsWith(APP_PREFIX))));
  }
  return Promise.all(reads.map((read) => read.catch(() => [])))
    .then((found) => found.flat())
    .finally(() => client.close());
}

/** Prefers the leader, because the view can be older than the last write. */
function freshestNode(view: ClusterView): NodeId | undefined {
  const leader = latestClaimant(view);
  const candidates = view.nodes
    .filter((node) => isResponsive(node) && node.status !== null)
    .sort((left, right) => (right.status?.raft.lastApplied ?? 0) - (left.status?.raft.lastApplied ?? 0));
  return (candidates.find((node) => node === leader) ?? candidates[0])?.process.nodeId;
}
