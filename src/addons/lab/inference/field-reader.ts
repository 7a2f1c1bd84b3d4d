// Finds the fields of a program's messages by meaning, and keeps track of what it could not find.

import { isRecord } from '../../../analysis/model/message-body.ts';
import { type CallKind, findField, REPLY_MEANINGS, REQUEST_MEANINGS } from './field-names.ts';
import { type FieldOverride, FLAGS, isCallMeaning, type Meaning, plainName } from './field-overrides.ts';
import { isList, type Leaves, type List, leavesOf, tailOf } from './values.ts';

export type Paths = Readonly<Partial<Record<Meaning, string>>>;

const REPLY_NAMES: Readonly<Record<CallKind, string>> = {
  RequestVote: 'RequestVote reply',
  PreVote: 'PreVote reply',
  AppendEntries: 'AppendEntries reply',
  InstallSnapshot: 'InstallSnapshot reply',
};
const SHAPES_MAX = 16;
const CANDIDATES_MAX = 8;
const VALUES_MAX = 4;
/** Maelstrom's own fields in a message body. */
export const ENVELOPE: ReadonlySet<string> = new Set(['type', 'msg_id', 'in_reply_to']);

export class FieldReader {
  /** The first few fields that were found for each meaning. */
  readonly found = new Map<Meaning, readonly string[]>();
  /** For each meaning that a message lacked, the unassigned fields of a suitable type and some of their values. */
  readonly candidates = new Map<Meaning, Map<string, Set<unknown>>>();
  /** A Boolean field of RequestVote that has no known meaning. It may mark a pre-vote, which is not a vote. */
  unknownVoteFlag: string | undefined;
  readonly #overrides: readonly FieldOverride[];
  /** The fields that were found in each kind of message, for its most recent shapes. */
  readonly #shapes = new Map<string, { example: Leaves; paths: Paths }[]>();

  constructor(overrides: readonly FieldOverride[]) {
    this.#overrides = overrides.filter(({ meaning }) => !isCallMeaning(meaning));
  }

