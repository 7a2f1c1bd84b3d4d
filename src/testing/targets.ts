// Selects the nodes of a test cluster that a target names.
import { diskFaultCost } from '../../engine/protocol/control/faults.ts';
import type { LocalCluster } from '../cluster/local/local-cluster.ts';
import type { ManagedNode } from '../cluster/local/managed-node.ts';

const LEADER_MS_MAX = 30_000;
const TARGETS = 'A target is "leader", "follower", "all" or a node ID.';
const HEAL_FIRST = 'Heal the cluster first.';

/** Resolves to every node for `all`, and otherwise to one node. Rejects with a RangeError for an invalid target. */
export async function selectNodes(cluster: LocalCluster, target: unknown): Promise<readonly ManagedNode[]> {
  if (target === 'all') return cluster.nodes;
  if (target === 'leader') return [await waitForLeader(cluster)];
  if (target === 'follower') return [await findFollower(cluster)];
  const node = cluster.nodes.find(({ nodeId }) => nodeId === target);
  if (node !== undefined) return [node];
  const names = cluster.nodes.map(({ name }) => name).join(', ');
  const given = typeof target === 'number' ? `n${target}` : `target ${JSON.stringify(target)}`;
  throw new RangeError(`There is no ${given}: this cluster has ${names}. ${TARGETS}`);
}

/** Returns the nodes in one of the states, and throws if there is none. */
export function requireState(nodes: readonly ManagedNode[], states: readonly string[]): ManagedNode[] {
  const eligible = nodes.filter(({ view }) => states.includes(view.state));
  if (eligible.length > 0) return eligible;
  const [only] = nodes.length === 1 ? nodes : [];
  const reason = only ? `${only.name} is ${only.alive ? only.view.state : 'down'}` : 'No node is running';
  throw new Error(`${reason}. ${HEAL_FIRST}`);
}

/**
 * Waits for a leader. A node that is paused or partitioned from the majority does not count, whatever its last status
 * reports. A leader with a disk fault counts until the fault strikes.
 */
export async function waitForLeader(cluster: LocalCluster): Promise<ManagedNode> {
  const { nodes } = cluster;
  const leader = (): ManagedNode | undefined =>
    reachingMajority(nodes.filter(isServing), nodes.length).find(
      ({ nodeId }) => nodeId === cluster.leader?.nodeId,
    );
  if (leader() === undefined) requireElectable(nodes);
  let found: ManagedNode | undefined;
  const isElected = (): boolean => {
    found = leader();
    return found !== undefined;
  };
  await cluster.until('a leader', isElected, LEADER_MS_MAX);
  return found as ManagedNode;
}

/** Prefers a follower without faults. */
async function findFollower(cluster: LocalCluster): Promise<ManagedNode> {
  const leader = await waitForLeader(cluster);
  const running = cluster.nodes.filter((node) => node !== leader && node.view.state === 'running');
  const follower = running.find((node) => hasWorkingDisk(node) && isConnected(node, leader)) ?? running[0];
  if (follower === undefined) throw new Error('The cluster has no running follower.');
  return follower;
}

function reachingMajority(nodes: readonly ManagedNode[], memberCount: number): ManagedNode[] {
  return nodes.filter((node) => 2 * nodes.filter((other) => isConnected(node, other)).length > memberCount);
}

/** Throws unless a node can win an election, for which a majority must be connected and able to store its votes. */
function requireElectable(nodes: readonly ManagedNode[]): void {
  const isIsolated = (node: ManagedNode): boolean =>
    nodes.length > 1 && nodes.every((other) => other === node || !isConnected(node, other));
  const working = nodes.filter((node) => isServing(node) && hasWorkingDisk(node) && !isIsolated(node));
  if (reachingMajority(working, nodes.length).length > 0) return;
  const missing = nodes.filter((node) => !working.includes(node)).map(({ name }) => name);
  const cause =
    2 * working.length > nodes.length ? 'across the partition' : `without ${missing.join(' and ')}`;
  throw new Error(`No leader can be elected ${cause}. ${HEAL_FIRST}`);
}

function isServing({ view, diskFailure }: ManagedNode): boolean {
  return view.state === 'running' && diskFailure === null;
}

function hasWorkingDisk({ faults }: ManagedNode): boolean {
  return faults.disk.every((fault) => !['service', 'process'].includes(diskFaultCost(fault)));
}

function isConnected(one: ManagedNode, other: ManagedNode): boolean {
  const cuts = ({ faults }: ManagedNode, { nodeId }: ManagedNode): boolean =>
    faults.links.some(({ peer, effect }) => peer === nodeId && effect.kind === 'cut');
  return !cuts(one, other) && !cuts(other, one);
}
