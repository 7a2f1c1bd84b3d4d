// A page of a node's write-ahead log, the files around it, and the bytes of one record, as the Disk tab shows them.

/** A byte in a file of the data directory. */
export interface DiskPlace {
  file: string;
  offsetBytes: number;
}

/** Selects a page. `before` excludes the record at the place, and `from` includes it. */
export type DiskAnchor =
  /** With `foldsBatches`, the page has only the last entry of each intact batch, so it covers more batches. */
  | { kind: 'newest'; foldsBatches?: boolean | undefined }
  | { kind: 'before' | 'from' | 'around'; place: DiskPlace }
  | { kind: 'index'; index: number }
  /** The newest entry that writes the key. The search may read the entire log, so do not poll with it. */
  | { kind: 'key'; key: string };

export interface DiskPageRequest {
  anchor: DiskAnchor;
  /** The maximum number of records, including batch heads. */
  limit: number;
  /** Whether a process may be writing the log: the node is running or paused. */
  isLive: boolean;
  /** The byte that the fault injector changed. Its batch is corrupt even if it is the newest of a live node. */
  bitFlip?: DiskPlace | undefined;
}

/**
 * `torn`: an interrupted last write explains the damage. `corrupt`: it does not. `writing`: the incomplete end of a live
 * log, which is not damage.
 */
export type DiskDamage = 'torn' | 'corrupt' | 'writing';

export type DiskRecord = DiskPlace & {
  lengthBytes: number;
  /** Whether a recovery or a snapshot removed the record from the log. */
  isDiscarded: boolean;
} & (
    | { kind: 'segmentHeader'; sequence: number; baseIndex: number }
    | { kind: 'batch'; batchSequence: number; term: number; votedFor: number; commitIndex: number }
    /** `isSuperseded`: a later record replaced this entry. */
    | { kind: 'entry'; index: number; term: number; text: string; isSuperseded: boolean }
    /** Invalid bytes up to the next head or trailer. `index` is null unless the stored index follows the preceding record. */
    | {
        kind: 'bad';
        damage: DiskDamage;
        reason: string;
        index: number | null;
        /** Set if the bytes are the head or trailer of a batch whose other copy is valid. */
        copy?: { kind: 'head' | 'trailer'; batchSequence: number; isBatchValid: boolean } | null;
      }
  );

export function isDamaged(record: DiskRecord): boolean {
  return record.kind === 'bad' && record.damage !== 'writing';
}

/** The records of one write that are on the page, except a valid trailer. A segment header is a group of its own. */
export interface DiskBatch extends DiskPlace {
  /** Null for a segment header, and if the batch head is invalid. */
  sequence: number | null;
  /** The length of the entire batch. */
  lengthBytes: number;
  /** The number of valid entries in the entire batch. */
  entries: number;
  /** Also set if the batch ends early between two records, which leaves no `bad` record. */
  damage: DiskDamage | null;
  records: DiskRecord[];
}

export type DiskFile = { name: string; sizeBytes: number } & (
  | {
      kind: 'segment';
      sequence: number;
      state: 'log' | 'preallocated' | 'discarded' | 'invalid';
      /** Null if unknown. */
      usedBytes: number | null;
      /** The indexes by which the segment extends the log; null if there are none or they are unknown. */
      entries: { first: number; last: number } | null;
    }
  /** Identified by its name. The contents are not verified. */
  | { kind: 'snapshot'; index: number; term: number }
  | { kind: 'partialSnapshot' | 'setAside' | 'other' }
);

export interface DiskPage {
  files: DiskFile[];
  /** Oldest first. */
  batches: DiskBatch[];
  /** The anchors of the adjacent pages; null at that end of the log. */
  older: DiskAnchor | null;
  newer: DiskAnchor | null;
  /** The start of the record that an `around`, `index` or `key` anchor selects; null if the log does not contain it. */
  target: DiskPlace | null;
}

export interface RecordField {
  role: 'length' | 'checksum' | 'header' | 'data' | 'zeros';
  /** The name and the decoded value, such as "Index 412". */
  label: string;
  /** From the start of the file. */
  offsetBytes: number;
  lengthBytes: number;
  /** The first bytes of the field, at most 96. A flipped bit is always among the bytes of some field. */
  bytes: number[];
}

export interface RecordDetail {
  record: DiskRecord;
  /** The last field of a batch head is its trailer. */
  fields: RecordField[];
  /** Null if the record's length is invalid. */
  checksum: { stored: number; computed: number } | null;
  /** The only bit whose inversion makes the checksum match. Bit 0 is the least significant. */
  flippedBit: { offsetBytes: number; bit: number } | null;
}
