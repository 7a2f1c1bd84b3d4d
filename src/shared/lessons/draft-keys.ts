// Finds what a drafted lesson needs so that its key commands get the same replies on an empty cluster: the keys that
// existed before the demonstration, and a wait wherever a TTL expired during it. A value or a key's name that the
// console has not shown is private, and is replaced by a placeholder.
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import type { ReplyItem } from '../../../engine/protocol/json-lines/client.ts';
import { plainValue } from '../console/plain-value.ts';
import { shownKey, shownValue } from '../console/quoting.ts';
import { type KeyUse, keyUsesOf } from './key-uses.ts';
import { hasVariable, literalLine, literalWord } from './literal-line.ts';
import type { TypedLine } from './typed-line.ts';

/** A lesson has at most 100,000 characters. */
const SETUP_CHARS_MAX = 50_000;
const PLACEHOLDER_PREFIX = 'placeholder:';
const EXPIRY_MARGIN_S = 5;

export interface KeySetup {
  /** The commands that create the keys. */
  lines: string[];
  copiedKeys: string[];
  placeholderKeys: string[];
  omitted: string[];
  /** The expectations that must hold before a line, by its position. */
  waits: Map<number, string[]>;
}

interface ExistingKey {
  key: string;
  item: ReplyItem;
  isValueShown: boolean;
}

export function keySetupOf(lines: readonly TypedLine[]): KeySetup {
  const startedAt = lines[0]?.from ?? 0;
  const setup: KeySetup = { lines: [], copiedKeys: [], placeholderKeys: [], omitted: [], waits: new Map() };
  const demonstration = withoutUnseenNames(lines);
  const existing = existingKeys(demonstration);
  let chars = 0;
  for (const each of existing) {
    const commands = creatingLines(each, startedAt);
    chars += commands.join().length;
    if (chars > SETUP_CHARS_MAX) {
      setup.omitted.push(`the value of ${shownKey(each.key)} (too long)`);
      continue;
    }
    setup.lines.push(...commands);
    if (each.isValueShown) setup.copiedKeys.push(shownKey(each.key));
    else if (!each.key.startsWith(PLACEHOLDER_PREFIX)) setup.placeholderKeys.push(shownKey(each.key));
  }
  /** The last TTL that each key was given. */
  const expiries = new Map<string, { from: number; at: number }>();
  for (const { key, item } of existing)
    if (item.expiresAt !== null) expiries.set(key, { from: startedAt, at: item.expiresAt });
  for (const [position, line] of demonstration.entries()) {
    const uses = usesOf(line);
    const isScan = keyUsesOf(line.command).range !== undefined;
    const expired = [...expiries].filter(
      ([key, { at }]) =>
        at <= line.to &&
        (isScan || uses.some((use) => use.key === key && use.isNeeded)) &&
        !line.found?.some((item) => item.key === key),
    );
    if (expired.length > 0)
      setup.waits.set(
        position,
        expired.map(([key, { from, at }]) => expiryCheck(key, at - from)),
      );
    for (const [key] of expired) expiries.delete(key);
    for (const { key, ttlMs } of line.ok || line.mayHaveWritten ? uses : [])
      if (ttlMs === null) expiries.delete(key);
      else if (ttlMs !== undefined) expiries.set(key, { from: line.from, at: line.from + ttlMs });
  }
  return setup;
}

/** Renames the keys that no command or reply has named, such as those that `dbsize` counted. */
function withoutUnseenNames(lines: readonly TypedLine[]): TypedLine[] {
  const named = lines.flatMap(({ command, shownKeys = [] }) => [...keyUsesOf(command).uses, ...shownKeys]);
  const names = new Map<ReplyItem['key'], string>(named.map(({ key }) => [key, key]));
  let count = 0;
  for (const { key } of lines.flatMap(({ found = [] }) => found))
    if (typeof key === 'string' && !names.has(key)) names.set(key, `${PLACEHOLDER_PREFIX}${++count}`);
  return lines.map((line) => ({
    ...line,
    found: line.found?.map((item) => ({ ...item, key: names.get(item.key) ?? item.key })),
  }));
}

/** Returns the keys that a command found before any command may have created them. */
function existingKeys(lines: readonly TypedLine[]): ExistingKey[] {
  const existing: ExistingKey[] = [];
  const used = new Set<string>();
  /** By key: the existing key whose value it holds, and that value with the text that commands have appended. */
  const holders = new Map<string, { origin: ExistingKey; value: string }>();
  for (const line of lines) {
    const uses = usesOf(line);
    for (const { key, isNeeded } of uses) {
      const item = line.found?.find((each) => each.key === key);
      if (!used.has(key) && item !== undefined && isNeeded) {
        const origin = { key, item, isValueShown: false };
        existing.push(origin);
        // With `valueBytes`, only the start of the value was read.
        if (item.valueBytes === undefined) holders.set(key, { origin, value: plainValue(item.value) });
      }
      if (line.ok || line.mayHaveWritten || isNeeded) used.add(key);
    }
    for (const { key, value } of line.shownKeys ?? []) {
      const held = holders.get(key);
      if (held !== undefined && held.value === value) held.origin.isValueShown = true;
    }
    for (const { key, replaces, source, suffix = '' } of line.ok ? uses : []) {
      const held = holders.get(source ?? key);
      if (held === undefined || replaces) holders.delete(key);
      else holders.set(key, { ...held, value: held.value + suffix });
    }
  }
  return existing;
}

/** Includes the keys that a scan found. */
function usesOf({ command, found = [] }: TypedLine): KeyUse[] {
  const { uses, range } = keyUsesOf(command);
  if (range === undefined) return uses;
  return found.flatMap(({ key }) => (typeof key === 'string' ? { key, isNeeded: true } : []));
}

/** A number's placeholder is a number, so that increments and comparisons still succeed. */
function placeholderFor({ value }: ReplyItem): string {
  return /^-?\d+(\.\d+)?$/.test(plainValue(value)) ? '0' : 'value';
}

/** A TTL counts from `startedAt`. */
function creatingLines({ key, item, isValueShown }: ExistingKey, startedAt: number): string[] {
  const value = isValueShown ? item.value : placeholderFor(item);
  const isJson = value instanceof JsonText || !(typeof value === 'string' || value instanceof Uint8Array);
  // `set` would store JSON as text.
  const lines = [
    isJson
      ? `bulk-set {${JSON.stringify(key)}:${shownValue(value)}}`
      : `set ${shownKey(key)} ${shownValue(value)}`,
  ];
  if (item.expiresAt !== null)
    lines.push(`expire ${shownKey(key)} ${Math.max(1, Math.ceil((item.expiresAt - startedAt) / 1000))}s`);
  return lines.map((line) => literalLine(line) ?? line);
}

function expiryCheck(key: string, ttlMs: number): string {
  const word = hasVariable(key) ? literalWord(key) : shownKey(key);
  return `$leader stores no ${word} within ${Math.ceil(ttlMs / 1000) + EXPIRY_MARGIN_S}s`;
}
