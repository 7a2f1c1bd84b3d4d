// Entries of a node's log as people read them. Plain data.
import type { NodeId, TermSpan } from '../../raft/types.ts';

export const ENTRIES_READ_MAX = 200;

/**
 * The Unix time in fractional milliseconds, by the node's clock, of the event-loop iteration in which a step happened.
 * Null if the time is unknown. Absent if the step has not happened yet.
 */
export type EntryMoment = number | null;

/** One value for each step of an entry's life cycle, as seen by one node. */
export interface EntrySteps<T> {
  /** The entry was appended to this node's log. */
  received?: T | undefined;
  /** The entry became durable on this node. */
  synced?: T | undefined;
  committed?: T | undefined;
  applied?: T | undefined;
  /** Replication steps, on the current or last leader. `acknowledged`: the follower reported the entry as durable. */
  followers: readonly { id: NodeId; sent?: T | undefined; acknowledged?: T | undefined }[];
}

/** The time of each step of an entry's life cycle. */
export interface EntryLife extends EntrySteps<EntryMoment> {
  /** At `synced`, the node only reported the entry as durable: a fault or a sandbox's rule skipped its fsync. */
  isSyncSkipped?: true | undefined;
}

/** Returns `life` with `ms` added to each known time. */
export function shiftedLife(life: EntryLife, ms: number): EntryLife {
  if (ms === 0) return life;
  const shift = (at: EntryMoment | undefined): EntryMoment | undefined =>
    typeof at === 'number' ? at + ms : at;
  return {
    ...life,
    received: shift(life.received),
    synced: shift(life.synced),
    committed: shift(life.committed),
    applied: shift(life.applied),
    followers: life.followers.map(({ id, sent, acknowledged }) => ({
      id,
      sent: shift(sent),
      acknowledged: shift(acknowledged),
    })),
  };
}

/** Entries `first` to `last`, which reached a step together at the Unix time `at` in milliseconds. */
export type EntryBatch = readonly [first: number, last: number, at: number];

export interface EntryView {
  index: number;
  term: number;
  kind: 'command' | 'noop' | 'configuration';
  /** The size in the log file, including the header. */
  sizeBytes: number;
  /** The CRC-32 of the command, without its time and session. Absent for other entries, and if it was not decoded. */
  checksum?: number;
  /** A description of the entry, such as `set "colour" = "black"`. */
  words: string;
  /** The fields of the command. Long strings and lists are truncated, and binary data is summarized. */
  fields: Readonly<Record<string, unknown>>;
  life: EntryLife;
}

export interface EntriesRead {
  entries: readonly EntryView[];
  /** The first index of the log. Earlier entries have been compacted and cannot be read. */
  firstIndex: number;
  lastIndex: number;
  /** The recent terms of the applied commands, which outlast compaction. Present if the range starts before `firstIndex`. */
  termSpans?: readonly TermSpan[] | undefined;
}
