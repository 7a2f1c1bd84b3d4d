// Asks the cluster that an import writes to for its engine and its limits.
import type { ItemLimits } from '../protocol/json-lines/line.ts';
import type { StatusReply } from '../protocol/json-lines/reply.ts';
import type { Client } from './client-api.ts';

export interface LoadTarget {
  /** The node is an adapter for another store, whose limits show only when it rejects an item. */
  isAdapter: boolean;
  /** Null if the node does not report them, as etcd does not. */
  limits: ItemLimits | null;
}

const LEADER_DEADLINE_MS = 1000;

/** Returns the limits of the leader, or of another node if the leader does not respond. */
export async function describeTarget(client: Pick<Client, 'status'>): Promise<LoadTarget> {
  const first = await client.status();
  const { engine, role, leader }: Partial<StatusReply> = first.status;
  if (engine !== undefined) return { isAdapter: true, limits: null };
  const { status } =
    role === 'leader' || typeof leader !== 'string'
      ? first
      : await client.status({ address: leader, deadlineMs: LEADER_DEADLINE_MS }).catch(() => first);
  const { limits }: Partial<StatusReply> = status;
  return { isAdapter: false, limits: limits ?? null };
}
