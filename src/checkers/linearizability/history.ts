// A history: the operations of several processes, with the times of call and reply, and the faults in between.
// The file format is documented in docs/reference/history-format.md and read by parse-history.ts.
import { isJsonList, type JsonValue } from './json-values.ts';

export const HISTORY_FUNCTIONS = ['read', 'write', 'cas', 'append'] as const;
export type HistoryFunction = (typeof HISTORY_FUNCTIONS)[number];

/** The call (`invoke`) or the reply of an operation: one line of a history file. */
export interface OperationEntry {
  readonly process: number | string;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  /** Required on `invoke`. On a reply it may be absent, or the same as on the call. */
  readonly f?: HistoryFunction;
  /** Any JSON. Absent or null if the history has a single register instead of keys. */
  readonly key?: JsonValue;
  /** On `invoke`: what to write, `[expected, new]`, or the element. On the `ok` of a read: what it returned. */
  readonly value?: JsonValue;
  /** Any unit, the same in the whole file. */
  readonly time?: number;
}

/** A fault. It is drawn over the operations, and does not influence the verdict. */
export interface FaultEntry {
  readonly type: 'fault';
  readonly name: string;
  readonly target?: string;
  readonly time?: number;
  /** When it was over; absent for a fault without duration. */
  readonly until?: number;
}

export type HistoryEntry = OperationEntry | FaultEntry;

/** Positions number all calls and replies of a history from 0 in the order in which they happened. */
export interface Operation {
  /** Index in History.operations. */
  readonly index: number;
  readonly process: string;
  readonly f: HistoryFunction;
  /** Canonical JSON of the key; 'null' is the register without a key. */
  readonly key: string;
  /** The argument; for a read what it returned, null when that is unknown. */
  readonly value: JsonValue;
  /** `fail`: it did not happen. `unknown`: it may happen at any time after its call, or never. */
  readonly outcome: 'ok' | 'fail' | 'unknown';
  readonly callPosition: number;
  /** Infinity when the outcome is unknown. */
  readonly returnPosition: number;
  readonly callTime: number | null;
  /** Time of the reply or the `info`; null without one, and in a history without times. */
  readonly returnTime: number | null;
  readonly callLine: number;
  readonly returnLine: number | null;
}

export interface History {
  /** In the order of their calls. */
  readonly operations: readonly Operation[];
  /** Calls and replies are in the order of their times. Otherwise they are in the order of the lines. */
  readonly isTimed: boolean;
  /**
   * For each position, the first position with the same time. Present only if the order of different processes' lines with
   * equal times is unknown. A recording has the order in which its lines were observed.
   */
  readonly instants?: Int32Array;
}

/** Line numbers start at 1. */
export interface HistoryError {
  readonly line: number;
  readonly message: string;
}

/** The value that a read returned or a cas expected; undefined for other operations. */
export function seenValue(operation: Operation): JsonValue | undefined {
  if (operation.f === 'read') return operation.value;
  return operation.f === 'cas' && isJsonList(operation.value) ? (operation.value[0] ?? null) : undefined;
}

/** The value that a write or a cas writes; undefined for other operations. */
export function madeValue(operation: Operation): JsonValue | undefined {
  if (operation.f === 'write') return operation.value;
  return operation.f === 'cas' && isJsonList(operation.value) ? (operation.value[1] ?? null) : undefined;
}

export function describeKey(key: string): string {
  return key === 'null' ? 'the register' : `key ${key}`;
}

/** Such as `process 3 read → 1 (line 17)`. */
export function describeOperation(operation: Operation): string {
  return `process ${operation.process} ${describeCall(operation)} (line ${operation.returnLine ?? operation.callLine})`;
}

export function describeCall(operation: Operation): string {
  const value = JSON.stringify(operation.value);
  if (operation.f === 'read') return operation.outcome === 'ok' ? `read → ${value}` : 'read';
  if (operation.f === 'cas' && Array.isArray(operation.value)) {
    const [expected, next] = operation.value as readonly JsonValue[];
    return `cas ${JSON.stringify(expected)} → ${JSON.stringify(next)}`;
  }
  return `${operation.f} ${value}`;
}
