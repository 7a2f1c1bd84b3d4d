// Reads JSON values of unknown shape: requests, replies and saved values.

import { isRecord } from '../../../analysis/model/message-body.ts';
import type { CompactList } from './observation.ts';

export type Scalar = string | number | boolean | null;
export type List = CompactList | readonly unknown[];
/** The scalars and lists in a value, by their paths, such as `Snapshot.Index`. */
export type Leaves = ReadonlyMap<string, Scalar | List>;
export type TermRun = readonly [index: number, term: number];

const DEPTH_MAX = 3;
const LEAVES_MAX = 48;
const TEXT_LENGTH_MAX = 60;

export function isList(value: unknown): value is List {
  return Array.isArray(value) || (isRecord(value) && Number.isSafeInteger(value.$list));
}

export function asInteger(value: unknown): number | undefined {
  return Number.isSafeInteger(value) ? (value as number) : undefined;
}

export function leavesOf(value: unknown): Leaves {
  const leaves = new Map<string, Scalar | List>();
  if (typeof value === 'object' && value !== null) collect(value, '', 1, leaves);
  return leaves;
}

function collect(parent: object, prefix: string, depth: number, leaves: Map<string, Scalar | List>): void {
  const nested: string[] = [];
  const fields = parent as Readonly<Record<string, unknown>>;
  for (const name in fields) {
    if (leaves.size >= LEAVES_MAX) return;
    const value = fields[name];
    if (isRecord(value) && !isList(value)) nested.push(name);
    else if (value !== undefined) leaves.set(prefix + name, value as Scalar | List);
  }
  // Nested fields come last, so that a large map cannot displace its siblings.
  if (depth < DEPTH_MAX)
    for (const name of nested) collect(fields[name] as object, `${prefix}${name}.`, depth + 1, leaves);
}

export function lengthOf(list: List): number {
  return '$list' in list ? Math.max(0, list.$list) : list.length;
}

/** Returns the last elements of a list, as many as were recorded. */
export function tailOf(list: List): readonly unknown[] {
  if (!('$list' in list)) return list;
  return Array.isArray(list.tail) ? list.tail : [];
}

/** Returns the runs of an integer field, with `first` as the index of the first element, or undefined if it is missing. */
export function runsOf(list: List, field: string, first: number): TermRun[] | undefined {
  if ('$list' in list) {
    const runs = list.runs?.[field];
    if (!Array.isArray(runs) || runs[0]?.[0] !== 0) return undefined;
    return runs.map(([position, value]): TermRun => [first + position, value]);
  }
  const runs: TermRun[] = [];
  for (const [position, element] of list.entries()) {
    const value = isRecord(element) ? asInteger(element[field]) : undefined;
    if (value === undefined) return undefined;
    if (runs.at(-1)?.[1] !== value) runs.push([first + position, value]);
  }
  return runs;
}

/** Truncates a program's text and replaces its control characters. */
export function shortText(text: string): string {
  const short = text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX - 1)}…` : text;
  return short.replace(/[\p{Cc}\p{Cf}\p{Cs}]/gu, '\uFFFD');
}
