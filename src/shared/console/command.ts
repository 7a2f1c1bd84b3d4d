// Parsed console commands, and the type of the table that describes them.

import type { ElectionTiming } from '../../../engine/protocol/control/election-timing.ts';
import type { DiskFault, LinkEffect } from '../../../engine/protocol/control/faults.ts';
import type { KillPoint } from '../../../engine/protocol/control/kill-point.ts';
import type { FolderFate } from '../../../engine/protocol/control/process-view.ts';
import type { NextMessage, StepCommand } from '../../../engine/protocol/control/stepping.ts';
import type {
  TransactionOperation,
  TransactionRequest,
} from '../../../engine/protocol/json-lines/client-operation.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { LogsCommand } from './commands/logs.ts';
import type { NodeTarget } from './node-target.ts';

type Flag = boolean | undefined;

/** A command of step mode or the sandbox. */
export type SteppingCommand =
  | Exclude<StepCommand, { type: 'timeout' | 'hold' }>
  | { type: 'hold'; next: { from: NodeTarget; to: NodeTarget; type: NextMessage['type'] } | null }
  | { type: 'timeout'; target: NodeTarget }
  | { type: 'messages' }
  | { type: 'ruleList' }
  | LogsCommand
  | { type: 'sandboxOpen'; nodes: number }
  | { type: 'sandboxClose' }
  /** `target` null: the leader. */
  | { type: 'retry'; target: NodeTarget | null }
  | { type: 'undo'; moves?: number | undefined }
  | { type: 'redo'; moves?: number | undefined }
  /** `move`: the number of moves in effect afterwards. */
  | { type: 'jump'; move: number }
  | { type: 'play'; moves: number };

export type ConsoleCommand =
  | SteppingCommand
  /** Several operations are one transaction, or with `isSeparate` one request each. */
  | { type: 'operations'; operations: readonly TransactionOperation[]; isSeparate?: true }
  /** Runs on a node's Redis API. `argv` starts with the name in lower case. */
  | { type: 'redis'; argv: readonly [string, ...string[]]; target?: NodeTarget }
  | { type: 'txn'; request: TransactionRequest }
  /** Watches all keys when both `prefix` and `key` are null. `fromRevision` null: from now on. */
  | { type: 'watch'; prefix: string | null; key: string | null; fromRevision: number | null }
  /** `watchId` null: all of them. */
  | { type: 'unwatch'; watchId: number | null }
  | { type: 'scan'; prefix: string; limit: number; match?: string; start?: string; end?: string }
  | { type: 'status' }
  | { type: 'ping' }
  | { type: 'help'; topic: string | null }
  | { type: 'memberList' }
  /** `nodeId` null: the lowest that was never used. */
  | { type: 'memberAdd'; nodeId: NodeId | null }
  | { type: 'memberPromote'; nodeId: NodeId }
  | { type: 'memberRemove'; target: NodeTarget; folder: FolderFate }
  /** Replaces the voter `target` with the learner `by`. */
  | { type: 'memberReplace'; target: NodeTarget; by: NodeId }
  /** In `kill`, `fault` and `faultClear`, a null `target` means every node on which the command works. */
  | { type: 'kill'; target: NodeTarget | null }
  /** Arms a kill of the leader. Without `key` and `prefix`, any key but the app's own counts. */
  | {
      type: 'killAt';
      point: KillPoint;
      key: string | null;
      prefix?: string | undefined;
      nth?: number | undefined;
    }
  | { type: 'pause' | 'resume' | 'stop' | 'campaign' | 'wipe'; target: NodeTarget }
  /** `compact` also discards the entries that a node normally keeps for its followers. */
  | { type: 'snapshot'; target: NodeTarget; compact?: Flag }
  /** `ifDown` leaves a running node alone. */
  | { type: 'restart'; target: NodeTarget; ifDown?: Flag }
  /** `target` null: all nodes. `seed` null: any. `discard` loses all unsynced data instead of tearing it. */
  | { type: 'powerCut'; target: NodeTarget | null; seed: number | null; discard?: Flag }
  /** `index` null: any entry. */
  | { type: 'corrupt'; target: NodeTarget; index: number | null }
  | { type: 'stepDown'; target: NodeTarget; successor: NodeId | null }
  /** Nodes of different groups cannot talk. One group alone is cut off from all the others. */
  /** `isStored` marks a line of a lesson, whose link faults end with the process that applies them. */
  | { type: 'partition'; isStored?: true; groups: readonly (readonly NodeTarget[])[]; replace?: Flag }
  | {
      type: 'link';
      isStored?: true;
      from: NodeTarget;
      to: NodeTarget;
      direction: 'outbound' | 'both';
      effect: LinkEffect;
    }
  | { type: 'fault'; target: NodeTarget | null; fault: DiskFault }
  /** Without `faultId`, all faults of the node. */
  | { type: 'faultClear'; target: NodeTarget | null; faultId?: string | undefined; diskOnly?: Flag }
  | { type: 'heal'; repair?: Flag }
  /** Removes every link fault, every cut, or the faults of the link between two nodes. */
  | { type: 'healLinks'; links: 'all' | 'cuts' | readonly [NodeTarget, NodeTarget] }
  | { type: 'killLeaderRepeat'; rounds: number }
  | { type: 'killLeader' | 'killLeaderStop' }
  | { type: 'dismiss' }
  | { type: 'repair' }
  | { type: 'load'; ratePerSecond: number; clients: number; valueBytes: number; writeRatio: number }
  | { type: 'loadStop' | 'loadDemo' }
  /** Carries out a command on keys by a client that uses only this node. */
  | { type: 'at'; target: NodeTarget; command: ConsoleCommand }
  /** So many times slower than usual; 1: as usual. */
  | { type: 'pace'; factor: number }
  /** Omitted settings keep their values. */
  | { type: 'timing'; settings: Partial<ElectionTiming>; pace?: number | undefined }
  | { type: 'timingShow' }
  /** `keep` saves a copy of the old data directories. */
  | { type: 'reset'; keep?: Flag };
