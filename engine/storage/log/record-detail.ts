// Labels the bytes of one record with the fields of docs/internals/storage-format.md. Labels show the stored values.
import { ByteReader } from '../../protocol/bytes/byte-reader.ts';
import { crc32 } from '../../protocol/bytes/crc32.ts';
import { readU32, readU48 } from '../../protocol/bytes/little-endian.ts';
import { printable } from '../../protocol/bytes/printable.ts';
import type { DiskRecord, RecordDetail, RecordField } from '../../protocol/control/disk-page.ts';
import { ValueKind } from '../../protocol/operations/command.ts';
import {
  type PlainItem,
  type PlainWrite,
  readPlainItem,
  readPlainWrite,
} from '../../protocol/operations/command-codec.ts';
import { describeCommand } from '../../protocol/operations/command-text.ts';
import { FRAME_HEADER_BYTES, RecordKind } from '../../protocol/operations/entry-frame.ts';
import { EntryKind } from '../../raft/types.ts';
import { findFlippedBit } from './flipped-bit.ts';
import { isZero, readBatchHead, readTrailer, trailerBytesOf } from './segment-format.ts';
import { frameLength } from './segment-scan.ts';

const SHOWN_BYTES_MAX = 96;
const ITEMS_MAX = 8;

/** A field begins where the previous one ends. */
type Span = Pick<RecordField, 'role' | 'label'> & { end: number };

/** Field names by end offset. `#` is replaced with the field's value. */
type Layout = Readonly<Record<number, string>>;

const FORMAT_1_HEAD_LAYOUT: Layout = {
  14: 'After index #',
  24: 'Batch head',
  32: 'Log ID',
  38: 'Segment #',
  44: 'Batch #',
  48: 'Batch length #',
  54: 'Vote #',
  60: 'Commit index #',
  66: 'Refetch index #',
  72: 'Reserved',
};
const HEAD_LAYOUT: Layout = { ...FORMAT_1_HEAD_LAYOUT, 70: 'Zero sectors #', 72: 'End' };
const LAYOUTS: Readonly<Record<number, Layout>> = {
  [EntryKind.command]: { 24: 'Command' },
  [EntryKind.noop]: { 24: 'No-op' },
  [EntryKind.configuration]: { 24: 'Configuration' },
  [RecordKind.hardState]: HEAD_LAYOUT,
  [RecordKind.trailer]: { ...HEAD_LAYOUT, 24: 'Trailer' },
  [RecordKind.segmentHeader]: {
    14: 'After index #',
    24: 'Segment header',
    32: 'Magic',
    36: 'Version #',
    40: 'Entry version #',
    48: 'Log ID',
    54: 'Segment #',
    60: 'Previous segment #',
    66: 'Previous end #',
    72: 'First batch #',
    78: 'Required release',
    88: 'Reserved',
  },
};
const FRAME_LAYOUT: Layout = {
  4: 'Length #',
  8: 'Checksum',
  14: 'Index #',
  20: 'Term #',
  24: 'Unknown kind',
};
const ROLES: Readonly<Record<number, RecordField['role']>> = { 4: 'length', 8: 'checksum' };

/** `bytes` begins at the record. Of an invalid range, only the first frame is described. */
export function recordDetail(record: DiskRecord, bytes: Uint8Array): RecordDetail {
  const length = frameLength(bytes);
  const fits = length !== null && length <= bytes.length;
  const flipped = flippedBitOf(record, bytes);
  const flippedAt = flipped === null ? -1 : flipped >> 3;
  let end = fits ? length : record.lengthBytes;
  if (flipped !== null && flipped < 32) end = readU32(bytes, 0) ^ (1 << flipped);
  const isCut = record.kind === 'bad' && flipped === null;
  const written = isCut ? Math.min(end, record.lengthBytes) : end;
  const spans = spansOf(bytes.subarray(0, end)).filter((span) => span.end <= written);
  spans.push({
    role: 'data',
    label:
      record.kind === 'entry' && spans.at(-1)?.role !== 'data'
        ? record.text
        : dataLabel(bytes.subarray(spans.at(-1)?.end ?? 0, written)),
    end: written,
  });
  if (isCut && record.damage !== 'corrupt') spans.push({ role: 'zeros', label: 'Zeros or not written', end });
  const fields: RecordField[] = [];
  let start = 0;
  const add = ({ role, label }: Span, stop: number): void => {
    if (stop <= start) return;
    const shown = [...bytes.subarray(start, Math.min(stop, start + SHOWN_BYTES_MAX))];
    fields.push({
      role,
      label,
      offsetBytes: record.offsetBytes + start,
      lengthBytes: stop - start,
      bytes: shown,
    });
    start = stop;
  };
  for (const span of spans) {
    const hidesBit = flippedAt >= start + SHOWN_BYTES_MAX && flippedAt < span.end;
    if (hidesBit) add(span, flippedAt - 4);
    add(hidesBit ? { ...span, label: 'Continued' } : span, span.end);
  }
  return {
    record,
    fields,
    checksum: fits ? { stored: readU32(bytes, 4), computed: crc32(bytes, 8, length) } : null,
    flippedBit: flipped === null ? null : { offsetBytes: record.offsetBytes + flippedAt, bit: flipped & 7 },
  };
}

