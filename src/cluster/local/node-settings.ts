// The settings that a node is started with: its addresses, and a list of other nodes. A node whose log has a configuration
// takes the members from there, and needs the list only to find them. Without one, the list is where it begins.
import type { MemberAddress, NodeId } from '../../../engine/raft/types.ts';
import type { ClusterFolder, NodeRecord } from './cluster-host.ts';
import type { NodeSettings } from './node-launcher.ts';

export function addressesOf(
  { hostname: host }: ClusterFolder,
  { client, peer }: Pick<NodeRecord, 'client' | 'peer'>,
): Pick<NodeSettings, 'client' | 'peer'> {
  return { client: { host, port: client }, peer: { host, port: peer } };
}

/** `outsiders`: members that were started by hand. A node without a log must be told of them too. */
export function settingsOf(
  folder: ClusterFolder,
  nodeId: NodeId,
  outsiders: readonly MemberAddress[] = [],
): NodeSettings {
  const own = folder.nodes.find((node) => node.nodeId === nodeId);
  if (own === undefined) throw new Error(`n${nodeId} has no ports`);
  const peers = peersFor(folder, own).map(({ nodeId: id, client, peer }) => ({
    id,
    peer: `${folder.hostname}:${peer}`,
    client: `${folder.hostname}:${client}`,
  }));
  const founders = folder.nodes.flatMap((node) => (node.joined ? [] : node.nodeId));
  return {
    clusterId: folder.clusterId,
    wasMember: folder.isMember(nodeId),
    nodeId,
    dataDir: folder.nodeDir(nodeId),
    ...addressesOf(folder, own),
    ...(own.joined ? { join: true } : { founders }),
    peers: folder.hasMemory(nodeId) ? peers : [...peers, ...outsiders],
    seeds: folder.nodes.flatMap((node) =>
      node.present && node !== own ? `${folder.hostname}:${node.client}` : [],
    ),
  };
}

/**
 * The nodes that a node is told about at its start:
 * - All present ones, when it finds the members in a log: in its own, or, if it joins or has lost its data, in that of the
 *   others.
 * - All founders, also those that have left, when its log has no configuration yet. They are the configuration with which the
 *   cluster's log begins, and it must be the same on each of them.
 */
function peersFor(folder: ClusterFolder, own: NodeRecord): NodeRecord[] {
  const hasLostData = folder.isMember(own.nodeId) && !folder.hasMemory(own.nodeId);
  const hasConfiguration = own.joined || own.told || (hasLostData && folder.nodes.some(({ told }) => told));
  return folder.nodes.filter(({ joined, present }) => (hasConfiguration ? present : !joined));
}
