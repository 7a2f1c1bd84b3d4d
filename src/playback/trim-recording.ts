// Cuts a tape to the time between two moments, also one that is too long to be read at once.

import { withoutClientNames } from '../analysis/recording/client-names.ts';
import { readTape } from '../analysis/recording/reader.ts';
import { LATE_MS, lateReports } from './late-reports.ts';
import { Playback } from './playback.ts';

/** Both in milliseconds since 1970. */
export interface Stretch {
  from: number;
  to: number;
}

/** A part of a tape. It begins with the whole ClusterView, so that it can be shown without the parts before it. */
export interface TapeChunk {
  /** Milliseconds since 1970. */
  from: number;
  /** Where the next part begins. Null while this one is still being written. */
  to: number | null;
  text: string;
}

export interface ExcerptOptions {
  /** Keeps the client names of other programs, for a recording that also gets their requests. */
  withClientNames?: boolean;
}

/**
 * Put together, the texts are one tape. The folders of the nodes are not in it, since it is given to others. `chunkAt`: reads the
 * part with this moment. Rejects when nothing of that time is kept.
 */
export async function excerptOf(
  chunkAt: (at: number) => Promise<TapeChunk>,
  stretch: Stretch,
  options: ExcerptOptions = {},
): Promise<string[]> {
  const texts: string[] = [];
  for await (const text of excerptParts(chunkAt, stretch, options)) texts.push(text);
  return texts;
}

const DATA_DIR = /"dataDir":"((?:[^"\\]|\\.)+)"/g;

/** Errors of a disk name the folder too, also that of a node which has left since: it stood beside the others. */
function withoutFolders(text: string): string {
  const folders = new Set(Array.from(text.matchAll(DATA_DIR), ([, folder = '']) => folder));
  const parents = new Set([...folders].flatMap((folder) => /^(.{2,}\/)n\d+$/.exec(folder)?.[1] ?? []));
  const emptied = text.replaceAll(DATA_DIR, '"dataDir":""');
  const paths = [...[...folders].map((folder) => `${folder}/`), ...parents];
  return paths.reduce((rest, path) => rest.replaceAll(path, ''), emptied);
}

/** As `excerptOf`, one text at a time: all of a long tape can be gigabytes. */
export async function* excerptParts(
  chunkAt: (at: number) => Promise<TapeChunk>,
  { from, to }: Stretch,
  { withClientNames = false }: ExcerptOptions = {},
): AsyncGenerator<string> {
  const redacted = (text: string): string =>
    withoutFolders(withClientNames ? text : withoutClientNames(text));
  let last: string | null = null;
  let at: number | null = from;
  while (at !== null && at <= to) {
    const chunk = await chunkAt(at);
    // Nothing of the time in between is kept.
    if (chunk.from > to && last !== null) break;
    if (chunk.from > to) throw new Error('The recording no longer covers that time.');
    const isWhole = from <= chunk.from && chunk.to !== null && chunk.to <= to;
    const text = isWhole ? chunk.text : trimTape(chunk.text, { from, to });
    yield redacted(last === null || chunk.from > at ? withCut(text) : text);
    last = text;
    at = chunk.to;
  }
  if (last === null || at === null || at > to + LATE_MS) return;
  const saved = readTape(last);
  const told = lateReports(
    readTape((await chunkAt(at)).text),
    new Playback(saved).viewAt(to),
    saved.header.startedAt,
  );
  if (told.length > 0) yield redacted(textOf(told));
}

/** Says in the picture behind its header that it does not follow from lines before it, such as those of another saved part. */
function withCut(text: string): string {
  return text.replace(/\n\{("isCut":true,)?/, '\n{"isCut":true,');
}

/** The text that comes out begins with the picture at `from`. */
export function trimTape(text: string, { from, to }: Stretch): string {
  const tape = readTape(text);
  const { startedAt } = tape.header;
  const playback = new Playback(tape);
  const begin = Math.max(from, playback.from);
  const [first] = tape.lines;
  // Lines that were told late have the time of its own first picture, and stay lines: the outline is made of those.
  const own = from <= playback.from && first?.line.frame !== undefined ? first.line : null;
  const frame = own ?? { t: begin - startedAt, frame: playback.viewAt(begin) };
  const lines = tape.lines
    .filter((_, position) => own !== null || begin < (playback.lineTimes[position] ?? begin))
    .filter(({ line }) => line.t <= to - startedAt && line.frame === undefined);
  return textOf([
    tape.header,
    frame,
    ...lines.map(({ line }) => line),
    ...lateReports(tape, playback.viewAt(to), startedAt),
  ]);
}

function textOf(rows: readonly object[]): string {
  return rows.map((row) => `${JSON.stringify(row)}\n`).join('');
}
