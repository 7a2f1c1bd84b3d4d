// What cannot be done to a member of etcd, and why: sentences without their full stop.
import type { LinkEffect } from '../../protocol/control/faults.ts';

export const ETCD_REFUSALS = {
  campaign: 'etcd starts no election when it is asked to: let the leader step down, or kill it',
  disks:
    'nothing stands between etcd and its disk that could fail or lose anything: kill or pause the node, or break its links',
  snapshot: 'etcd takes its snapshots by itself, every 100,000 entries',
  links: 'members of etcd talk through TCP connections, which lose nothing: cut the link, or slow it',
  entries: 'etcd does not show the entries of its log',
  members: 'members of an etcd cluster are changed by its own tools: etcdctl member add, promote, remove',
  timeouts: 'etcd draws its election timeouts at random, and they cannot be chosen for each node',
  wipe: 'etcd takes no member back that has forgotten its votes: remove and add it with etcdctl, or reset the cluster',
} as const;

/** Null when peer-gate.ts can do it to a link. */
export function linkRefusal({ kind }: LinkEffect): string | null {
  return kind === 'cut' || kind === 'delay' ? null : ETCD_REFUSALS.links;
}