/** Describes the trailer of a batch as one field, because it repeats the head. */
export function trailerField(offsetBytes: number, bytes: Uint8Array): RecordField {
  const field = { offsetBytes, lengthBytes: bytes.length, bytes: [...bytes] };
  if (readTrailer(bytes, 0) !== null) return { ...field, role: 'header', label: 'Trailer: repeats the head' };
  if (isZero(bytes, 0, bytes.length))
    return { ...field, role: 'zeros', label: 'Trailer: zeros or not written' };
  return { ...field, role: 'data', label: 'Trailer: invalid' };
}

/** Shows undecoded bytes as ASCII, with a dot for each unprintable byte. */
function dataLabel(data: Uint8Array): string {
  const text = String.fromCharCode(...data.subarray(0, SHOWN_BYTES_MAX)).replace(/[^ -~]/g, '·');
  return `Data ${text}${data.length > SHOWN_BYTES_MAX ? '…' : ''}`;
}

function flippedBitOf(record: DiskRecord, bytes: Uint8Array): number | null {
  if (record.kind !== 'bad' || record.damage === 'writing') return null;
  const bit = findFlippedBit(bytes);
  // In a torn write, a zero byte may be unwritten rather than flipped.
  return bit !== null && record.damage === 'torn' && bytes[bit >> 3] === 0 ? null : bit;
}

function spansOf(frame: Uint8Array): Span[] {
  const kind = frame[20] ?? 0;
  const spans: Span[] = [];
  const head = readBatchHead(frame, 0);
  const layout = head !== null && trailerBytesOf(head) === 0 ? FORMAT_1_HEAD_LAYOUT : LAYOUTS[kind];
  for (const [offset, name] of Object.entries({ ...FRAME_LAYOUT, ...layout })) {
    const [start, end] = [spans.at(-1)?.end ?? 0, Number(offset)];
    if (end > frame.length) return spans;
    const label = name.replace('#', () => String((end - start === 4 ? readU32 : readU48)(frame, start)));
    spans.push({ role: ROLES[end] ?? 'header', label, end });
  }
  return kind === EntryKind.command ? [...spans, ...writeSpans(frame)] : spans;
}

/** Returns the fields of a `set` or `bulkSet` as far as they are readable, and none for other commands. */
function writeSpans(frame: Uint8Array): Span[] {
  const write: PlainWrite = { command: 'set', time: 0, session: null, count: 0, itemsAt: 0 };
  const item: PlainItem = {
    bytes: frame,
    kind: 0,
    lengthsStart: 0,
    keyStart: 0,
    keyEnd: 0,
    valueStart: 0,
    valueEnd: 0,
  };
  // The result is false for a torn write, but `itemsAt` is set if the fields before the items are valid.
  readPlainWrite(frame, FRAME_HEADER_BYTES, frame.length, { write, item });
  if (write.itemsAt === 0) return [];
  const spans: Span[] = [];
  let end = FRAME_HEADER_BYTES;
  const add = (label: string, length: number): void => {
    end += length;
    spans.push({ role: 'data', label, end });
  };
  add(write.command === 'set' ? 'set' : 'bulk-set', 2);
  if (write.time !== 0) add('Time', 6);
  if (write.session !== null) add('Session', 24);
  if (write.command === 'bulkSet') add(`Count ${write.count}`, write.itemsAt - end);
  const stringAt = (start: number, stop: number) =>
    new ByteReader(frame, start, stop).byteString(stop - start);
  for (
    let left = Math.min(write.count, ITEMS_MAX);
    left > 0 && readPlainItem(frame, end, frame.length, item) > 0;
    left--
  ) {
    const text = describeCommand({
      type: 'set',
      key: stringAt(item.keyStart, item.keyEnd),
      value: stringAt(item.valueStart, item.valueEnd),
      kind: item.kind === ValueKind.json ? ValueKind.json : ValueKind.bytes,
    });
    add(printable(text.replace(/^set /, '')), item.valueEnd - end);
  }
  return spans;
}
