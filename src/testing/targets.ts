// Selects the nodes of a test cluster that a target names.
import { diskFaultCost } from '../../engine/protocol/control/faults.ts';
import type { LocalCluster } from '../cluster/local/local-cluster.ts';
import type { ManagedNode } from '../cluster/local/managed-node.ts';

const LEADER_MS_MAX = 30_000;
const STEP_DOWN_INTERVAL_MS = 200;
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

/** Waits for a leader. A node whose faults keep it from leading does not count, whatever its last status reports. */
export async function waitForLeader(cluster: LocalCluster): Promise<ManagedNode> {
  const electable = electableNodes(cluster.nodes);
  const reported = (): ManagedNode | undefined =>
    cluster.nodes.find(({ nodeId }) => nodeId === cluster.leader?.nodeId);
  const isElected = (): boolean => electable.some((node) => node === reported());
  // A leader notices its full disk only at its next write, and no client may be writing.
  const timer = setInterval(() => {
    const leader = reported();
    if (leader !== undefined && !hasWorkingDisk(leader)) leader.act({ kind: 'stepDown' }).catch(() => {});
  }, STEP_DOWN_INTERVAL_MS);
  await cluster.until('a leader', isElected, LEADER_MS_MAX).finally(() => clearInterval(timer));
  return reported() as ManagedNode;
}

/** Prefers a follower without faults. */
async function findFollower(cluster: LocalCluster): Promise<ManagedNode> {
  const leader = await waitForLeader(cluster);
  const running = cluster.nodes.filter((node) => node !== leader && node.view.state === 'running');
  const follower = running.find((node) => hasWorkingDisk(node) && isConnected(node, leader)) ?? running[0];
  if (follower === undefined) throw new Error('The cluster has no running follower.');
  return follower;
}

/** Returns the nodes that work and reach a majority of working nodes. Throws if there is none. */
function electableNodes(nodes: readonly ManagedNode[]): ManagedNode[] {
  const isIsolated = (node: ManagedNode): boolean =>
    nodes.length > 1 && nodes.every((other) => other === node || !isConnected(node, other));
  const working = nodes.filter(
    (node) => node.view.state === 'running' && hasWorkingDisk(node) && !isIsolated(node),
  );
  const electable = working.filter(
    (node) => 2 * working.filter((other) => isConnected(node, other)).length > nodes.length,
  );
  if (electable.length > 0) return electable;
  const missing = nodes.filter((node) => !working.includes(node)).map(({ name }) => name);
  const cause =
    2 * working.length > nodes.length ? 'across the partition' : `without ${missing.join(' and ')}`;
  throw new Error(`No leader can be elected ${cause}. ${HEAL_FIRST}`);
}

function hasWorkingDisk({ faults }: ManagedNode): boolean {
  return faults.disk.every((fault) => !['service', 'process'].includes(diskFaultCost(fault)));
}

function isConnected(one: ManagedNode, other: ManagedNode): boolean {
  const cuts = ({ faults }: ManagedNode, { nodeId }: ManagedNode): boolean =>
    faults.links.some(({ peer, effect }) => peer === nodeId && effect.kind === 'cut');
  return !cuts(one, other) && !cuts(other, one);
}
