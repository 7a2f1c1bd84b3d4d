// What the platform provides to a Replica.
import type { Keyspace } from '../kv/keyspace.ts';
import type { ByteStream, Dial } from '../platform/byte-stream.ts';
import type { Clock } from '../platform/clock.ts';
import type { Logger } from '../platform/log.ts';
import type { ProcessFacts } from '../platform/process-facts.ts';
import type { NodeConfig } from '../protocol/control/node-config.ts';
import type { NodeEvent } from '../protocol/control/node-status.ts';
import type { LoadTimes } from '../protocol/control/recovery-report.ts';
import type { Raft } from '../raft/raft.ts';
import type { NodeId } from '../raft/types.ts';
import type { ClockNote } from '../server/requests/cluster-time.ts';
import type { SnapshotStore } from '../storage/snapshots/snapshot-store.ts';
import type { LogStore, Recovered } from '../storage/types.ts';
import type { TurnLimits } from './driver/host-loop.ts';
import type { MembersStorage } from './driver/members-record.ts';
import type { SnapshotSizes } from './driver/node-snapshots.ts';
import type { OriginStatus } from './driver/status-builder.ts';

export interface ReplicaParts {
  config: NodeConfig;
  clock: Clock;
  process: ProcessFacts;
  log: Logger;
  /** As restored from the newest snapshot. */
  keyspace: Keyspace;
  raft: Raft;
  store: LogStore;
  snapshots: SnapshotStore;
  recovered: Recovered;
  /** When recovery from the disk began, by `clock.now()`. */
  startedAt: number;
  /** Absent in the simulator, which then reports no times. */
  loadTimes?: LoadTimes;
  snapshotSizes?: SnapshotSizes;
  turnLimits?: TurnLimits;
  idleAfterMs?: number;
  clockNote?: ClockNote;
  /** See NodeVariant. */
  advancesTime?: boolean;
  /** See replica/runtime/cluster-origin.ts. */
  origin?: { readonly value: number; readonly status: OriginStatus };
  /** This member lost its folder and has caught up: the next start is an ordinary one. [E14] */
  forgetLoss(): void;
  membersStorage: MembersStorage;
  /** See WatchdogOptions. */
  saveFence?(leaderId: NodeId): void;
  dial: Dial;
  /** See ClientPortOptions. */
  serveHttp(stream: ByteStream): void;
  events(events: readonly NodeEvent[]): void;
  /** Called when the node stops being idle. */
  onActive?(): void;
  /** Loses what is not synced, and ends the process. */
  powerCut(seed: number | null): Promise<void>;
}
