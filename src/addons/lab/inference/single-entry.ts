// Handles requests that carry one entry structure, which may be a placeholder in a heartbeat.
import { isRecord } from '../../../analysis/model/message-body.ts';
import { isList, type Leaves, type List, type Scalar } from './values.ts';

const ENTRY_TERM = /^(?!\w*(?:pre|last|commit|snap))(\w*(?:entry|entries|log))\.\w*term\w*$/i;

/** Replaces the fields of a lone entry structure with a list of that entry. Returns undefined if there is none. */
export function withEntryList(leaves: Leaves): Leaves | undefined {
  let name: string | undefined;
  for (const [path, value] of leaves) {
    if (isList(value)) return undefined;
    if (path.includes('.')) name ??= ENTRY_TERM.exec(path)?.[1];
  }
  if (name === undefined) return undefined;
  const folded = new Map<string, Scalar | List>();
  const entry: [string, unknown][] = [];
  for (const [path, value] of leaves) {
    if (path.startsWith(`${name}.`)) entry.push([path.slice(name.length + 1), value]);
    else folded.set(path, value);
  }
  const isHeartbeat = [...folded].some(([path, value]) => value === true && /heart_?beat/i.test(path));
  return folded.set(name, isHeartbeat ? [] : [Object.fromEntries(entry)]);
}

/** Returns whether an entry holds anything besides its term and index. */
export function hasCommand(entry: unknown): boolean {
  if (!isRecord(entry)) return false;
  const values = Object.entries(entry).flatMap(([name, value]) =>
    /term|index|idx/i.test(name) ? [] : [value],
  );
  return values.length > 0 && !values.includes(null);
}
