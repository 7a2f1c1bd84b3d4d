// Turns a log of this release into that of an earlier one. Formats 2 and 3 differ only in the segment header.
import type { MemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import {
  readSegmentHeader,
  type SegmentHeader,
  writeSegmentHeader,
} from '../../../engine/storage/log/segment-format.ts';

export function setHeaderVersions(
  fs: MemoryFileSystem,
  versions: Pick<SegmentHeader, 'format' | 'entryVersion'>,
): void {
  for (const path of fs.paths()) {
    const bytes = fs.contentOf(path);
    const reading = readSegmentHeader(bytes);
    if (reading.status !== 'whole') continue;
    writeSegmentHeader(bytes, { ...reading.header, ...versions });
    fs.plant(path, bytes);
  }
}
