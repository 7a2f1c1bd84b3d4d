// Finds what a drafted lesson needs so that its key commands get the same replies on an empty cluster: the keys that
// existed before the demonstration, and a wait wherever a TTL expired during it.
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import type { ReplyItem } from '../../../engine/protocol/json-lines/client.ts';
import { shownKey, shownValue } from '../console/quoting.ts';
import { type KeyUse, keyUsesOf } from './key-uses.ts';
import { hasVariable, literalLine, literalWord } from './literal-line.ts';
import type { TypedLine } from './typed-line.ts';

/** A lesson has at most 100,000 characters. */
const SETUP_CHARS_MAX = 50_000;
/** The value of a key whose own value made no difference. */
const PLACEHOLDER = 'value';
const EXPIRY_MARGIN_S = 5;

export interface KeySetup {
  /** The commands that create the keys. */
  lines: string[];
  copiedKeys: string[];
  omitted: string[];
  /** The expectations that must hold before a line. */
  waits: Map<TypedLine, string[]>;
}

interface ExistingKey {
  key: string;
  item: ReplyItem;
  needsValue: boolean;
}

export function keySetupOf(lines: readonly TypedLine[]): KeySetup {
  const startedAt = lines[0]?.from ?? 0;
  const setup: KeySetup = { lines: [], copiedKeys: [], omitted: [], waits: new Map() };
  const existing = existingKeys(lines);
  let chars = 0;
  for (const each of existing) {
    const commands = creatingLines(each, startedAt);
    chars += commands?.join().length ?? 0;
    if (commands === null || chars > SETUP_CHARS_MAX) {
      setup.omitted.push(`the value of ${shownKey(each.key)} (too long)`);
      continue;
    }
    setup.lines.push(...commands);
    if (each.needsValue) setup.copiedKeys.push(shownKey(each.key));
  }
  /** The last TTL that each key was given. */
  const expiries = new Map<string, { from: number; at: number }>();
  for (const { key, item } of existing)
    if (item.expiresAt !== null) expiries.set(key, { from: startedAt, at: item.expiresAt });
  for (const line of lines) {
    const uses = usesOf(line);
    const isScan = keyUsesOf(line.command).range !== undefined;
    const expired = [...expiries].filter(
      ([key, { at }]) =>
        at <= line.to &&
        (isScan || uses.some((use) => use.key === key && use.needs !== 'nothing')) &&
        !line.found?.some((item) => item.key === key),
    );
    if (expired.length > 0)
      setup.waits.set(
        line,
        expired.map(([key, { from, at }]) => expiryCheck(key, at - from)),
      );
    for (const [key] of expired) expiries.delete(key);
    for (const { key, ttlMs } of line.ok ? uses : [])
      if (ttlMs === null) expiries.delete(key);
      else if (ttlMs !== undefined) expiries.set(key, { from: line.from, at: line.from + ttlMs });
  }
  return setup;
}

/** Returns the keys that a command found before any command had created them. */
function existingKeys(lines: readonly TypedLine[]): ExistingKey[] {
  const existing = new Map<string, ExistingKey>();
  const used = new Set<string>();
  const replaced = new Set<string>();
  for (const line of lines)
    for (const { key, needs, replaces } of usesOf(line)) {
      const item = line.found?.find((each) => each.key === key);
      if (!used.has(key) && item !== undefined && needs !== 'nothing')
        existing.set(key, { key, item, needsValue: false });
      const known = existing.get(key);
      if (known !== undefined && needs === 'value' && !replaced.has(key)) known.needsValue = true;
      if (line.ok || needs !== 'nothing') used.add(key);
      if (line.ok && replaces) replaced.add(key);
    }
  return [...existing.values()];
}

/** Includes the keys that a scan found. */
function usesOf({ command, found = [] }: TypedLine): KeyUse[] {
  const { uses, range } = keyUsesOf(command);
  if (range === undefined) return uses;
  return found.flatMap(({ key }) => (typeof key === 'string' ? { key, needs: range.needs } : []));
}

/** Returns null if only the start of the value is known. A TTL counts from `startedAt`. */
function creatingLines({ key, item, needsValue }: ExistingKey, startedAt: number): string[] | null {
  if (needsValue && item.valueBytes !== undefined) return null;
  const value = needsValue ? item.value : PLACEHOLDER;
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
