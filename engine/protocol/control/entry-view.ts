// Entries of a node's log as people read them. Plain data.
import type { NodeId } from '../../raft/types.ts';

export const ENTRIES_READ_MAX = 200;

/**
 * Milliseconds since the epoch with a fraction, by the node's own clock, to the turn in which it happened. Null: it has
 * happened, but the time is no longer known, or never was. Absent: it has not happened yet.
 */
export type EntryMoment = number | null;

/** Something about each step in the life of an entry, as one node knows it. */
export interface EntrySteps<T> {
  /** In this node's log. */
  received?: T | undefined;
  /** On this node's disk. */
  synced?: T | undefined;
  committed?: T | undefined;
  applied?: T | undefined;
  /** Of a node that leads, or did last. `acknowledged`: the leader has heard that the entry is on the follower's disk. */
  followers: readonly { id: NodeId; sent?: T | undefined; acknowledged?: T | undefined }[];
}

/** How far an entry has come. */
export type EntryLife = EntrySteps<EntryMoment>;

/** Entries that came so far at once: from index `first` to `last`, at `at` in milliseconds since the epoch. */
export type EntryBatch = readonly [first: number, last: number, at: number];

export interface EntryView {
  index: number;
  term: number;
  kind: 'command' | 'noop' | 'configuration';
  /** In the log file, header included. */
  sizeBytes: number;
  /** `set "colour" = "black"` */
  words: string;
  /** The command and its parts. Long texts and lists are cut; bytes that are not text are described. */
  fields: Readonly<Record<string, unknown>>;
  life: EntryLife;
}

export interface EntriesRead {
  entries: readonly EntryView[];
  /** Of the log. Entries before it were replaced by a snapshot and cannot be read. */
  firstIndex: number;
  lastIndex: number;
}
