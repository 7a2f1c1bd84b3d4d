// The members of a cluster as each of them sees it, for a terminal.

import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from '../../analysis/model/cluster-view.ts';
import { otherLeaderOf } from '../../analysis/model/disagreement.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import { followedLeader, votingSides } from '../../analysis/model/membership.ts';
import { spareVoters } from '../../analysis/model/quorum.ts';
import { reportedFigures } from '../../analysis/model/reported.ts';
import { pc } from '../common/colours.ts';
import { type Cell, plainTable } from '../common/plain-table.ts';

type View = Pick<ClusterView, 'nodes'>;

const HEAD = ['member', 'address', 'leader', 'term', 'committed', 'applied', 'store', 'alarms'];
const MIB = 1024 * 1024;

export function membersTable(view: View): string {
  const nameOf = (nodeId: NodeId) => {
    const name = view.nodes.find(({ process }) => process.nodeId === nodeId)?.process.name;
    return name ?? (nodeId === 0 ? 'none' : `n${nodeId}`);
  };
  const rows = view.nodes.map((node) => rowOf(view, node, nameOf));
  return `${plainTable(HEAD, rows)}\n\n${summary(view, nameOf)}`;
}

/** One object a member, for --json. */
export function membersJson(view: View): object {
  const spare = spareVoters(view);
  return {
    leader: (leaderOf(view) ?? followedLeader(view))?.process.nodeId ?? null,
    can_lose: spare === null ? null : Math.max(0, spare),
    members: view.nodes.map((node) => {
      const { process, status } = node;
      const named = { id: process.nodeId, name: process.name ?? null, address: process.clientAddress };
      if (status === null) return { ...named, reachable: false, error: process.exit?.reason ?? null };
      const { role, currentTerm, leaderId, commitIndex, lastApplied } = status.raft;
      return {
        ...{ ...named, reachable: true, role, term: currentTerm, follows: leaderId || null },
        ...{ agrees: otherLeaderOf(view, node) === null, committed: commitIndex, applied: lastApplied },
        ...{ store_bytes: storeBytes(node), alarms: status.alarms },
      };
    }),
  };
}

function rowOf(view: View, node: NodeView, nameOf: (nodeId: NodeId) => string): Cell[] {
  const { process, status } = node;
  const name = nameOf(process.nodeId);
  if (status === null) {
    const why = process.exit?.reason ?? 'no response';
    return [name, process.clientAddress, { content: pc.red(why), colSpan: HEAD.length - 2 }];
  }
  const { role, currentTerm, leaderId, commitIndex, lastApplied } = status.raft;
  const follows = role === 'leader' ? 'self' : nameOf(leaderId);
  const isOther = otherLeaderOf(view, node) !== null;
  const troubles = status.etcd?.errors.length ? status.etcd.errors : status.alarms;
  return [
    name,
    process.clientAddress,
    isOther ? pc.red(`${follows} (disagrees)`) : role === 'leader' ? pc.green(follows) : follows,
    currentTerm,
    commitIndex,
    lastApplied,
    sizeWords(storeBytes(node)),
    troubles.length === 0 ? '–' : pc.red(troubles.join(', ')),
  ];
}

function sizeWords(bytes: number): string {
  return bytes < MIB ? `${Math.ceil(bytes / 1024)} KiB` : `${(bytes / MIB).toFixed(1)} MiB`;
}

function storeBytes({ status }: NodeView): number {
  return (status && reportedFigures(status).storeBytes) ?? 0;
}

function summary(view: View, nameOf: (nodeId: NodeId) => string): string {
  const sides = votingSides(view);
  const spare = spareVoters(view, sides);
  const leader = leaderOf(view) ?? followedLeader(view);
  if (spare !== null && spare < 0) return pc.red('No quorum: the cluster cannot accept writes');
  const leads =
    leader === null
      ? pc.yellow('The cluster has no leader')
      : pc.green(`${nameOf(leader.process.nodeId)} is the leader`);
  if (spare === null) return `${leads}. Some members are unreachable from this machine`;
  return `${leads}. Fault tolerance: ${spare} of ${sides[0]?.voters.length ?? 0} voters`;
}
