// Checks whether the calls of clients on a tape, the lines with `process`, are linearizable.

import { TapeError } from '../../analysis/recording/parse-line.ts';
import type { NumberedLine, Tape } from '../../analysis/recording/reader.ts';
import { type CheckOptions, checkHistory, type Violation } from '../linearizability/check.ts';
import type { Operation } from '../linearizability/history.ts';
import { canonicalJson, isJsonList, type JsonValue } from '../linearizability/json-values.ts';
import { historyFromTape, type ParsedHistory } from '../linearizability/parse-history.ts';
import type { Finding } from './rules.ts';

export interface ClientsJudgement {
  /** `notSeen`: there are no operations, or some of them are missing. */
  result: 'ok' | 'violation' | 'undecided' | 'notSeen';
  finding: Omit<Finding, 'rule'> | null;
  operations: number;
  /** A sentence without a full stop. */
  reason: string;
}

/** What clients did on a tape. */
export interface ClientHistory {
  parsed: ParsedHistory;
  /** Lines of clients may be missing. */
  hasGaps: boolean;
}

export const HAS_GAPS = 'some client operations were dropped from the recording';

export function clientHistory({ header, lines }: Tape): ClientHistory {
  const own = lines.filter(({ line }) => line.process !== undefined);
  // Lines that a node dropped (those with `n`) are not about clients.
  const hasGaps = lines.some(({ line }) => line.dropped !== undefined && line.n === undefined);
  return { parsed: historyFromTape(header.continues ? [...formerWrites(own), ...own] : own), hasGaps };
}

/** Throws a TapeError when calls and replies do not fit together. */
export function judgeClients(tape: Tape, options: CheckOptions): ClientsJudgement {
  const notSeen = (reason: string): ClientsJudgement => {
    return { result: 'notSeen', finding: null, operations: 0, reason };
  };
  const { parsed, hasGaps } = clientHistory(tape);
  if (!parsed.ok) {
    if (hasGaps) return notSeen(HAS_GAPS);
    const [error] = parsed.errors;
    throw new TapeError(error?.line ?? 0, error?.message ?? '');
  }
  if (parsed.history.operations.length === 0) return notSeen('the recording has no client operations');
  const { result, reason, violation } = checkHistory(parsed.history, options);
  if (result === 'violation' && hasGaps) return notSeen(HAS_GAPS);
  const finding = violation === null ? null : { witnesses: witnessesOf(violation), message: reason };
  // Writes from before the tape have no line, and nobody saw them.
  const operations = parsed.history.operations.filter(({ callLine }) => callLine !== 0).length;
  return { result, finding, operations, reason };
}

function witnessesOf({ operations }: Violation): number[] {
  const lines = operations.flatMap(({ callLine, returnLine }: Operation) => [callLine, returnLine]);
  const own = lines.filter((line): line is number => line !== null && line > 0);
  return [...new Set(own)].sort((a, b) => a - b);
}

/** If a value was read of a key before it was written on the tape, makes a write of it before the first line. */
function formerWrites(lines: readonly NumberedLine[]): NumberedLine[] {
  const former = new Map<string, { key: JsonValue; value: JsonValue }>();
  const calls = new Map<unknown, Readonly<Record<string, unknown>>>();
  const [written, appended] = [new Set<string>(), new Set<string>()];
  const nameOf = (key: JsonValue, value: JsonValue) => canonicalJson([key, value]);
  const found = (key: JsonValue, whole: JsonValue) => {
    const value = beforeFirst(whole, (element) => appended.has(nameOf(key, element)));
    const name = canonicalJson(key);
    if (value === null || former.has(name) || written.has(nameOf(key, value))) return;
    former.set(name, { key, value });
  };
  for (const fields of withoutFailed(lines)) {
    if (fields.type === 'invoke') calls.set(fields.process, fields);
    const call = calls.get(fields.process);
    const key = (call?.key ?? null) as JsonValue;
    const value = (fields.value ?? null) as JsonValue;
    if (fields.type === 'invoke') {
      if (call?.f === 'write') written.add(nameOf(key, value));
      else if (call?.f === 'append') appended.add(nameOf(key, value));
      else if (call?.f === 'cas' && isJsonList(value)) written.add(nameOf(key, value[1] ?? null));
    } else if (fields.type === 'ok') {
      if (call?.f === 'read') found(key, value);
      else if (call?.f === 'cas' && Array.isArray(call.value))
        found(key, (call.value[0] ?? null) as JsonValue);
    }
  }
  const t = (lines[0]?.line.t ?? 0) - 1;
  return [...former].flatMap(([name, { key, value }]) => {
    const call = { t, process: `before ${name}`, f: 'write', key, value };
    return ['invoke', 'ok'].map((type) => ({ number: 0, line: { ...call, type } }));
  });
}

/** A call that failed wrote nothing. */
function withoutFailed(lines: readonly NumberedLine[]): Readonly<Record<string, unknown>>[] {
  const all = lines.map(({ line }) => line as unknown as Readonly<Record<string, unknown>>);
  const next = new Map<unknown, unknown>();
  const kept = all.reverse().filter(({ process, type }) => {
    const hasFailed = next.get(process) === 'fail';
    next.set(process, type);
    return type !== 'invoke' || !hasFailed;
  });
  return kept.reverse();
}

/** The elements of a list before the first one for which `is` holds; null when there are none. */
function beforeFirst(value: JsonValue, is: (element: JsonValue) => boolean): JsonValue {
  if (!isJsonList(value)) return value;
  const end = value.findIndex(is);
  return end === 0 ? null : end < 0 ? value : value.slice(0, end);
}
