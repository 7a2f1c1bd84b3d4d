// Derives the configuration of a simulated node from the plan.
import { type NodeConfig, parseNodeConfig } from '../../../engine/protocol/control/node-config.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { SimulationPlan } from './plan.ts';

export const FOLDER = '/data';

export function clientAddressOf(id: NodeId): string {
  return `n${id}:7000`;
}

/** A tick of the plan is 10 ms. */
const HEARTBEAT_MS = 50;

export function configOf(plan: SimulationPlan, nodeId: NodeId, peerIds: readonly NodeId[]): NodeConfig {
  const [minTicks, maxTicks] = plan.raft.electionTimeoutTicks;
  const member = (id: NodeId) => ({ id, client: clientAddressOf(id), peer: `n${id}:7100` });
  const config = parseNodeConfig({
    ...{ clusterId: 'simulation', nodeId, dataDir: FOLDER, client: { port: 0 }, peer: { port: 0 } },
    peers: [...new Set([...peerIds, nodeId])].map(member),
    electionTimeoutMs: [Math.max(2 * HEARTBEAT_MS, minTicks * 10), maxTicks * 10],
    heartbeatIntervalMs: HEARTBEAT_MS,
    leaderPatienceMs: plan.raft.leaderPatienceTicks * 10,
    idleHeartbeatIntervalMs: 200,
    leaseReads: plan.hasLeases,
    requestTimeoutMs: plan.limits.requestTimeoutMs,
  });
  return {
    ...config,
    snapshotLogBytes: plan.snapshots.logBytes,
    snapshotLogBytesMax: plan.snapshots.logBytesMax,
    snapshotTrailingBytes: plan.snapshots.trailingBytes,
    limits: { ...config.limits, ...plan.limits.clients, ...plan.limits.sizes?.requests },
  };
}
