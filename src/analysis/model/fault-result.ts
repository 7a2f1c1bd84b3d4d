// The result of the faults that the user has injected: what was injected, what was observed afterwards, and the measured
// verdict. It holds typed values only. All times are Unix times in milliseconds.

import type { DamageOutlook } from '../../../engine/protocol/control/corruption-request.ts';
import type { DiskPlace } from '../../../engine/protocol/control/disk-page.ts';
import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import type { ElectionTiming } from '../../../engine/protocol/control/election-timing.ts';
import type { Alarm } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ActionDetails } from './action.ts';
import type { ExitCause } from './exit-cause.ts';

/**
 * One incident. It begins with a fault or an unexplained failover, and further faults join it until it has ended. Step
 * mode and sandboxes have no incidents.
 */
export interface FaultResult {
  /** Increases by one with each incident. */
  id: number;
  startedAt: number;
  /** When every fault had ended and every affected node had caught up; null until then. */
  endedAt: number | null;
  /** `electing`: no leader has a majority. `active`: a fault or its effect lasts. `recovering`: nodes are catching up. */
  phase: 'electing' | 'active' | 'recovering' | 'ended';
  /** Oldest first, and never empty. */
  faults: readonly InjectedFault[];
  /** Oldest first. At most OBSERVATIONS_MAX are kept, including the latest elections. */
  observations: readonly FaultObservation[];
  /** The number of won elections that `observations` no longer includes. Absent if there are none. */
  droppedElections?: number | undefined;
  verdict: FaultVerdict;
  /** Absent until the incident has ended and a read-back has followed its last fault, and in older recordings. */
  verification?: Verification | undefined;
  /** Absent if the incident cannot be compared with others: in a lesson, and for a `failover`. */
  setup?: IncidentSetup | undefined;
}

/** Counts the writes of the app's clients since the cluster's launch or reset, not only those of the incident. */
export interface Verification {
  /** The writes that were acknowledged before the last fault ended. */
  exposed: number;
  /** Those of them that were read back afterwards, and found to be present or lost. */
  readBack: number;
}

export interface WonElection {
  term: number;
  winner: NodeId;
  at: number;
}

export function electionsOf({ observations }: Pick<FaultResult, 'observations'>): WonElection[] {
  return observations.flatMap((each) =>
    each.kind === 'leaderElected' ? { term: each.term, winner: each.nodeId, at: each.at } : [],
  );
}

/** The cluster at the first fault of an incident. */
export interface IncidentSetup {
  nodes: number;
  /** The leader's term or, without a leader, the highest term. */
  term: number;
  pace: number;
  /** Null for etcd nodes. */
  timing: ElectionTiming | null;
}

export const OBSERVATIONS_MAX = 60;

/** The event that makes a fault take effect. `call` is the file-system call that a custom fault selects. */
export type FaultTrigger = 'write' | 'snapshot' | 'restart' | 'powerCut' | 'message' | 'call';

/** Returns the newest fault that can still be triggered. A flipped bit outlasts the fault that wrote it. */
export function pendingFault(result: FaultResult | undefined): InjectedFault | undefined {
  return result?.faults.findLast(
    ({ awaits, endedAt, outlook }) =>
      awaits && (awaits === 'restart' ? outlook !== 'covered' : endedAt === null),
  );
}

/** The progress of an action on one of its nodes. A partition is one fault, at the first node of its smallest group. */
export type InjectedFault = ActionDetails & {
  nodeId: NodeId;
  /** Absent for a `failover`, and in older recordings. */
  actionId?: number | undefined;
  at: number;
  /** Set until the fault has been triggered, and kept if it ends before that. Absent in older recordings. */
  awaits?: FaultTrigger;
  /** Set for a power cut that its node has not executed yet. */
  isPending?: true;
  /** Whether the node was the leader when the fault was injected. */
  wasLeader: boolean;
  /** The byte with the flipped bit, or the start of the write that failed or was not synced, if it is known. */
  place?: DiskPlace;
  /** Set if recovery does not treat the flipped bit as corruption. */
  outlook?: DamageOutlook;
  /** Set if a partition has healed in part: the links that remain cut because of it. */
  remainingCuts?: readonly (readonly [NodeId, NodeId])[];
  /** For a disk fault or a power cut: the last entry that the node had reported before it. */
  lastIndex?: number;
  /** When the fault was removed or used up, or the node ran again, or the entry was repaired; null until then. */
  endedAt: number | null;
};

export type FaultObservation = { at: number; nodeId: NodeId } & (
  | { kind: 'exited'; cause: ExitCause; code: number | null }
  /** A file-system call failed, such as `sync` with `EIO`. */
  | { kind: 'diskError'; operation: string; code: string }
  | { kind: 'alarmRaised' | 'alarmCleared'; alarm: Alarm }
  /** The leader `nodeId` began to transfer its leadership. */
  | { kind: 'leadershipTransfer'; to: NodeId }
  /** `left`: the node was removed from the cluster. */
  | { kind: 'steppedDown' | 'snapshotFailed' | 'lagging' | 'left' }
  | { kind: 'leaderElected'; term: number }
  /** The node removed entries that conflicted with the leader's log. */
  | { kind: 'truncated'; entries: number }
  | { kind: 'restarted' | 'resumed' }
  /**
   * What a power cut discarded. `entries` is null until the node restarts, because the count is the difference between
   * its last index at the power cut and the last index that it recovers. It stays null if either is unknown.
   */
  | { kind: 'discarded'; entries: number | null; bytes: number | null }
  /** The node found damage in its log when it started. `index` is the first damaged entry, if that is known. */
  | { kind: 'damageDetected'; index: number | null }
  /** The node has the entries `from` to `to` again. `leader` is null if no leader was known at that time. */
  | { kind: 'repaired'; from: number; to: number; leader: NodeId | null; bySnapshot: boolean }
  | { kind: 'caughtUp'; index: number; bySnapshot?: true }
);

