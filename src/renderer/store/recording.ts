// A tape in a file that somebody opened. What is looked at is read from the file when it is wanted.

import type { ClientsVerdict } from '../../../engine/analysis/checks/recording/recorded-clients.ts';
import type { ClusterView, Judgement, LessonView } from '../../../engine/analysis/model/cluster-view.ts';
import type { TapeHeader, TapeVerdict } from '../../../engine/analysis/model/recording-line.ts';
import { TapeIndex, type TapePlace } from '../../../engine/analysis/playback/recording-index.ts';
import type { TapeChunk } from '../../../engine/analysis/playback/trim-recording.ts';
import { ownNames, readTape } from '../../../engine/analysis/recording/reader.ts';
import { operationsOfLines } from '../../../engine/analysis/timeline/client-operations.ts';
import type { Outline } from '../../../engine/analysis/timeline/outline.ts';
import { isGzip } from '../../../engine/protocol/bytes/gzip.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { tapeInPage } from '../../shared/tape-page.ts';
import { namesIn } from '../model/text/appearance.ts';
import type { TapeSource } from './chunk-cache.ts';

/** A place and the byte of the file at which it begins. */
interface FilePlace extends TapePlace {
  offset: number;
}

interface FileTape {
  file: Blob;
  header: TapeHeader;
  places: readonly FilePlace[];
  outline: Outline;
}

export interface Recording extends TapeSource {
  title: string;
  all: Outline;
  /** The last lesson in it. */
  lesson: LessonView | null;
  /** The promise that was broken in it. */
  broken: Judgement['broken'];
  names: ReadonlyMap<NodeId, string>;
  /** What came of judging the lines of its clients. Null when `quorumlab check` or the panel that recorded it has done that. */
  clients: Omit<ClientsVerdict, 'shown'> | null;
  /** What `quorumlab check` says, if it has made this, or the violation of `clients`. `shows`: in milliseconds since 1970. */
  verdict: TapeVerdict | null;
}

const PAGE_BEGIN = '<'.charCodeAt(0);

/** Larger files are not copied, and must stay as they are while they are open. */
const COPY_BYTES_MAX = 256 * 1024 * 1024;

/** A browser reads nothing more of a file that has changed, as one does that a cluster still writes to. */
export async function copyOf(file: Blob): Promise<Blob> {
  if (file.size > COPY_BYTES_MAX) return file;
  const bytes = await file.arrayBuffer().catch(() => {
    throw new Error('The file cannot be read. If it is still being written, try again or open a copy.');
  });
  return new Blob([bytes]);
}

/** The tape that a file holds, also where it is compressed, or a page that plays it. */
export async function unpacked(file: Blob): Promise<Blob> {
  const begin = new Uint8Array(await file.slice(0, 2).arrayBuffer());
  if (begin[0] === PAGE_BEGIN) {
    const packed = tapeInPage(await file.text());
    if (packed === null) throw new Error('The file is a web page that contains no recording.');
    const text = atob(packed);
    const bytes = new Uint8Array(text.length).map((_, at) => text.charCodeAt(at));
    return await unpacked(new Blob([bytes]));
  }
  if (!isGzip(begin)) return file;
  return await new Response(file.stream().pipeThrough(new DecompressionStream('gzip'))).blob().catch(() => {
    throw new Error(
      'The gzip file is corrupt, truncated or concatenated from several files. Decompress it and try again.',
    );
  });
}

/** So much is read at once: a few frames' work, and the window moves on in between. */
const PIECE_BYTES = 512 * 1024;
const LINE_END = 10;

/**
 * `goOn` hears how much is read, from 0 to 1, and says whether the rest is wanted; null when it was not. Throws a
 * TapeError that names the line of a file that is no tape.
 */
