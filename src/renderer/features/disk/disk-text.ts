// Describes records, files and durability for the Disk tab.
import type { DiskDamage, DiskFile, DiskRecord } from '../../../../engine/protocol/control/disk-page.ts';
import type { DiskView } from '../../../shared/disk-view.ts';
import { bytes, count } from '../../model/text/format.ts';

export const DAMAGE_LABELS: Record<DiskDamage, string> = {
  torn: 'torn',
  corrupt: 'corrupt',
  writing: 'being written',
};

export function recordTitle(record: DiskRecord): string {
  if (record.kind === 'segmentHeader') return `Header of segment ${count(record.sequence)}`;
  if (record.kind === 'batch') return `Head of batch ${count(record.batchSequence)}`;
  if (record.kind === 'bad' && record.copy)
    return `${record.copy.kind === 'head' ? 'Head' : 'Trailer'} of batch ${count(record.copy.batchSequence)}`;
  return record.index === null ? 'Record' : `Entry ${count(record.index)}`;
}

export function recordText(record: DiskRecord): string {
  if (record.kind === 'bad') return DAMAGE_LABELS[record.damage];
  return record.kind === 'entry' ? record.text : '';
}

/** Returns the verb and the key of an entry whose text begins with them. */
export function commandOf(text: string): { verb: string; key: string } | null {
  const [, verb, key] = /^(set|delete|incr|expire|persist|cas) "((?:[^"\\]|\\.)+)"/.exec(text) ?? [];
  return verb && key ? { verb, key } : null;
}

/** Returns why a record in a file is not part of the log, or null if it is. */
export function removalOf(record: DiskRecord): 'discarded' | 'superseded' | null {
  if (record.isDiscarded) return 'discarded';
  return record.kind === 'entry' && record.isSuperseded ? 'superseded' : null;
}

/** Describes the batch at position `number` of the page by its writes and its fsync. */
export function batchSummary({ page, durable }: DiskView, number: number): [writes: string, fsync: string] {
  const writes = `${count(page.batches[number]?.entries ?? 0)} writes`;
  if (durable !== null && number < durable.batches) return [writes, '1 fsync'];
  return [writes, durable?.rest === 'skipped' ? 'not durable' : '1 batch'];
}

function rangeText({ first, last }: { first: number; last: number }): string {
  return first === last ? `entry ${count(first)}` : `entries ${count(first)}–${count(last)}`;
}

/** Summarizes the state of the batches on a page. */
export function pageNote(
  { page, durable }: DiskView,
  isFull = false,
): { text: string; tone?: 'warn' | 'bad' } {
  const current = page.batches.filter(({ records }) => records.every(({ isDiscarded }) => !isDiscarded));
  if (current.some(({ damage }) => damage === 'corrupt')) return { text: 'corrupt record', tone: 'bad' };
  if (current.some(({ damage }) => damage === 'torn')) return { text: 'torn write', tone: 'bad' };
  if (isFull) return { text: 'disk full', tone: 'bad' };
  if (durable?.cached) return { text: `${rangeText(durable.cached)} in the page cache`, tone: 'warn' };
  if (page.batches.length === 0) return { text: '' };
  if (current.at(-1) !== page.batches.at(-1)) return { text: 'discarded records' };
  if (durable === null) return { text: 'durability unknown' };
  if (durable.batches >= page.batches.length) return { text: 'fsynced' };
  const hasPendingEntries = page.batches
    .slice(durable.batches)
    .some(({ entries, damage }) => entries > 0 || damage !== null);
  return durable.rest === 'skipped'
    ? { text: 'not durable: fsync did not write', tone: 'warn' }
    : { text: hasPendingEntries || durable.batches === 0 ? 'fsync not confirmed' : 'entries fsynced' };
}

export function describeFile(file: DiskFile): { label: string; size: string } {
  const size = bytes(file.sizeBytes);
  if (file.kind === 'snapshot') return { label: `Snapshot up to ${count(file.index)}`, size };
  if (file.kind === 'partialSnapshot') return { label: 'Incomplete snapshot', size };
  if (file.kind !== 'segment') return { label: file.name, size };
  const label = `Segment ${count(file.sequence)}${file.entries ? `: ${rangeText(file.entries)}` : ''}`;
  if (file.state !== 'log') return { label, size: file.state };
  return { label, size: file.usedBytes === null ? size : `${bytes(file.usedBytes)} used` };
}
