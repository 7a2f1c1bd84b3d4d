// Reads a program's requests and replies under the names of the Raft paper, with log indexes that start at 1.

import { isRecord } from '../../../analysis/model/message-body.ts';
import { CallKinds } from './call-kinds.ts';
import type { CallKind } from './field-names.ts';
import type { FieldOverride } from './field-overrides.ts';
import { FieldReader, type Paths } from './field-reader.ts';
import { hasCommand, withEntryList } from './single-entry.ts';
import {
  asInteger,
  isList,
  type Leaves,
  type List,
  lengthOf,
  runsOf,
  type TermRun,
  tailOf,
} from './values.ts';

/** A field is undefined if the message does not have it or if it was not recognized. */
export interface RequestBody {
  term?: number | undefined;
  lastLogIndex?: number | undefined;
  lastLogTerm?: number | undefined;
  prevLogIndex?: number | undefined;
  prevLogTerm?: number | undefined;
  entries?: number | undefined;
  entryTerms?: readonly TermRun[] | undefined;
  leaderCommit?: number | undefined;
  lastIncludedIndex?: number | undefined;
  lastIncludedTerm?: number | undefined;
}

export interface ReplyBody {
  term?: number;
  voteGranted?: boolean;
  success?: boolean;
}

export interface Request {
  kind: CallKind;
  body: RequestBody;
}

export class MessageReader {
  readonly fields: FieldReader;
  readonly kinds: CallKinds;
  /** Whether a request has shown that the program replicates entries. */
  hasLog = false;
  /** The field whose entries could not be read, because they are encoded or are not structures. */
  opaqueEntries: { path: string; isEncoded: boolean } | undefined;
  /** The first entry that could be either a placeholder or part of the log. */
  ambiguousEntry: { path: string; term: number } | undefined;
  /** The index that the program gives an empty log. It can differ between the two kinds of request. */
  #emptyInVotes: number | undefined;
  #emptyInAppends: number | undefined;
  #initialCommit: number | undefined;

  constructor(overrides: readonly FieldOverride[]) {
    this.fields = new FieldReader(overrides);
    this.kinds = new CallKinds(overrides);
  }

  /** Whether further requests can no longer change how indexes are read. */
  get knowsIndexes(): boolean {
    return this.#emptyInVotes !== undefined && this.#emptyInAppends !== undefined;
  }

