// A term span in a snapshot and on the wire: u48 term, u48 first index, u32 its checksum, u48 last index, u32 its checksum.
import type { TermSpan } from '../../raft/types.ts';
import type { ByteReader } from '../bytes/byte-reader.ts';
import { ByteWriter } from '../bytes/byte-writer.ts';

const SPAN_BYTES = 26;

export function writeTermSpan(writer: ByteWriter, span: TermSpan): void {
  writer.u48(span.term);
  writer.u48(span.firstIndex);
  writer.u32(span.firstChecksum);
  writer.u48(span.lastIndex);
  writer.u32(span.lastChecksum);
}

export function encodeTermSpans(spans: readonly TermSpan[]): Uint8Array {
  const writer = new ByteWriter(SPAN_BYTES * spans.length);
  for (const span of spans) writeTermSpan(writer, span);
  return writer.take();
}

export function readTermSpan(reader: ByteReader): TermSpan {
  return {
    term: reader.u48(),
    firstIndex: reader.u48(),
    firstChecksum: reader.u32(),
    lastIndex: reader.u48(),
    lastChecksum: reader.u32(),
  };
}
