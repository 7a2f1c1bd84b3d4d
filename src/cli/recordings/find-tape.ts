// Finds a tape by its path or the name of a built-in recording, and checks that the window can play it.
import { createReadStream, existsSync, statSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { TapeParser } from '../../analysis/recording/reader.ts';
import { readLines } from '../../backend/read-lines.ts';
import { TapeIndex } from '../../playback/recording-index.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { remark } from '../common/terminal.ts';
import { doesNotFit, HeapGuard } from './heap-guard.ts';
import { readRecords } from './read-records.ts';

export interface TapeName {
  /** A path, or the name of a built-in recording. */
  file: string;
  /** The folder of the built window. */
  rendererDir: string;
}

const SUFFIX = '.tape.jsonl.gz';

interface RowReader extends Pick<TapeIndex, 'header' | 'isOrdered' | 'notices' | 'doubt'> {
  add(row: string): unknown;
}

/** A file of that name goes before a built-in recording. */
export function pathOfTape({ file, rendererDir }: TapeName): string {
  const shipped = join(rendererDir, 'recordings', `${basename(file)}${SUFFIX}`);
  return !existsSync(file) && existsSync(shipped) ? shipped : file;
}

/** Returns the path of the tape, which may be compressed. Throws a UsageError when there is no such file, or it is no tape. */
export async function findTape(name: TapeName): Promise<string> {
  const found = await stat(pathOfTape(name)).catch(() => null);
  if (found !== null && !found.isFile() && !found.isDirectory()) {
    throw new UsageError(
      `cannot play ${name.file}: a pipe can be read only once. Save the recording to a file first.`,
    );
  }
  const { path } = await readTapeFile(name, () => new TapeIndex());
  return path;
}

/** The same, and the reader that was given the rows in order of time. */
export async function readTapeFile<Reader extends RowReader>(
  { file, rendererDir }: TapeName,
  newReader: () => Reader,
): Promise<{ path: string; reader: Reader }> {
  const path = pathOfTape({ file, rendererDir });
  try {
    if (statSync(path, { throwIfNoEntry: false }) === undefined) {
      const names = (await readdir(join(rendererDir, 'recordings'))).map((name) => basename(name, SUFFIX));
      throw new Error(`no such file. The built-in recordings are ${names.join(', ')}.`);
    }
    const reader = await feed(newReader(), readLines(createReadStream(path), 'recording'));
    for (const notice of reader.notices()) remark(notice);
    if (reader.doubt !== null) remark(reader.doubt);
    return { path, reader: reader.isOrdered ? reader : await feed(newReader(), sortedRows(path)) };
  } catch (error) {
    throw new UsageError(`cannot play ${file}: ${error instanceof Error ? error.message : error}`);
  }
}

/** Throws a TapeError for what is no tape. */
async function feed<Reader extends RowReader>(reader: Reader, rows: AsyncIterable<string>): Promise<Reader> {
  const heap = new HeapGuard();
  for await (const row of rows) {
    reader.add(row);
    if (heap.isFullAfter(row)) throw new Error(doesNotFit('recording'));
  }
  reader.header();
  return reader;
}

/** Of a file that holds the tapes of several nodes, one after the other. */
async function* sortedRows(path: string): AsyncIterable<string> {
  const tape = await readRecords(readLines(createReadStream(path), 'recording'), new TapeParser());
  yield JSON.stringify(tape.header);
  for (const { line } of tape.lines) yield JSON.stringify(line);
}