export async function openRecording(
  file: Blob,
  name: string,
  goOn: (share: number) => boolean = () => true,
): Promise<Recording | null> {
  // A tape that does not say when it began shows how long it has run. From the first midnight that is after 0 in every time zone.
  const index = new TapeIndex(new Date(1970, 0, 2).getTime());
  const places: FilePlace[] = [];
  const isRead = await eachRow(file, goOn, (row, offset) => {
    const place = index.add(row);
    if (place !== null) places.push({ ...place, offset });
  });
  if (!isRead) return null;
  const header = index.header();
  if (!index.isOrdered) return await openRecording(sorted(await file.text()), name, goOn);
  if (places.length === 0) throw new Error('The file has a header but no records.');
  const end = index.end();
  const clients = header.verdict === undefined && end?.judgement === undefined ? index.judgeClients() : null;
  const witnessed = clients?.shown && {
    operations: operationsOfLines(clients.shown.lines, header.startedAt),
  };
  const all = { ...index.outline(), ...witnessed };
  const tape = { file, header, places, outline: all };
  const verdict = sinceEpoch(header.verdict ?? violationOf(clients), header);
  const [ofNodes, ofClients] = [index.judgeNodes(), brokenIn(verdict)];
  const first =
    clients !== null && ofNodes !== null && ofNodes.to <= (ofClients?.to ?? ofNodes.to) ? ofNodes : ofClients;
  return {
    title: header.title ?? name.replace(/(\.tape)?\.\w+(\.gz)?$/, ''),
    all,
    lesson: index.lesson,
    broken: end?.judgement?.broken ?? first ?? ofNodes,
    clients: clients && { result: clients.result, operations: clients.operations, reason: clients.reason },
    names: namesOf(header, end),
    verdict,
    outline: async () => all,
    chunk: (at) => chunkOf(tape, at),
  };
}

function violationOf(clients: ClientsVerdict | null): TapeVerdict | null {
  if (clients?.shown == null) return null;
  const { from, to } = clients.shown;
  return { result: 'violation', reason: clients.reason, shows: { from, to }, isTimed: true };
}

function sinceEpoch(verdict: TapeVerdict | null, { startedAt }: TapeHeader): TapeVerdict | null {
  if (verdict?.shows === undefined) return verdict;
  const { from, to } = verdict.shows;
  return { ...verdict, shows: { from: startedAt + from, to: startedAt + to } };
}

function brokenIn(verdict: TapeVerdict | null): Judgement['broken'] {
  if (verdict?.result !== 'violation' || verdict.shows === undefined) return null;
  return { rule: 'linearizable', message: verdict.reason, ...verdict.shows };
}

/** Tapes of others name their nodes at the beginning, ours where they tell of them. */
function namesOf(header: TapeHeader, end: ClusterView | null): ReadonlyMap<NodeId, string> {
  const names = ownNames(header);
  return names.size === 0 && end !== null ? namesIn(end) : names;
}

/** False when the rest was not wanted. */
async function eachRow(
  file: Blob,
  goOn: (share: number) => boolean,
  take: (row: string, offset: number) => void,
): Promise<boolean> {
  const decoder = new TextDecoder();
  let rest = new Uint8Array();
  for (let offset = 0; offset < file.size; offset += PIECE_BYTES) {
    const piece = new Uint8Array(await file.slice(offset, offset + PIECE_BYTES).arrayBuffer());
    const bytes = new Uint8Array(rest.length + piece.length);
    bytes.set(rest);
    bytes.set(piece, rest.length);
    const start = offset - rest.length;
    let from = 0;
    for (let end = bytes.indexOf(LINE_END); end >= 0; end = bytes.indexOf(LINE_END, from)) {
      take(decoder.decode(bytes.subarray(from, end)), start + from);
      from = end + 1;
    }
    rest = bytes.slice(from);
    if (!goOn(Math.min(1, (offset + PIECE_BYTES) / file.size))) return false;
  }
  if (rest.length > 0) take(decoder.decode(rest), file.size - rest.length);
  return true;
}

/** Logs of several nodes, one after the other in a file. */
function sorted(text: string): Blob {
  const { header, lines } = readTape(text);
  return new Blob([header, ...lines.map(({ line }) => line)].map((line) => `${JSON.stringify(line)}\n`));
}

async function chunkOf({ file, header, places }: FileTape, at: number): Promise<TapeChunk> {
  const position = Math.max(
    0,
    places.findLastIndex((place) => sinceOf(place) <= at),
  );
  const [place, next] = [places[position], places[position + 1]];
  if (place === undefined)
    return { from: header.startedAt, to: Number.POSITIVE_INFINITY, text: JSON.stringify(header) };
  const { frame: picture, underWay } = place;
  const frame = picture && { t: place.at - header.startedAt, frame: picture, underWay };
  const beginning = [header, ...(frame === null ? [] : [frame])].map((line) => `${JSON.stringify(line)}\n`);
  const rows = await file.slice(place.offset, next?.offset ?? file.size).text();
  const from = position === 0 ? Number.NEGATIVE_INFINITY : place.at;
  return {
    from,
    to: next === undefined ? Number.POSITIVE_INFINITY : sinceOf(next),
    text: beginning.join('') + rows,
  };
}

/** Whoever asks for a time that is not on the tape gets the place behind it. */
function sinceOf({ at, endedAt = at }: TapePlace): number {
  return Math.min(at, endedAt + 1);
}
