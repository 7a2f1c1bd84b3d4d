// The parts of a recording that show a message as the program wrote it.

import { isRecord } from '../../../analysis/model/message-body.ts';
import type { TapeLine } from '../../../analysis/model/recording-line.ts';
import { ENVELOPE } from './field-reader.ts';
import type { RequestBody } from './message-reader.ts';
import { isList, type Leaves, type List, lengthOf, type Scalar, shortText, tailOf } from './values.ts';

const FIELDS_MAX = 16;
const COMMANDS_MAX = 64;
const REMEMBERED_MAX = 50_000;

export function fieldsOf(leaves: Leaves): Record<string, Scalar> {
  const fields: Record<string, Scalar> = {};
  let count = 0;
  for (const [path, value] of leaves) {
    if (ENVELOPE.has(path)) continue;
    if (++count > FIELDS_MAX) break;
    const name = /^[\w.]{1,40}$/.test(path) ? path : shortText(path);
    if (isList(value)) fields[name] = lengthOf(value) === 1 ? '1 entry' : `${lengthOf(value)} entries`;
    else fields[name] = typeof value === 'string' ? shortText(value) : value;
  }
  return fields;
}

/** Describes each entry the first time that it is sent, and again if its command changes. */
export class CommandTexts {
  /** The command of each entry by term and index; null for a structured command. */
  readonly #sent = new Map<string, string | number | null>();

  describe(
    { prevLogIndex, entryTerms }: RequestBody,
    list: List,
  ): Pick<TapeLine, 'commands' | 'entryHashes'> {
    if (prevLogIndex === undefined || entryTerms === undefined) return {};
    if (this.#sent.size > REMEMBERED_MAX) this.#sent.clear();
    const tail = tailOf(list).slice(-COMMANDS_MAX);
    const first = prevLogIndex + lengthOf(list) - tail.length + 1;
    const commands: [number, string][] = [];
    const entryHashes: [number, string | number][] = [];
    let run = 0;
    for (const [position, entry] of tail.entries()) {
      const index = first + position;
      while ((entryTerms[run + 1]?.[0] ?? Number.POSITIVE_INFINITY) <= index) run += 1;
      const key = `${entryTerms[run]?.[1]} ${index}`;
      const command = commandOf(entry);
      // Nodes may encode one structured command in different ways, so only plain commands are compared.
      const hash =
        typeof command === 'string' ? shortText(command) : typeof command === 'number' ? command : null;
      if (this.#sent.get(key) === hash) continue;
      this.#sent.set(key, hash);
      commands.push([index, commandText(command)]);
      if (hash !== null) entryHashes.push([index, hash]);
    }
    if (commands.length === 0) return {};
    return entryHashes.length === 0 ? { commands } : { commands, entryHashes };
  }
}

/** Returns the short text that a recording shows for a command. */
export function commandText(command: unknown): string {
  if (typeof command === 'string') return shortText(command);
  return typeof command === 'number' ? String(command) : textOf(command);
}

function commandOf(entry: unknown): unknown {
  if (!isRecord(entry)) return entry;
  for (const name in entry)
    if (/^(command|cmd|op|operation|data|msg|request)$/i.test(name)) return entry[name];
  return Object.fromEntries(Object.entries(entry).filter(([name]) => !/term|index/i.test(name)));
}

function textOf(command: unknown): string {
  if (command === null || command === undefined) return 'no command';
  const body = isRecord(command) && isRecord(command.body) ? command.body : command;
  if (isRecord(body) && typeof body.type === 'string' && body.key !== undefined) {
    const operands = [body.key, body.value, body.from, body.to].filter((operand) => operand !== undefined);
    return shortText([body.type, ...operands.map(shallowJson)].join(' '));
  }
  return shortText(shallowJson(body));
}

/** Returns JSON in which nested structures are elided, so that any depth of nesting is safe. */
function shallowJson(root: unknown): string {
  return JSON.stringify(root, (_name, value: unknown) =>
    value !== root && typeof value === 'object' && value !== null ? '…' : value,
  );
}