  /** The overrides whose field no message had. */
  get unusedOverrides(): FieldOverride[] {
    return this.#overrides.filter(
      ({ meaning, name }) =>
        !this.found.get(meaning as Meaning)?.some((path) => plainName(path) === plainName(name)),
    );
  }

  requestPaths(kind: CallKind, leaves: Leaves): Paths {
    const paths = this.#paths(kind, REQUEST_MEANINGS[kind], leaves);
    if (kind === 'RequestVote' && paths.preVote === undefined)
      this.unknownVoteFlag ??= [...leaves.keys()].find((path) => typeof leaves.get(path) === 'boolean');
    return paths;
  }

  replyPaths(kind: CallKind, leaves: Leaves): Paths {
    const paths = this.#paths(REPLY_NAMES[kind], REPLY_MEANINGS[kind], leaves);
    const flag = kind === 'AppendEntries' ? 'success' : 'voteGranted';
    if (kind !== 'InstallSnapshot' && !this.found.has(flag))
      for (const [path, values] of this.candidates.get(flag) ?? [])
        if (values.size < VALUES_MAX && leaves.has(path)) values.add(leaves.get(path));
    return paths;
  }

  /** Returns the name of the field that holds the term in the elements of a list. */
  entryTermField(list: List): string | undefined {
    const entry = tailOf(list).at(-1);
    const known = this.found.get('entryTerm')?.[0];
    if (known !== undefined && isRecord(entry) && known in entry) return known;
    return !isRecord(entry) ? undefined : this.#paths('entry', ['entryTerm'], leavesOf(entry)).entryTerm;
  }

  /** Reads a field that means yes or no. Returns undefined for a value that could mean either. */
  flag(meaning: Meaning, paths: Paths, leaves: Leaves): boolean | undefined {
    const path = paths[meaning];
    if (path === undefined) return undefined;
    const value = leaves.get(path);
    const yes = this.#overrideOf(meaning, path)?.value;
    if (yes !== undefined) return String(value) === yes;
    if (value === true || value === 1) return true;
    return value === false || value === 0 || value === -1 ? false : undefined;
  }

  #overrideOf(meaning: Meaning, path: string): FieldOverride | undefined {
    return this.#overrides.findLast(
      (own) => own.meaning === meaning && plainName(own.name) === plainName(path),
    );
  }

  #paths(message: string, meanings: readonly Meaning[], leaves: Leaves): Paths {
    const shapes = this.#shapes.get(message) ?? [];
    const known = shapes.find(({ example }) => haveSameShape(example, leaves));
    if (known !== undefined) return known.paths;
    const paths = this.#resolve(meanings, leaves, message !== 'InstallSnapshot reply');
    this.#shapes.set(message, [{ example: leaves, paths }, ...shapes].slice(0, SHAPES_MAX));
    return paths;
  }

  #note(meaning: Meaning, path: string): void {
    const known = this.found.get(meaning) ?? [];
    if (known.length < VALUES_MAX && !known.includes(path)) this.found.set(meaning, [...known, path]);
  }

  #resolve(meanings: readonly Meaning[], leaves: Leaves, isRequired: boolean): Paths {
    const paths: Partial<Record<Meaning, string>> = {};
    const all = [...leaves.keys()].filter((path) => !ENVELOPE.has(path));
    const free = (meaning: Meaning): string[] =>
      all.filter((path) => !Object.values(paths).includes(path) && suits(meaning, path, leaves.get(path)));
    for (const meaning of meanings) {
      const path = free(meaning).find((own) => this.#overrideOf(meaning, own) !== undefined);
      if (path === undefined) continue;
      paths[meaning] = path;
      this.#note(meaning, path);
    }
    for (const meaning of meanings) {
      const named = free(meaning).filter(
        (own) => meaning === 'entries' || typeof leaves.get(own) !== 'string',
      );
      const path = paths[meaning] ?? findField(meaning, named);
      if (path === undefined) continue;
      paths[meaning] = path;
      if (isRequired || meaning !== 'success') this.#note(meaning, path);
    }
    for (const meaning of isRequired ? meanings : []) {
      if (paths[meaning] !== undefined || meaning === 'preVote') continue;
      const known = this.candidates.get(meaning) ?? new Map<string, Set<unknown>>();
      this.candidates.set(meaning, known);
      for (const path of free(meaning).filter((own) => isPlausible(meaning, own)))
        if (known.size < CANDIDATES_MAX && !known.has(path)) known.set(path, new Set());
    }
    return paths;
  }
}

function haveSameShape(left: Leaves, right: Leaves): boolean {
  if (left.size !== right.size) return false;
  for (const path of left.keys()) if (typeof left.get(path) !== typeof right.get(path)) return false;
  return true;
}

/** Excludes from the suggestions the fields whose names show that they hold something else. */
function isPlausible(meaning: Meaning, path: string): boolean {
  const name = plainName(path);
  if (/^(from|to|me|server|peer|leader|candidate|follower|node|sender)(id)?$/.test(name)) return false;
  if (FLAGS.includes(meaning)) return !/(index|idx|term|len|length)$/.test(name);
  if (meaning === 'entries') return true;
  const isTerm = /term$/i.test(meaning);
  return !(isTerm ? /(index|idx|len|length|commit|offset|command|cmd)$/ : /term$/).test(name);
}

function suits(meaning: Meaning, path: string, value: unknown): boolean {
  if (meaning !== 'entries')
    return FLAGS.includes(meaning) ? typeof value !== 'object' : typeof value === 'number';
  // A nil field inside an entry, such as `Entry.Command`, is not an empty list.
  if (value === null) return /(entr|log)[^.]*$/i.test(path);
  const isNamed = /entr(y|ies)$|logs?$/i.test(path);
  // The elements of the list may be encoded, or of a type that the recorder cannot describe.
  if (typeof value === 'string') return isNamed;
  return isList(value) && (isNamed || typeof (tailOf(value)[0] ?? {}) === 'object');
}
