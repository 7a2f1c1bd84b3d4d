// The values that cross the interface of a cluster of Maelstrom nodes.
import type { JsonValue } from '../../../checkers/linearizability/json-values.ts';
import type { FieldOverride } from '../inference/field-overrides.ts';
import type { Observation } from '../inference/observation.ts';

export interface ClusterOptions {
  /** The program and its arguments. Each node is one process. */
  command: readonly string[];
  nodes: number;
  /** The number in the name of node ID 1, both for the program and in the recording. The default is 1; Maelstrom uses 0. */
  firstNode?: number;
  /** An existing, empty directory for the recording and the nodes' logs. */
  directory: string;
  overrides?: readonly FieldOverride[];
  /** Determines the load's operations and which messages a lossy link drops. */
  seed?: number;
  limits?: Partial<Limits>;
}

export interface Limits {
  initTimeoutMs: number;
  /** How long a node may receive requests without writing anything before it is reported. */
  silenceMs: number;
  recordingBytes: number;
}

/** A problem with the user's program. Each kind is reported once, except `stopped` after the start. */
export interface Notice {
  /** `stopped`: a node exited by itself, or was killed because its output exceeded a limit. */
  kind:
    | 'stopped'
    | 'silent'
    | 'invalidOutput'
    | 'invalidReply'
    | 'unpairedReply'
    | 'unpairedClientReply'
    | 'missingN0'
    | 'unknownDestination'
    | 'service'
    | 'overflow'
    | 'logLimit'
    | 'recordingEnded';
  /** Complete sentences with the cause and the way out, free of control characters. */
  message: string;
}

export type ClientRequest =
  | { f: 'read'; key: JsonValue }
  | { f: 'write'; key: JsonValue; value: JsonValue }
  | { f: 'cas'; key: JsonValue; from: JsonValue; to: JsonValue };

export type ClientResult =
  /** `value` is null for a write, a cas and a read of a missing key. */
  | { type: 'ok'; value: JsonValue }
  /** `fail`: the operation had no effect. `info`: the outcome is unknown. `code` is Maelstrom's error code. */
  | { type: 'fail' | 'info'; code: number | null; text: string };

export interface OperationCounts {
  ok: number;
  fail: number;
  info: number;
  /** The successful writes and cas operations, which `ok` includes. */
  writes: number;
  /** The text of the latest `fail` or `info`. */
  lastError: string | null;
}

/** The faults of one direction of a link. */
export interface LinkFaults {
  isCut?: boolean;
  delayMs?: number;
  /** From 0 to 1. */
  lossRate?: number;
}

export type NodeState = 'starting' | 'up' | 'paused' | 'dead';

export type NameOf = (nodeId: number) => string;

export type Report = (kind: Notice['kind'], message: string) => void;

/** An observation whose time the recorder adds. */
export type Untimed<Event = Observation> = Event extends unknown ? Omit<Event, 't'> : never;

/** A line on its way to a node. Exactly one of the two methods is called. */
export interface Delivery {
  readonly text: string;
  /** Called just before the node receives the line. Returns false if the line must be discarded instead. */
  arrive(): boolean;
  lose(): void;
}

export const FAULT_KINDS = ['partition', 'hold', 'pause', 'kill'] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

export interface Link extends LinkFaults {
  from: number;
  to: number;
}
