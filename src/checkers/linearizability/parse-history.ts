// Reads a history from JSON Lines or from objects: checks each line, sorts them by time, and joins each call with its reply.
// Errors are returned with their line numbers, never thrown.

import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import { isRecord } from '../../analysis/model/message-body.ts';
import {
  HISTORY_FUNCTIONS,
  type History,
  type HistoryEntry,
  type HistoryError,
  type HistoryFunction,
  type Operation,
} from './history.ts';
import { canonicalJson, findUnsafePart, type JsonValue } from './json-values.ts';

export type ParsedHistory =
  | { readonly ok: true; readonly history: History }
  /** The first ERRORS_MAX errors; `errorCount` counts all. */
  | { readonly ok: false; readonly errors: readonly HistoryError[]; readonly errorCount: number };

const ERRORS_MAX = 20;

interface OperationLine {
  readonly line: number;
  /** A bigint is an integer that a number cannot hold exactly, such as nanoseconds since 1970. */
  readonly time: number | bigint | null;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  /** As JSON, so that process 1 and process "1" are different. */
  readonly processId: string;
  readonly process: string;
  readonly f: HistoryFunction | null;
  readonly key: string;
  /** undefined when the line has none. */
  readonly value: JsonValue | undefined;
}

/** `text`: JSON Lines. Empty lines and a byte order mark are skipped. */
export function parseHistory(text: string): ParsedHistory {
  const reader = new HistoryReader('unknown');
  let line = 0;
  for (const raw of text.replace(/^\uFEFF/, '').split('\n')) {
    line++;
    const trimmed = raw.trim();
    if (trimmed === '') continue;
    const entry = parseJson(trimmed);
    if (entry === undefined) reader.fail(line, `expected a JSON object, got ${shortened(trimmed, 60)}`);
    else reader.add(entry, line);
  }
  return reader.finish();
}

/** Lines of a tape with their numbers, those of clients only. Their time is `t`. */
export function historyFromTape(
  lines: Iterable<{ readonly number: number; readonly line: { readonly t: number } }>,
): ParsedHistory {
  const reader = new HistoryReader('observed');
  for (const { number, line } of lines) reader.add({ ...line, time: line.t }, number);
  return reader.finish();
}

/** Entries that another reader has parsed, with their line numbers. */
export function historyFromLines(
  entries: Iterable<{ readonly line: number; readonly fields: unknown }>,
): ParsedHistory {
  const reader = new HistoryReader('unknown');
  for (const { line, fields } of entries) reader.add(fields, line);
  return reader.finish();
}

/** The same for objects, in the order in which they were observed. The first one counts as line 1. */
export function historyFromEntries(entries: Iterable<HistoryEntry>): ParsedHistory {
  const reader = new HistoryReader('observed');
  let line = 0;
  for (const entry of entries) reader.add(entry, ++line);
  return reader.finish();
}

/** Whether the order of different processes' lines with equal times is that of the events. */
type TieOrder = 'observed' | 'unknown';

class HistoryReader {
  readonly #errors: HistoryError[] = [];
  readonly #lines: OperationLine[] = [];
  readonly #tieOrder: TieOrder;

  constructor(tieOrder: TieOrder) {
    this.#tieOrder = tieOrder;
  }

  fail(line: number, message: string): void {
    this.#errors.push({ line, message });
  }

  add(entry: unknown, line: number): void {
    if (!isRecord(entry)) {
      this.fail(line, `expected a JSON object, got ${show(entry)}`);
      return;
    }
    const parsed = entry.type === 'fault' ? findFaultError(entry) : readOperation(entry, line);
    if (typeof parsed === 'string') this.fail(line, parsed);
    else if (parsed !== null) this.#lines.push(parsed);
  }

