// What a recorder saw of a third-party Raft program. A recorder needs no knowledge of Raft to produce these values.
import type { TapeLine } from '../../../analysis/model/recording-line.ts';

/** Identifies one call. It is unique within a test and becomes the message ID in the recording. */
export type CallId = number | string;

/**
 * One event, in the order of occurrence. `t` is in milliseconds since the start and never decreases.
 * The recorder omits whatever a node sends, answers or saves after its `stop`.
 */
export type Observation =
  | LifecycleObservation
  | SendObservation
  /** The request reached its receiver. */
  | { kind: 'arrive'; t: number; id: CallId }
  /** The receiver produced a reply, which may still be lost. */
  | { kind: 'answer'; t: number; id: CallId; reply: unknown }
  /** The reply of the preceding `answer` reached the caller. This ends the call. */
  | { kind: 'deliver'; t: number; id: CallId }
  /** The request or its reply was lost. This ends the call, except that a running handler may still `answer`. */
  | { kind: 'lose'; t: number; id: CallId }
  /** The node persisted these values, in the order in which it encoded them. */
  | { kind: 'save'; t: number; node: string; values: readonly unknown[]; snapshotBytes?: number | undefined }
  /** The tester received a command or a snapshot from the node's apply channel. */
  | {
      kind: 'apply';
      t: number;
      node: string;
      index: number;
      command: unknown;
      isSnapshot: boolean;
      bytes?: number | undefined;
    }
  /** The node's Start returned these results for the command. */
  | {
      kind: 'submit';
      t: number;
      node: string;
      command: unknown;
      index: number;
      term: number;
      isLeader: boolean;
    }
  /** The tester began or ended a wait. */
  | { kind: 'wait'; t: number; wait: { id: number } & (WaitGoal | { isMet: boolean }) }
  /** A finished recording line, such as a fault, a client operation or the outcome. */
  | { kind: 'line'; t: number; line: Omit<TapeLine, 't'> & Readonly<Record<string, unknown>> };

/** What a tester waits for: one leader, or that a number of servers apply a command or an index. */
export interface WaitGoal {
  for: 'leader' | 'agreement' | 'commit';
  command?: unknown;
  index?: number;
  servers?: number;
}

interface LifecycleObservation {
  /** `wipe` erases the node's disk and comes between `stop` and `start`. */
  kind: 'start' | 'stop' | 'pause' | 'resume' | 'wipe';
  t: number;
  node: string;
  reason?: string;
}

export interface SendObservation {
  kind: 'send';
  t: number;
  id: CallId;
  from: string;
  to: string;
  /** The program's name for the call, such as `Raft.AppendEntries` or `append_entries`. */
  method: string;
  /** The request as JSON under the program's field names. A list of structures is an array or a `CompactList`. */
  args: unknown;
  /** The network duplicated an earlier request, so this one shows nothing new about its sender. */
  isCopy?: boolean;
}

/**
 * A list of structures (or of pointers to structures) of any length, in bounded space. It can replace an array at any
 * depth of a request or a saved value. An empty or nil list is `{"$list":0}`.
 */
export interface CompactList {
  /** The number of elements. */
  $list: number;
  /**
   * For each integer field whose name contains "term" in any case: `[position, value]` for the first element, at
   * position 0, and for each element whose value differs from that of its predecessor.
   */
  runs?: Readonly<Record<string, readonly (readonly [position: number, value: number])[]>>;
  /** The last elements as JSON objects, at least one. Long strings in them may be truncated. */
  tail?: readonly unknown[];
}
