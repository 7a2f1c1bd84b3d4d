// Damages the files of a stopped node at random.
import { isDeepStrictEqual } from 'node:util';
import type { Random } from '../../../engine/platform/random.ts';
import type { MemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';
import { SECTOR_BYTES } from '../../../engine/storage/files/torn-write.ts';
import { inspectLog } from '../../../engine/storage/log/log-inspect.ts';
import { readNote } from '../../../engine/storage/log/newest-segments.ts';
import { SEGMENT_HEADER_BYTES, TRAILER_BYTES } from '../../../engine/storage/log/segment-format.ts';
import { isNewer } from '../../../engine/storage/log/vote-file.ts';
import { FOLDER, type Image } from './lifetime.ts';

const NOTE = `${FOLDER}/newest-segments`;
const FLIPPED_BIT = 4;

/** Each function returns the new contents of a file, or null to delete it. `at` is an offset in its used part. */
const CHANGES: Record<string, (bytes: Uint8Array, at: number) => Uint8Array | null> = {
  flipped: (bytes, at) => bytes.fill(bytes[at] ^ FLIPPED_BIT, at, at + 1),
  'partly zeroed': (bytes, at) => bytes.fill(0, at, at + 200),
  'zeroed to its end': (bytes, at) => bytes.fill(0, at),
  'cleared by a bit': (bytes, at) => {
    const setAt = bytes.findIndex((byte, offset) => offset >= at && byte !== 0);
    return setAt < 0 ? bytes : bytes.fill(bytes[setAt] & (bytes[setAt] - 1), setAt, setAt + 1);
  },
  'zeroed in a byte': (bytes, at) => bytes.fill(0, at, at + 1),
  garbled: (bytes, at) => bytes.fill(0xa5, at, at + 8),
  truncated: (bytes, at) => bytes.slice(0, at),
  zeroed: (bytes) => bytes.fill(0),
  overwritten: (bytes) => bytes.fill(0xff),
  emptied: () => new Uint8Array(0),
  deleted: () => null,
};

const lastBatches = new WeakMap();

/** Returns a copy with up to three kinds of damage, or null if the manual lists that damage as undetectable. */
export async function damaged(image: Image, earlier: Image, random: Random): Promise<Image | null> {
  if (!lastBatches.has(image)) lastBatches.set(image, await findLastBatch(image.fs));
  const lastBatch = lastBatches.get(image);
  if (lastBatch === null) return null;
  const fs = image.fs.afterKill();
  const steps = [...image.steps];
  const earlierNote = earlier.fs.contentOf(NOTE);
  if (earlierNote !== null && random.chance(0.2)) {
    fs.plant(NOTE, earlierNote);
    steps.push('an earlier newest-segments');
  }
  for (let left = random.within([1, 4]); left > 0; left--)
    steps.push(...(await changeFiles(fs, `${FOLDER}/${lastBatch.file}`, random)));
  if (await isUndetectable(fs, image, lastBatch)) return null;
  return { ...image, fs, steps, model: { ...image.model, damage: 'new' } };
}

/** Returns the last complete batch, or null unless it is in the current format. */
async function findLastBatch(fs: MemoryFileSystem) {
  let last = null;
  let batch = null;
  for await (const record of inspectLog(fs, FOLDER)) {
    if (record.kind === 'batch') batch = record;
    else if (record.kind === 'trailer') last = batch ?? last;
    if (record.kind !== 'batch' && record.kind !== 'entry') batch = null;
  }
  return last;
}

/** Applies one kind of damage, and returns a description for each file. */
async function changeFiles(fs: MemoryFileSystem, lastWritten: string, random: Random): Promise<string[]> {
  const segments = fs.paths().filter((path) => path.endsWith('.log'));
  // An operator deletes `memory-lost` to accept the loss.
  const others = fs.paths().filter((path) => !segments.includes(path) && !path.endsWith('memory-lost'));
  const anyOf = (paths: string[]) => (paths.length === 0 ? [] : [random.pick(paths)]);
  const newest = segments.slice(random.below(segments.length + 1));
  const snapshots = others.filter((path) => path.endsWith('.snap'));
  const paths = random.pick([anyOf(segments), [lastWritten], newest, snapshots, anyOf(others), [NOTE]]);
  const change = random.pick(Object.keys(CHANGES));
  const descriptions = [];
  for (const path of paths) {
    const bytes = fs.contentOf(path);
    if (bytes === null) continue;
    const at = random.below(bytes.findLastIndex((byte) => byte !== 0) + 2);
    const changed = CHANGES[change](bytes, at);
    if (changed === null) await fs.unlink(path);
    else fs.plant(path, changed);
    descriptions.push(`${path} ${change} (${at})`);
  }
  return descriptions;
}

/** Implements "Undetectable damage" of docs/internals/storage-format.md. */
async function isUndetectable(fs: MemoryFileSystem, image: Image, lastBatch): Promise<boolean> {
  const isIntact = (name: string, start?: number, end?: number) =>
    isDeepStrictEqual(
      fs.contentOf(`${FOLDER}/${name}`)?.subarray(start, end),
      image.fs.contentOf(`${FOLDER}/${name}`)?.subarray(start, end),
    );
  const { file, offsetBytes, batchBytes, hardState } = lastBatch;
  if (image.isClosed && isIntact('closing-mark')) return false;
  if (isNewer(image.model.votes[0], hardState) && !isIntact('term-and-vote')) return true;
  // A segment's header is written with its first batch.
  const start = offsetBytes === SEGMENT_HEADER_BYTES ? 0 : offsetBytes;
  const written = image.fs.contentOf(`${FOLDER}/${file}`).subarray(0, offsetBytes + batchBytes);
  const bytes = fs.contentOf(`${FOLDER}/${file}`) ?? new Uint8Array(0);
  const end = written.length;
  const changes = written.map((byte, at) => byte ^ (bytes[at] ?? 0)).filter(Boolean);
  if (changes.length === 1 && (changes[0] & (changes[0] - 1)) === 0) return false;
  const isZeroed = (from: number, to: number) =>
    written.subarray(from, to).some(Boolean) && !bytes.subarray(from, to).some(Boolean);
  // A file that ends inside the last batch is corrupt, unless zeros precede its end.
  const isCutShort = bytes.length > start && bytes.length < end && bytes.at(-1) !== 0;
  if (isCutShort && !written.some((byte, at) => byte !== 0 && bytes[at] === 0)) return false;
  let isTornLike = isZeroed(end - TRAILER_BYTES, end);
  for (let at = start - (start % SECTOR_BYTES); at < end; at += SECTOR_BYTES)
    isTornLike ||= isZeroed(Math.max(at, start), Math.min(at + SECTOR_BYTES, end));
  // Zeros in an earlier batch are detected as long as the last one has its head or its trailer.
  const hasCopy =
    isIntact(file, offsetBytes, offsetBytes + TRAILER_BYTES) || isIntact(file, end - TRAILER_BYTES, end);
  isTornLike ||= !hasCopy && written.some((byte, at) => at < start && byte !== 0 && !bytes[at]);
  if (!isTornLike) return false;
  const { sizeBytes } = await image.fs.stat(`${FOLDER}/${file}`);
  const isSegmentLost = bytes.length < sizeBytes || bytes.every((byte) => byte === bytes[0]);
  return !(
    isSegmentLost &&
    isIntact('newest-segments') &&
    (await readNote(fs, FOLDER))?.written.name === file
  );
}
