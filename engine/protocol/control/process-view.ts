// What a parent process knows about a node's process. Plain data.

import type { NodeId } from '../../raft/types.ts';
import type { DiskPlace } from './disk-page.ts';
import type { ElectionTiming } from './election-timing.ts';
import type { DiskFault, LinkFault } from './faults.ts';
import type { KillPointReport } from './kill-point.ts';

/**
 * The state of a node's process. `crashed`: it exited unexpectedly. `unreachable`: a remote node does not respond and
 * may or may not be running.
 */
export type ProcessState = 'starting' | 'running' | 'paused' | 'crashed' | 'stopped' | 'unreachable';

/**
 * The causes of damage to a node's files:
 * - `corruption`: a log record was corrupted on request.
 * - `bitFlip`: a disk fault flipped a bit of a write.
 * - `unsynced`: an fsync succeeded without writing, so a power cut would lose acknowledged data.
 * - `wipe`: the data directory was emptied on request.
 * - `unknown`: the node reports missing entries, and no cause was observed since the app started.
 * - `diverged`: the node reports that its log contradicts the leader's.
 */
type DamageCause = 'corruption' | 'bitFlip' | 'unsynced' | 'wipe' | 'unknown' | 'diverged';

export interface NodeDamage {
  cause: DamageCause;
  /** Whether the node has found the damage, and so does not vote. Until then, a running node works normally. */
  isDetected: boolean;
  /** A power cut has discarded the unsynced data. */
  isLost?: true;
  /** The node's report of the power cut is missing, so `isLost` is an assumption. */
  isAssumed?: true;
  /** The corrupted entry, if it is known. */
  index?: number | undefined;
  /** The byte with the flipped bit, or the first byte that was not synced, if it is known. */
  place?: DiskPlace;
}

export interface ProcessView {
  nodeId: NodeId;
  /** The node's name in its own cluster. The default has the form `n1`. */
  name?: string;
  state: ProcessState;
  /** The process ID, or 0 if no process is running. */
  pid: number;
  clientAddress: string;
  peerAddress: string;
  dataDir: string;
  /** The action because of which the process is paused or has exited. */
  actionId?: number;
  /** Set for a remote node, whose peer links may be down even if it responds here. */
  isElsewhere?: true;
  /** Set for a node in memory. Its pid is 0, and no other program can reach its addresses. */
  isSimulated?: true;
  /** The slowdown factor with which the node was started. The default is 1. */
  pace?: number;
  /** The election settings with which the node was started, unless they are the default. */
  timing?: ElectionTiming;
  /** The grace period of a slowed node. If absent, as in lessons and older recordings, the pace multiplies the default. */
  gracePeriodMs?: number;
  /** Present until the node has repaired its files, also while it is down. Only set for nodes that the app manages. */
  damage?: NodeDamage;
  /** The link faults that outlast the process, at the time of this report. A running node reports later changes itself. */
  links?: readonly LinkFault[];
  /** The same for a full or slow disk. */
  diskFaults?: readonly DiskFault[];
  /** Set while a running node of the app has stopped reporting: the Unix time in milliseconds of its last report. */
  silentSince?: number;
  /** The command that could not delete all of the node's data. The node cannot start until that command succeeds. */
  failedCommand?: string;
  /** The number of restarts in this session. */
  restarts: number;
  /** How the last process exited, such as "killed by SIGKILL"; null if none has exited. */
  exit: ProcessExit | null;
  /** The Unix time in milliseconds of the last change of `state`. */
  at: number;
}

interface ProcessExit {
  code: number | null;
  signal: string | null;
  reason: string;
  at: number;
  /** Set if a leader killed itself at an armed kill point. */
  killPoint?: KillPointReport;
  /** Set if the process has reported what its power cut discarded. */
  powerCut?: PowerCutLoss;
}

export interface PowerCutLoss {
  /** The node's last log index at the power cut, including entries that were only in memory. */
  lastIndex: number;
  /** The number of written bytes that were discarded. */
  bytes: number;
  /** Whether every entry had been synced and nothing on disk was discarded. */
  isLossless: boolean;
}

/** The exit reason of a node whose data directory was wiped. Its last reported status no longer applies. */
export const WIPED = 'its data directory was wiped';

/** The purpose with which all nodes are killed when the speed of the cluster changes. */
export const TIMING_RESTART = 'to restart with different timing';

/** Returns whether the process last exited for a change of speed, which is not a fault. */
export function exitedForTiming({ exit }: Pick<ProcessView, 'exit'>): boolean {
  return exit?.reason === `killed ${TIMING_RESTART}`;
}

/** The purpose with which all nodes are killed for a reset. */
export const RESET_RESTART = 'to delete all data';

/** Returns whether the node is down only until the app starts it: at launch, for a change of timing, or for a reset. */
export function awaitsStart({ state, exit }: ProcessView): boolean {
  if (exit === null) return state === 'stopped';
  return state === 'crashed' && (exitedForTiming({ exit }) || exit.reason === `killed ${RESET_RESTART}`);
}

/** What happens to the data directory of a removed node. */
export type FolderFate = 'setAside' | 'delete';
