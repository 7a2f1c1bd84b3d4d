// Keeps a file beside the log that names its newest segments. If somebody deletes those, votes and acknowledged entries are
// lost, but the other segments still look like a complete log: only this file shows the loss. [E14]
import { crc32 } from '../../protocol/bytes/crc32.ts';
import { createSynced, type FileSystem, FileSystemError, joinPath, readInto } from '../files/file-system.ts';
import { readSegmentHeader, SEGMENT_HEADER_BYTES, sequenceOfSegmentName } from './segment-format.ts';
import { findLaterBatch } from './segment-scan.ts';

export interface NotedSegment {
  name: string;
  sizeBytes: number;
}

interface Note {
  written: NotedSegment;
  next: NotedSegment;
}

const NOTE_NAME = 'newest-segments';
const TEMPORARY_NAME = `${NOTE_NAME}.tmp`;

/** Notes the segment that is being written and the next one: both must exist from now on. */
export async function noteNewest(fs: FileSystem, folder: string, { written, next }: Note): Promise<void> {
  const text = [written, next].map(({ name, sizeBytes }) => `${name} ${sizeBytes}\n`).join('');
  const bytes = new TextEncoder().encode(text);
  const path = joinPath(folder, TEMPORARY_NAME);
  if ((await fs.stat(path)) !== null) await fs.unlink(path);
  await createSynced(fs, path, new TextEncoder().encode(`${text}${crc32(bytes, 0, bytes.length)}\n`));
  await fs.rename(path, joinPath(folder, NOTE_NAME));
  await fs.syncFolder(folder);
}

/** The name of a noted segment that is missing, too short or overwritten. Null when there is none, or no valid note. */
export async function findMissingSegment(fs: FileSystem, folder: string): Promise<string | null> {
  const note = await readNote(fs, folder);
  return note && findMissingIn(fs, folder, note);
}

export async function findMissingIn(fs: FileSystem, folder: string, note: Note): Promise<string | null> {
  const { written, next } = note;
  if (!(await isThere(fs, folder, next))) return next.name;
  // Once the next segment is in use, a snapshot may have replaced the one before.
  const isWhole = (await isThere(fs, folder, written)) && (await isBegun(fs, folder, written));
  return isWhole || (await isBegun(fs, folder, next)) ? null : written.name;
}

/** Returns true if one of the named files is a segment that was written to. */
export async function hasBegunSegment(fs: FileSystem, folder: string, names: string[]): Promise<boolean> {
  for (const name of names.filter((each) => sequenceOfSegmentName(each) !== null)) {
    const sizeBytes = (await fs.stat(joinPath(folder, name)))?.sizeBytes ?? 0;
    if (await isBegun(fs, folder, { name, sizeBytes })) return true;
  }
  return false;
}

/**
 * Whether it shows that it was written to: by its header and first batch, or else by a later batch, from which recovery
 * learns what is gone. Zeros do not, and neither does garbage, which recovery alone would take for a torn first write.
 */
async function isBegun(fs: FileSystem, folder: string, { name, sizeBytes }: NotedSegment): Promise<boolean> {
  const bytes = await readInto(fs, joinPath(folder, name), new Uint8Array(sizeBytes));
  const segmentSequence = sequenceOfSegmentName(name) ?? 0;
  const { status } = readSegmentHeader(bytes);
  if (status === 'unknownVersion') return true;
  const findAfter = (afterBatch: number) =>
    findLaterBatch(bytes, SEGMENT_HEADER_BYTES, { logId: null, segmentSequence, afterBatch });
  const first = findAfter(0);
  if (first === null) return false;
  return (
    status === 'whole' ||
    first.offsetBytes > SEGMENT_HEADER_BYTES ||
    findAfter(first.head.batchSequence) !== null
  );
}

async function isThere(fs: FileSystem, folder: string, { name, sizeBytes }: NotedSegment): Promise<boolean> {
  const found = await fs.stat(joinPath(folder, name));
  return found !== null && found.sizeBytes >= sizeBytes;
}

export async function readNote(fs: FileSystem, folder: string): Promise<Note | null> {
  let text: string;
  try {
    text = new TextDecoder().decode(await readInto(fs, joinPath(folder, NOTE_NAME), new Uint8Array(256)));
  } catch (error) {
    if (error instanceof FileSystemError && error.code === 'ENOENT') return null;
    throw error;
  }
  const parts =
    /^(?<noted>(?<written>\S+) (?<writtenBytes>\d+)\n(?<next>\S+) (?<nextBytes>\d+)\n)(?<sum>\d+)\n/.exec(
      text,
    )?.groups;
  if (parts === undefined) return null;
  const { noted = '', written = '', writtenBytes, next = '', nextBytes, sum } = parts;
  const bytes = new TextEncoder().encode(noted);
  if (crc32(bytes, 0, bytes.length) !== Number(sum)) return null;
  return {
    written: { name: written, sizeBytes: Number(writtenBytes) },
    next: { name: next, sizeBytes: Number(nextBytes) },
  };
}
