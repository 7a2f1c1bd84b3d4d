// Decides whether a node with an empty data directory, started without --new-cluster, belongs to a new cluster. [E14]
//
// The node may be a member that lost its votes and entries. Any vote or entry that mattered is known to another member, so the
// node may start only if every peer reports, after this start began, that it has no history. Until then the node runs no Raft
// core, leaves its peer port closed and writes nothing to disk.
//
// A node that has all reports also waits until its peers have theirs. Otherwise a majority could elect a leader first, and a
// slower peer would see that term as history.
import { setTimeout as sleep } from 'node:timers/promises';
import { isRecoveredClusterId } from '../../../engine/node/disk/cluster-origin.ts';
import type { NodeConfig } from '../../../engine/protocol/control/node-config.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { detectFormerPeer } from './serve-former-peers.ts';
import { askPeerHistory, type PeerHistory } from './serve-peer-history.ts';
import type { StartingNode } from './serve-peer-query.ts';
import { openWaitingPort } from './serve-waiting-port.ts';

const POLL_INTERVAL_MS = 100;

export interface BootstrapOptions {
  signal: AbortSignal;
  /** Called when the node begins to wait, and again when the missing peers change. */
  onWaiting(message: string): void;
}

/** Resolves when the node may start as an initial member, or when `signal` aborts. Throws a UsageError if a peer has history. */
export async function awaitNewCluster(
  node: StartingNode,
  { signal, onWaiting }: BootstrapOptions,
): Promise<void> {
  const { config } = node;
  const others = config.peers.filter(({ id }) => id !== config.nodeId);
  if (isRecoveredClusterId(config.clusterId)) throw recoveredClusterError(config);
  if (others.length === 0) {
    const peer = await detectFormerPeer(node, signal);
    if (peer !== null) throw existingClusterError(config, peer);
    return;
  }
  /** The peers that did not report in the latest round. Stays empty after the first complete round. */
  let unreported: NodeId[] = others.map(({ id }) => id);
  const ready = new Set<NodeId>();
  let lastMessage = '';
  const closePort = await openWaitingPort(node, () => unreported);
  try {
    while (!signal.aborted) {
      const round = await Promise.all(
        others.map(async (peer) => ({ ...peer, history: await askPeerHistory(peer, node) })),
      );
      if (unreported.length > 0) {
        const used = round.find(({ history }) => history.type === 'some');
        if (used !== undefined) throw existingClusterError(config, used.id);
        unreported = round.filter(({ history }) => history.type === 'unknown').map(({ id }) => id);
      }
      if (unreported.length === 0) {
        for (const { id, history } of round) if (isReady(history)) ready.add(id);
        if (ready.size === others.length) return;
      }
      const missing = round
        .filter(({ id }) => (unreported.length > 0 ? unreported.includes(id) : !ready.has(id)))
        .map(({ id, client, history }) => `n${id} at ${client} (${reasonOf(history)})`);
      const message = `${config.dataDir} is empty. A new cluster forms when every peer reports that it is also empty. Waiting for: ${missing.join(', ')}`;
      if (message !== lastMessage) onWaiting(message);
      lastMessage = message;
      await sleep(POLL_INTERVAL_MS);
    }
  } finally {
    await closePort();
  }
}

/** After a complete round, a peer with history has gained it since this start began: it is running the new cluster. */
function isReady(history: PeerHistory): boolean {
  return history.type === 'some' || (history.type === 'none' && history.isReady);
}

function reasonOf(history: PeerHistory): string {
  return history.type === 'unknown' ? history.reason : 'it has not reached all of its peers yet';
}

/** Only `quorumlab recover` creates a cluster with such an ID, so that cluster exists already. [W15] */
function recoveredClusterError({ dataDir, clusterId }: NodeConfig): UsageError {
  return new UsageError(
    `${dataDir} is empty, but ${clusterId} is the ID of an existing, recovered cluster. Check --data-dir. If this node is a member that lost its data, add --was-member and list all members in --peers. If this node is new to the cluster, add --join. If no other member has the data, run "quorumlab recover" again`,
  );
}

function existingClusterError({ dataDir }: NodeConfig, peer: NodeId): UsageError {
  return new UsageError(
    `${dataDir} is empty, but n${peer} belongs to an existing cluster. If this node is a member that lost its data, add --was-member and list all members with --peers or --local, so that it catches up before it votes. If this node is new to the cluster, add --join. To form a new cluster, give every node an empty data directory and the same --local or --peers`,
  );
}