  /** Returns undefined for a call that is not part of Raft. `entries` is the program's own list. */
  readRequest(method: string, leaves: Leaves): (Request & { entries?: List | undefined }) | undefined {
    const kind = this.kinds.of(method, leaves);
    if (kind === undefined || kind === 'ignore') return undefined;
    const folded = kind === 'AppendEntries' ? withEntryList(leaves) : undefined;
    const paths = this.fields.requestPaths(kind, folded ?? leaves);
    if (kind === 'RequestVote' && this.fields.unknownVoteFlag !== undefined) return undefined;
    const term = integerAt(leaves, paths.term);
    if (term === undefined || term < 0) return { kind, body: {} };
    if (kind === 'AppendEntries')
      return this.#readAppend(term, paths, folded ?? leaves, folded !== undefined);
    if (kind === 'InstallSnapshot') {
      const index = integerAt(leaves, paths.lastIncludedIndex);
      const lastIncludedIndex = index === undefined ? undefined : Math.max(0, index - this.#emptyIndex);
      const lastIncludedTerm = integerAt(leaves, paths.lastIncludedTerm);
      return { kind, body: withoutUnknown({ term, lastIncludedIndex, lastIncludedTerm }) };
    }
    const index = integerAt(leaves, paths.lastLogIndex);
    const lastTerm = integerAt(leaves, paths.lastLogTerm);
    if (isEmptyLog(index, lastTerm) || (term === 1 && isEmptyLog(index, 0))) this.#emptyInVotes ??= index;
    const [lastLogIndex, lastLogTerm] = position(index, lastTerm, this.#emptyInVotes ?? 0);
    return {
      kind: this.fields.flag('preVote', paths, leaves) ? 'PreVote' : kind,
      body: withoutUnknown({ term, lastLogIndex, lastLogTerm }),
    };
  }

  readReply(kind: CallKind, leaves: Leaves): ReplyBody {
    const paths = this.fields.replyPaths(kind, leaves);
    const body: ReplyBody = {};
    const term = integerAt(leaves, paths.replyTerm);
    if (term !== undefined) body.term = Math.max(0, term);
    const meaning = kind === 'RequestVote' || kind === 'PreVote' ? 'voteGranted' : 'success';
    const isYes = this.fields.flag(meaning, paths, leaves);
    if (isYes !== undefined) body[meaning] = isYes;
    return body;
  }

  get #emptyIndex(): number {
    return this.#emptyInAppends ?? Math.max(0, this.#emptyInVotes ?? 0);
  }

  #readAppend(
    term: number,
    paths: Paths,
    leaves: Leaves,
    isLone: boolean,
  ): Request & { entries: List | undefined } {
    const list = paths.entries === undefined ? undefined : this.#logEntriesAt(paths.entries, leaves, isLone);
    const entries = list && lengthOf(list);
    const index = integerAt(leaves, paths.prevLogIndex);
    const prevTerm = integerAt(leaves, paths.prevLogTerm);
    // A heartbeat is no evidence, because some programs fill its previous index with a placeholder.
    if (entries && isEmptyLog(index, prevTerm)) this.#emptyInAppends ??= index;
    const [prevLogIndex, prevLogTerm] = position(index, prevTerm, this.#emptyIndex);
    const commit = integerAt(leaves, paths.leaderCommit);
    this.hasLog ||= Boolean(entries) || (index ?? 0) > 1 || (commit ?? 0) > 0;
    let leaderCommit: number | undefined;
    // Without the position and the entries of requests, every commit would appear to lack acknowledgments.
    if (commit !== undefined && list !== undefined && index !== undefined) {
      // A program whose first entry has index 0 may still count committed entries from 1.
      this.#initialCommit ??= Math.min(0, commit);
      leaderCommit = Math.max(0, commit - Math.max(this.#emptyIndex, this.#initialCommit));
    }
    const entryTerms = list && prevLogIndex !== undefined ? this.#termsOf(list, prevLogIndex + 1) : undefined;
    const body = withoutUnknown({ term, prevLogIndex, prevLogTerm, entries, entryTerms, leaderCommit });
    return { kind: 'AppendEntries', body, entries: list };
  }

  /** Omits a heartbeat's placeholder. `isLone`: the request has one structure, so it cannot send an empty list. */
  #logEntriesAt(path: string, leaves: Leaves, isLone: boolean): List | undefined {
    const list = this.#entriesAt(path, leaves);
    if (list === undefined || lengthOf(list) === 0) return list;
    const entry = tailOf(list).at(-1);
    const field = this.fields.entryTermField(list);
    const term = field !== undefined && isRecord(entry) ? asInteger(entry[field]) : undefined;
    if (term === undefined || (term > 0 && (!isLone || hasCommand(entry)))) return list;
    if (lengthOf(list) === 1 && (term < 0 || (term === 0 && !hasCommand(entry)))) return [];
    this.ambiguousEntry ??= { path, term };
    return undefined;
  }

  /** The Go recorder describes a list of other values than structures as "3 items" or "12 bytes". */
  #entriesAt(path: string, leaves: Leaves): List | undefined {
    const value = leaves.get(path) ?? [];
    const count = typeof value === 'string' ? /^(\d+) items$|^(0 bytes)?$/.exec(value) : null;
    const list = isList(value) ? value : count === null ? undefined : { $list: Number(count[1] ?? 0) };
    if (list === undefined || (lengthOf(list) > 0 && (count !== null || !tailOf(list).every(isRecord))))
      this.opaqueEntries ??= { path, isEncoded: list === undefined };
    return list;
  }

  #termsOf(list: List, first: number): TermRun[] | undefined {
    if (lengthOf(list) === 0) return [];
    const field = this.fields.entryTermField(list);
    const runs = field === undefined ? undefined : runsOf(list, field, first);
    return runs?.every(([, term]) => term > 0) ? runs : undefined;
  }
}

function integerAt(leaves: Leaves, path: string | undefined): number | undefined {
  return path === undefined ? undefined : asInteger(leaves.get(path));
}

function isEmptyLog(index: number | undefined, term: number | undefined): boolean {
  return index !== undefined && term !== undefined && term <= 0 && Math.abs(index) <= 1;
}

/** Converts a program's index and term of an entry. A placeholder yields neither. */
function position(
  index: number | undefined,
  term: number | undefined,
  emptyIndex: number,
): [index?: number | undefined, term?: number | undefined] {
  if (index === undefined || index < emptyIndex) return [];
  if (index === emptyIndex) return [0, 0];
  return [index - emptyIndex, term !== undefined && term > 0 ? term : undefined];
}

function withoutUnknown(body: RequestBody): RequestBody {
  const known: Record<string, unknown> = {};
  for (const name in body) {
    const value = body[name as keyof RequestBody];
    if (value !== undefined) known[name] = value;
  }
  return known;
}
