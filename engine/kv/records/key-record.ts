// What is stored for a key, and pages of a scan.

import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import type { KeyValue, StoredValue, ValueKind } from '../../protocol/operations/command.ts';

/** A copy, which later writes do not change. */
export interface KeyRecord extends StoredValue {
  /** Index of the entry that last changed the key, its end included. */
  revision: number;
  /** The replicated time at which the key ends. Absent (not undefined) when it never does. */
  expiresAt?: number;
}

/** A record without its value, which may be long. */
export interface RecordFacts {
  kind: ValueKind;
  revision: number;
  /** 0: never. */
  expiresAt: number;
  valueBytes: number;
}

export interface ScanItem extends KeyValue {
  revision: number;
  /** See KeyRecord. */
  expiresAt?: number;
}

export interface ScanPage {
  items: ScanItem[];
  /** Pass it as `KeyRange.after` for the next page; null after the last one. */
  next: ByteString | null;
}
