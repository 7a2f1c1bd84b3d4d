// Identifies the records of a write-ahead log.
import type { DiskPlace, DiskRecord } from '../../../../engine/protocol/control/disk-page.ts';

export function indexOf(record: DiskRecord): number | null {
  return 'index' in record ? record.index : null;
}

export function isAt(a: DiskPlace, b: DiskPlace | null | undefined): boolean {
  return a.file === b?.file && a.offsetBytes === b.offsetBytes;
}
