// Encodes a group of entries as one batch of the log.
import type { Group } from './batch-queue.ts';
import type { OpenedLog } from './opened-log.ts';
import {
  BATCH_HEAD_BYTES,
  type BatchHead,
  countZeroSectors,
  emptyBatchBytes,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
  trailerBytesOf,
  writeBatchHead,
  writeSegmentHeader,
  writeTrailer,
} from './segment-format.ts';

/** Returns the head of a batch with the log's present state. */
export function headOf(log: OpenedLog, batchSequence: number, entriesBytes = 0, zeroSectors = 0): BatchHead {
  return {
    logId: log.logId,
    segmentSequence: log.active.sequence,
    batchSequence,
    batchBytes: emptyBatchBytes(log.format) + entriesBytes,
    lastIndexBefore: log.lastIndex,
    hardState: log.hardState,
    refetchIndex: log.refetchIndex,
    zeroSectors: log.format === 1 ? undefined : zeroSectors,
  };
}

/** Chunks of up to this size are copied together, which costs less than writing each one as a buffer of its own. */
const COPIED_BYTES_MAX = 4096;
const STAGING_BYTES = 512 * 1024;

/**
 * Makes the list of buffers for one write: the head, the chunks, of which small ones are copied together, and the
 * trailer. One write at a time, because the next one uses the same memory.
 */
export class WriteLayout {
  /** Small until a write needs more, because many logs are opened only briefly. */
  #staging = new Uint8Array(COPIED_BYTES_MAX);

  /** Returns the buffers of the log's next batch, preceded by `header` if the batch begins a segment. */
  encode(log: OpenedLog, { chunks, bytes }: Group, header?: SegmentHeader): readonly Uint8Array[] {
    const headAt = header === undefined ? 0 : SEGMENT_HEADER_BYTES;
    const entriesAt = headAt + BATCH_HEAD_BYTES;
    const fields = headOf(
      log,
      log.nextBatch,
      bytes,
      countZeroSectors(chunks, log.active.positionBytes + entriesAt),
    );
    const { head, trailer, buffers } = this.#lay(chunks, entriesAt, trailerBytesOf(fields));
    if (header !== undefined) writeSegmentHeader(head, header);
    writeBatchHead(head, headAt, fields);
    if (trailer.length > 0) writeTrailer(trailer, 0, fields);
    return buffers;
  }

  /** `head` and `trailer` are the beginning and the end of `buffers`. */
  #lay(
    chunks: readonly Uint8Array[],
    headBytes: number,
    trailerBytes: number,
  ): { head: Uint8Array; trailer: Uint8Array; buffers: readonly Uint8Array[] } {
    let staging = this.#staging;
    const head = staging.subarray(0, headBytes);
    const buffers: Uint8Array[] = [];
    let start = 0;
    let end = headBytes;
    for (const chunk of chunks) {
      const copied = chunk.length <= COPIED_BYTES_MAX;
      if (!copied || end + chunk.length + trailerBytes > staging.length) {
        if (end > start) buffers.push(staging.subarray(start, end));
        start = end;
      }
      if (!copied) {
        buffers.push(chunk);
        continue;
      }
      if (end + chunk.length + trailerBytes > staging.length) {
        // Goes on in new memory, because a system call takes only about a thousand buffers.
        staging = new Uint8Array(STAGING_BYTES);
        this.#staging = staging;
        start = 0;
        end = 0;
      }
      staging.set(chunk, end);
      end += chunk.length;
    }
    const trailer = staging.subarray(end, end + trailerBytes);
    end += trailerBytes;
    if (end > start) buffers.push(staging.subarray(start, end));
    return { head, trailer, buffers };
  }
}