/** Returns what the newest fault discarded, if it is a completed power cut. */
export function lastDiscard({ faults, observations }: FaultResult): Discard | undefined {
  const fault = faults.at(-1);
  if (fault?.kind !== 'powerCut') return undefined;
  const discards = observations.filter((each) => each.kind === 'discarded');
  return discards.findLast(({ nodeId, at }) => nodeId === fault.nodeId && at >= fault.at);
}

type Discard = Extract<FaultObservation, { kind: 'discarded' }>;

/** Writes have stalled if none is acknowledged for this long. Shorter waits are normal on a busy machine. */
export const STALL_MS_MIN = 250;

/** Returns how long writes must wait without any acknowledgement to count as an outage, whatever the cause. */
export function outageMsMin(pace = 1): number {
  return 1000 + 2 * durationsOf({ pace }).roundTripMs;
}

/** A period in which the app's clients attempted writes and none was acknowledged. */
export interface Outage {
  from: number;
  /** Null while the outage lasts. */
  to: number | null;
}

/** Acknowledged writes or committed entries are gone. It stays in the view until the user dismisses it. */
export interface DataLoss {
  /** When the loss was detected. */
  at: number;
  /** The count for the app's own clients. Null if none of their writes was found missing. */
  writes: { lost: number; acknowledged: number } | null;
  /** A description of a lost committed entry, which any client may have written. */
  finding: string | null;
  /** Keys of the lost `writes`, the user's own first. It has more than LOST_KEYS_MAX only to show that there are others. */
  keys?: readonly string[] | undefined;
  /** The app has restored a backup, so `keys` can name keys that the user never typed, and is not recorded. */
  isAfterRestore?: true | undefined;
}

export const LOST_KEYS_MAX = 10;

export const APP_KEY_PREFIX = 'quorumlab:';

/** Whether the key belongs to one of the app's loads or tests. */
export function isAppKey(key: string): boolean {
  return key.startsWith(APP_KEY_PREFIX);
}

export function withLostKeys(known: readonly string[], found: readonly string[]): string[] {
  const keys = [...new Set([...known, ...found])];
  return keys.sort((a, b) => Number(isAppKey(a)) - Number(isAppKey(b))).slice(0, LOST_KEYS_MAX + 1);
}

export interface FaultVerdict {
  availability: WriteAvailability;
  loss: WriteLoss;
  /** A committed entry was lost during the incident, whichever client wrote it. */
  hasLostEntries?: true;
}

/**
 * Measured by the app's own clients. Without writes, a failover is measured with reads. `slowMs`
 * is the longest wait of a slow write outside the outages.
 */
export type WriteAvailability =
  /** An outage may have begun that has yet to be measured. */
  | { kind: 'pending' }
  /**
   * No client wrote during the incident, or while the cluster could not commit. `leaderlessMs` is the total duration of its
   * failovers and, with `hasLostQuorum`, of its other periods without a quorum. `wasTried`: a client has sent a write, but
   * none was acknowledged, for example because it was invalid.
   */
  | { kind: 'noWrites'; leaderlessMs?: number; hasLostQuorum?: true; wasTried?: true }
  /**
   * Writes were acknowledged throughout. `longestMs` is the longest time that a write waited. `isSlow`: the waits were as
   * long as outages, but they repeated and all succeeded.
   */
  | { kind: 'noGap'; longestMs: number; isSlow?: true }
  /** An outage began at `since`, after others of `earlierMs` in total. `isIdle`: no write was attempted in any. */
  | { kind: 'unavailable'; since: number; earlierMs?: number; isIdle?: true; slowMs?: number }
  /** Writes were unavailable `count` times, for `totalMs` in total. `isBound`: that includes a failover without writes. */
  | { kind: 'gap'; totalMs: number; count: number; isBound?: true; slowMs?: number };

export type WriteLoss =
  /** `checking`: the read-back is due or in progress. `noQuorum`: it waits for a leader that can serve reads. */
  | { kind: 'pending'; reason: 'checking' | 'noQuorum' }
  /**
   * `noWrites`: the app's clients have no acknowledged write to check. `readFailed`: the read-back is being retried.
   * `noEvidence`: the leader no longer knows the terms of the writes' entries, or etcd no longer has their keys.
   * `notRecorded`: this source reads no writes back, or its recording has no count.
   */
  | { kind: 'notChecked'; reason: 'noWrites' | 'readFailed' | 'noEvidence' | 'notRecorded' }
  /**
   * `lost` of `acknowledged` writes were missing when they were read back at `at`. The count covers the writes of the
   * app's own clients from shortly before the first fault until the check, which is repeated after each later phase.
   * A write is missing if the leader's log has no entry with its index and term. If damaged logs prevent an election,
   * `lost` counts the writes that no node's log holds, and may rise later. `recentMax` replaces the default limit of the
   * writes from before the first fault.
   */
  | { kind: 'checked'; acknowledged: number; lost: number; at: number; recentMax?: number };
