// Empty process and status for nodes of other programs, whose tapes tell only a part of what a ClusterView needs.
import { NO_FAULTS } from '../../../engine/protocol/control/faults.ts';
import { NODE_STATUS_VERSION, type NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

export function foreignProcess(nodeId: NodeId, at: number): ProcessView {
  const nowhere = { clientAddress: '', peerAddress: '', dataDir: '' };
  return { nodeId, state: 'running', pid: 0, ...nowhere, restarts: 0, exit: null, at };
}

/** `voters`: those of the header; see external-voters.ts. */
export function foreignStatus(nodeId: NodeId, { pid }: ProcessView, voters: readonly NodeId[]): NodeStatus {
  return {
    ...{ version: NODE_STATUS_VERSION, nodeId, clusterId: '', sequence: 0, at: 0 },
    raft: {
      ...{ role: 'follower', currentTerm: 0, votedFor: 0, hardStateSynced: true, leaderId: 0 },
      ...{ firstIndex: 1, lastIndex: 0, lastLogTerm: 0, commitIndex: 0, lastApplied: 0 },
      ...{
        lastIncludedIndex: 0,
        logBytes: 0,
        electionElapsedMs: 0,
        electionTimeoutMs: 0,
        votes: [],
        logTerms: [],
      },
      ...{ configuration: { voters, votersOutgoing: [], learners: [] }, configurationIndex: 0 },
      ...{ leadTransferee: 0, refetching: null, progress: [] },
    },
    members: [],
    disk: {
      ...{ segments: 0, bytes: 0, syncedIndex: 0, syncsTotal: 0, entriesSyncedTotal: 0 },
      ...{ syncP50Ms: 0, syncP99Ms: 0, syncInFlightMs: 0, snapshots: [], snapshotWrittenBytes: null },
    },
    links: [],
    clients: {
      ...{ connections: 0, readsTotal: 0, writesTotal: 0, errorsTotal: 0, redirectsTotal: 0 },
      ...{ writeP50Ms: 0, writeP99Ms: 0, readP50Ms: 0, readP99Ms: 0 },
    },
    keyspace: { keys: 0, bytes: 0, revision: 0 },
    process: { pid, uptimeMs: 0, residentBytes: 0, clientAddress: '', peerAddress: '', dataDir: '' },
    faults: NO_FAULTS,
    alarms: [],
  };
}
