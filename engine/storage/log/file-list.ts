// Lists the files of a data directory from their names, the segment headers and the end of the log.
import type { DiskFile } from '../../protocol/control/disk-page.ts';
import { type FileSystem, joinPath } from '../files/file-system.ts';
import { PARTIAL_SUFFIX, pointOfName, TEMPORARY_SUFFIX } from '../snapshots/snapshot-format.ts';
import { type LogView, lastIndexOf } from './log-view.ts';
import { sequenceOfSegmentName } from './segment-format.ts';
import { isValid, type SegmentReader } from './segment-reader.ts';

type SegmentUse = Pick<Extract<DiskFile, { kind: 'segment' }>, 'state' | 'usedBytes' | 'entries'>;

export async function listFiles(fs: FileSystem, folder: string, view: LogView): Promise<DiskFile[]> {
  const files: DiskFile[] = [];
  for (const name of [...view.directory.names].sort()) {
    const segment = view.segments.find(({ file }) => file.name === name);
    const sizeBytes = (segment?.file ?? (await fs.stat(joinPath(folder, name))))?.sizeBytes;
    if (sizeBytes === undefined) continue;
    const sequence = sequenceOfSegmentName(name);
    const point = pointOfName(name);
    if (sequence !== null)
      files.push({ name, sizeBytes, kind: 'segment', sequence, ...(await segmentUse(view, segment)) });
    else if (point !== null) files.push({ name, sizeBytes, kind: 'snapshot', ...point });
    else files.push({ name, sizeBytes, kind: kindOf(name) });
  }
  return files;
}

function kindOf(name: string): 'partialSnapshot' | 'setAside' | 'other' {
  if (name.endsWith('.bad') || name.endsWith('.given-up')) return 'setAside';
  const isPartial = name.endsWith(TEMPORARY_SUFFIX) || name.endsWith(PARTIAL_SUFFIX);
  return isPartial && name.startsWith('snapshot-') ? 'partialSnapshot' : 'other';
}

async function segmentUse(
  { directory, isLive }: LogView,
  segment: SegmentReader | undefined,
): Promise<SegmentUse> {
  if (segment === undefined) return { state: 'preallocated', usedBytes: 0, entries: null };
  const { sequence } = segment.file;
  const header = directory.chain.find((file) => file.sequence === sequence)?.header;
  if (header === undefined) {
    // The first write to a segment may be in progress.
    const state = isLive && directory.suspects.at(-1)?.sequence === sequence ? 'log' : 'invalid';
    return { state: segment.countedEnd === 0 ? 'discarded' : state, usedBytes: null, entries: null };
  }
  const next = directory.chain.find((file) => file.header.previousSequence === sequence)?.header;
  const { usedBytes, last } =
    next === undefined ? await readEnd(segment) : { usedBytes: next.previousEndBytes, last: next.baseIndex };
  return {
    state: 'log',
    usedBytes,
    entries: last > header.baseIndex ? { first: header.baseIndex + 1, last } : null,
  };
}

async function readEnd(segment: SegmentReader): Promise<{ usedBytes: number; last: number }> {
  let usedBytes = 0;
  for await (const batch of segment.backward(segment.file.sizeBytes)) {
    usedBytes ||= batch.foundEndBytes;
    if (batch.head !== null)
      return { usedBytes, last: isValid(batch) ? lastIndexOf(batch) : batch.head.lastIndexBefore };
  }
  return { usedBytes, last: 0 };
}