  finish(): ParsedHistory {
    // Joins only if all lines could be read: otherwise there would be errors about missing calls and replies as well.
    if (this.#errors.length === 0) {
      const history = joinLines(this.#lines, this.#tieOrder, (line, message) => this.fail(line, message));
      if (this.#errors.length === 0) return { ok: true, history };
    }
    const errors = this.#errors.toSorted((a, b) => a.line - b.line);
    return { ok: false, errors: errors.slice(0, ERRORS_MAX), errorCount: errors.length };
  }
}

/** The parsed line, or what was expected. */
function readOperation(fields: Readonly<Record<string, unknown>>, line: number): OperationLine | string {
  const { type, process, f, key, value } = fields;
  if (type !== 'invoke' && type !== 'ok' && type !== 'fail' && type !== 'info') {
    return `"type" is ${show(type)}: expected "invoke", "ok", "fail", "info" or "fault"`;
  }
  if (typeof process !== 'string' && !(typeof process === 'number' && Number.isFinite(process))) {
    return `"process" is ${show(process)}: expected a number or a string`;
  }
  const isAbsent = f === undefined || f === null;
  if (isAbsent ? type === 'invoke' : !(HISTORY_FUNCTIONS as readonly unknown[]).includes(f)) {
    return `"f" is ${show(f)}: expected "read", "write", "cas" or "append"`;
  }
  const time = readTime(fields, 'time');
  if (typeof time === 'string') return time;
  for (const name of ['key', 'value']) {
    const problem = fields[name] === undefined ? null : findUnsafePart(fields[name]);
    if (problem !== null) return `"${name}" contains an unsupported value: expected ${problem}`;
  }
  if (type === 'invoke' && (f === 'write' || f === 'append') && value === undefined) {
    return `"value" is missing: expected the value to ${f}`;
  }
  if (type === 'invoke' && f === 'cas' && !(Array.isArray(value) && value.length === 2)) {
    return `"value" is ${show(value)}: expected [expected, new] for a cas`;
  }
  return {
    line,
    time,
    type,
    processId: canonicalJson(process),
    process: String(process),
    f: isAbsent ? null : (f as HistoryFunction),
    key: canonicalJson((key ?? null) as JsonValue),
    value: value as JsonValue | undefined,
  };
}

/** A fault does not affect the verdict, so its line is only validated. */
function findFaultError(fields: Readonly<Record<string, unknown>>): string | null {
  const { name, target } = fields;
  if (typeof name !== 'string') return `"name" is ${show(name)}: expected a string that names the fault`;
  const time = readTime(fields, 'time');
  if (typeof time === 'string') return time;
  const until = readTime(fields, 'until');
  if (typeof until === 'string') return until;
  const problem = findUnsafePart(typeof target === 'object' ? target : null);
  if (problem !== null) return `"target" contains an unsupported value: expected ${problem}`;
  return null;
}

function readTime(fields: Readonly<Record<string, unknown>>, name: string): number | bigint | null | string {
  const time = fields[name];
  if (time === undefined || time === null) return null;
  if (typeof time === 'bigint' || (typeof time === 'number' && Number.isFinite(time))) return time;
  return `"${name}" is ${show(time)}: expected a number`;
}

/** A call without a reply so far. */
interface OpenCall {
  readonly line: OperationLine;
  readonly position: number;
}

type Fail = (line: number, message: string) => void;

function joinLines(lines: readonly OperationLine[], tieOrder: TieOrder, fail: Fail): History {
  // Sorts by time only when every line has one.
  const isTimed = lines.length > 0 && lines.every((line) => line.time !== null);
  // Array.sort is stable: lines of equal time keep their order.
  const ordered = isTimed ? lines.toSorted(compareTimes) : lines;

  const open = new Map<string, OpenCall>();
  const done: Omit<Operation, 'index'>[] = [];
  for (const [position, line] of ordered.entries()) {
    const call = open.get(line.processId);
    if (line.type === 'invoke') {
      if (call !== undefined) {
        const message = `process ${line.process} already has a pending operation: expected a completion of the invocation on line ${call.line.line} first`;
        fail(line.line, message);
      }
      open.set(line.processId, { line, position });
      continue;
    }
    open.delete(line.processId);
    const problem = call === undefined ? withoutCall(line, isTimed) : findDisagreement(call.line, line);
    if (problem !== null) fail(line.line, problem);
    else if (call !== undefined) done.push(join(call, line, position));
  }
  for (const call of open.values()) done.push(join(call, null, Number.POSITIVE_INFINITY));
  done.sort((a, b) => a.callPosition - b.callPosition);
  return {
    operations: done.map((operation, index) => ({ index, ...operation })),
    isTimed,
    ...(isTimed && tieOrder === 'unknown' && { instants: instantsOf(ordered) }),
  };
}

function compareTimes(left: OperationLine, right: OperationLine): number {
  const [a, b] = [left.time ?? 0, right.time ?? 0];
  return a < b ? -1 : Number(a > b);
}

function instantsOf(ordered: readonly OperationLine[]): Int32Array {
  const instants = new Int32Array(ordered.length);
  let first = 0;
  for (const [position, line] of ordered.entries()) {
    if (compareTimes(ordered[first] ?? line, line) !== 0) first = position;
    instants[position] = first;
  }
  return instants;
}

function withoutCall(line: OperationLine, isTimed: boolean): string {
  const when = isTimed ? ' at or before its time' : ' before it';
  return `"${line.type}" of process ${line.process} has no invocation: expected an "invoke" of that process${when}`;
}

function findDisagreement(call: OperationLine, reply: OperationLine): string | null {
  if (reply.f !== null && reply.f !== call.f) {
    return `"f" is "${reply.f}": expected "${call.f}" as in the invocation on line ${call.line}`;
  }
  if (reply.key !== 'null' && reply.key !== call.key) {
    return `"key" is ${reply.key}: expected ${call.key} as in the invocation on line ${call.line}`;
  }
  if (reply.type === 'ok' && call.f === 'read' && reply.value === undefined) {
    return `"value" is missing: expected the result of the read, or null for a missing key`;
  }
  return null;
}

function join(call: OpenCall, reply: OperationLine | null, position: number): Omit<Operation, 'index'> {
  const { line } = call;
  const outcome = reply === null || reply.type === 'info' ? 'unknown' : reply.type === 'ok' ? 'ok' : 'fail';
  const f = line.f ?? 'read';
  // Only the reply to a read has a value that counts.
  const value = f === 'read' ? (outcome === 'ok' ? reply?.value : null) : line.value;
  return {
    process: line.process,
    f,
    key: line.key,
    value: value ?? null,
    outcome,
    callPosition: call.position,
    returnPosition: outcome === 'unknown' ? Number.POSITIVE_INFINITY : position,
    callTime: roundedTimeOf(line),
    returnTime: reply && roundedTimeOf(reply),
    callLine: line.line,
    returnLine: reply?.line ?? null,
  };
}

function roundedTimeOf({ time }: OperationLine): number | null {
  return time === null ? null : Number(time);
}

/** Lists and objects are only named, because they may be nested too deeply for JSON.stringify. */
function show(value: unknown): string {
  if (value === undefined) return 'missing';
  if (Array.isArray(value)) return `a list of ${value.length}`;
  if (typeof value === 'object' && value !== null) return 'an object';
  return shortened(JSON.stringify(value) ?? String(value), 60);
}
