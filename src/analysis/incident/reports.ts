// The inputs of the incident reducer, and the requests that it returns to the backend.

import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Action } from '../model/action.ts';
import type { ClusterItem, ClusterView } from '../model/cluster-view.ts';
import type { DataLoss } from '../model/fault-result.ts';
import type { CommitMark } from './commit-mark.ts';
import type { AcknowledgedWrite, LossCount, ReadBack } from './write-ledger.ts';

export interface WriteAttempt {
  /** `failed`: the cluster could not commit the write. `dropped`: it ended otherwise, for example because it was invalid. */
  stage: 'sent' | 'acknowledged' | 'unknown' | 'failed' | 'dropped';
  /** The time since the write was sent. */
  latencyMs?: number;
  /** Set if the write was acknowledged. */
  receipt?: { nodeId: NodeId | null; term: number | null };
}

export interface ProbeReply {
  nodeId: NodeId | null;
  startedAt: number;
  /** When the cluster was seen to work. A probe that waits for a status reports the time of that status. */
  at: number;
}

export type TimerName = 'writes' | 'readBack' | 'probe';

export type Report =
  /** The current view, and the items that were added to it since the previous one. */
  | { type: 'view'; view: ClusterView; items: readonly ClusterItem[] }
  /** One of the app's clients has sent a write, or that write has ended. */
  | ({ type: 'attempt' } & WriteAttempt)
  | ({ type: 'probed' } & ProbeReply)
  /** Failovers are timed only from these two reports, which cannot wait for the next view. */
  | { type: 'event'; event: NodeEvent }
  | { type: 'process'; process: ProcessView }
  | { type: 'acknowledged'; write: AcknowledgedWrite }
  /** An action has begun or ended. */
  | { type: 'action'; action: Action }
  /** Repair has discarded the entries after `lastIndex`. Its snapshot hides that from a read-back. */
  | { type: 'truncated'; lastIndex: number }
  /** A writer is about to remove its keys, so the read-back cannot wait. */
  | { type: 'verify' }
  /** `counts` has an element for each part of the read-back, or is null if a read failed. */
  | { type: 'readBack'; incidentId: number; counts: readonly LossCount[] | null }
  | { type: 'timer'; name: TimerName }
  /** The state that the previous launch stored. */
  | { type: 'restored'; committed: CommitMark['entry']; dataLoss?: DataLoss | undefined }
  /** `dismiss` removes a loss and a complete result, `interrupt` any result before a restart of all nodes, and `reset` all knowledge of the cluster. */
  | { type: 'dismiss' | 'interrupt' | 'reset' };

export type Request =
  | { type: 'record'; item: ClusterItem }
  /** Asks for a `view` report. Reports about writes are too frequent to come with one. */
  | { type: 'view' }
  | { type: 'readBack'; incidentId: number; readBack: ReadBack }
  /** Asks for a linearizable read, and for a `probed` report if it succeeds. `lostTerm` is the term of the lost leader. */
  | { type: 'probe'; deadlineMs: number; lostTerm: number }
  /** Replaces the timer with this name. */
  | { type: 'timer'; name: TimerName; delayMs: number };
