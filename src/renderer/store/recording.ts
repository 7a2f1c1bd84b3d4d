// A tape in a file that somebody opened. Its text is kept in blobs, and a part is parsed when it is shown.

import { isGzip } from '../../../engine/protocol/bytes/gzip.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { RequestList } from '../../analysis/model/client-request.ts';
import type { ClusterView, Judgement, LessonView } from '../../analysis/model/cluster-view.ts';
import type { DiagnosisView, FindingView } from '../../analysis/model/finding-view.ts';
import type { TapeHeader, TapeVerdict, TestOutcome } from '../../analysis/model/recording-line.ts';
import { profilesIn } from '../../analysis/model/reported.ts';
import { type NumberedLine, ownNames, type Tape, TapeParser } from '../../analysis/recording/reader.ts';
import { pastLimit, RECORDING_LIMITS } from '../../analysis/recording/recording-error.ts';
import { operationsOfLines } from '../../analysis/timeline/client-operations.ts';
import { type Outline, OutlineBuilder } from '../../analysis/timeline/outline.ts';
import type { ClientsVerdict } from '../../checkers/recording/recorded-clients.ts';
import { RULE_TEXTS } from '../../checkers/recording/rules.ts';
import { CommandLog } from '../../playback/command-log.ts';
import { mayNeedDiagnosis, viewDiagnosis } from '../../playback/diagnosis-view.ts';
import { TapeIndex, type TapePlace } from '../../playback/recording-index.ts';
import type { TapeChunk } from '../../playback/trim-recording.ts';
import { tapeInPage } from '../../shared/tape-page.ts';
import { readFileLines } from '../browser/read-file.ts';
import { namesIn } from '../model/text/appearance.ts';
import type { TapeSource } from './chunk-cache.ts';

/** A place and the rows from there to the next place. */
interface FilePlace extends TapePlace {
  rows: Blob;
}

interface FileTape {
  header: TapeHeader;
  places: readonly FilePlace[];
}

export interface Recording extends TapeSource {
  title: string;
  all: Outline;
  /** The last lesson in it. */
  lesson: LessonView | null;
  /** The promise that was broken in it. */
  broken: Judgement['broken'];
  /** Violations first, then hints, each in order of time. */
  findings?: readonly FindingView[];
  /** The explanation of a failed test, or of a run in which the clients made no progress. */
  diagnosis?: DiagnosisView | null;
  /** Whether it has the applies that the tester received. */
  hasApplies?: boolean;
  /** Whether it is the recording of a test or of a run of `quorumlab lab`. */
  isTest: boolean;
  outcome: TestOutcome | undefined;
  /** The Unix time in milliseconds from which its lines count. */
  startedAt: number;
  /** Whether its nodes are those of another Raft implementation. */
  isThirdParty: boolean;
  commands: CommandLog;
  /** The requests of other programs, if it has any. */
  requests?: RequestList | undefined;
  names: ReadonlyMap<NodeId, string>;
  /** What came of judging the lines of its clients. Null when `quorumlab check` or the panel that recorded it has done that. */
  clients: Omit<ClientsVerdict, 'shown'> | null;
  /** What `quorumlab check` says, if it has made this, or the violation of `clients`. `shows`: in milliseconds since 1970. */
  verdict: TapeVerdict | null;
  /** What the reader skipped or reinterpreted. */
  notices?: readonly string[];
  /** The first thing that the checks need but that was not understood, with its line. */
  doubt?: string | null;
}

const PAGE_START = /^<(?:!doctype|html|!--)/i;
const PAGE_START_BYTES = 16;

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

/** Returns the compressed recording of an exported page, and any other file as it is. */
export async function outOfPage(file: Blob): Promise<Blob> {
  if (!PAGE_START.test(await file.slice(0, PAGE_START_BYTES).text())) return file;
  const packed = tapeInPage(await file.text());
  if (packed === null) throw new Error('The file is a web page that contains no recording.');
  const text = atob(packed);
  return new Blob([new Uint8Array(text.length).map((_, at) => text.charCodeAt(at))]);
}

/** The tape that a file holds, also where it is compressed, or a page that plays it. */
export async function unpacked(source: Blob): Promise<Blob> {
  const file = await outOfPage(source);
  if (!isGzip(new Uint8Array(await file.slice(0, 2).arrayBuffer()))) return file;
  return await new Response(file.stream().pipeThrough(new DecompressionStream('gzip'))).blob().catch(() => {
    throw new Error(
      'The gzip file is corrupt, truncated or concatenated from several files. Decompress it and try again.',
    );
  });
}

/**
 * `goOn` hears how much is read, from 0 to 1, and says whether the rest is wanted; null when it was not. Throws a
 * TapeError that names the line of a file that is no tape.
 */
export async function openRecording(
  file: Blob,
  name: string,
  goOn: (share: number) => boolean = () => true,
): Promise<Recording | null> {
  const commands = new CommandLog();
  // A tape that does not say when it began shows how long it has run. From the first midnight that is after 0 in every time zone.
  const index = new TapeIndex(new Date(1970, 0, 2).getTime(), ({ item }) => commands.add(item));
  const places: FilePlace[] = [];
  let current: TapePlace | null = null;
  let rows: string[] = [];
  const endPlace = (): void => {
    if (current !== null) places.push({ ...current, rows: new Blob([rows.join('\n')]) });
    rows = [];
  };
  const isRead = await eachRow(file, goOn, (row) => {
    const place = index.add(row);
    if (place !== null) {
      endPlace();
      current = place;
    }
    if (current !== null && index.isOrdered && !index.isAtRequests && row !== '') rows.push(row);
  });
  if (!isRead) return null;
  endPlace();
  const header = index.header();
  const remarks = { notices: index.notices(), doubt: index.doubt };
  if (!index.isOrdered) {
    const ordered = await sorted(file, goOn);
    const recording = ordered && (await openRecording(ordered, name, goOn));
    return recording && { ...recording, ...remarks, doubt: remarks.doubt ?? recording.doubt ?? null };
  }
  if (places.length === 0) throw new Error('The file has a header but no records.');
  const title = header.title ?? name.replace(/(\.tape)?\.\w+(\.gz)?$/, '');
  const checked = checkedParts(index);
  const whole = mayNeedDiagnosis(header, index.outcome) ? await readWhole(file, goOn) : undefined;
  if (whole === null) return null;
  const diagnosis = whole === undefined ? null : viewDiagnosis(header, whole.lines);
  const tape = { header, places };
  return {
    ...checked,
    diagnosis,
    isTest: checked.isTest || diagnosis !== null,
    ...remarks,
    title,
    commands,
    outline: async () => checked.all,
    chunk: (at) => chunkOf(tape, at),
  };
}

/** Runs the checks on an index that has read the last row. */
function checkedParts(index: TapeIndex): Omit<Recording, keyof TapeSource | 'title' | 'commands'> {
  const header = index.header();
  const end = index.end();
  const clients = header.verdict === undefined && end?.judgement === undefined ? index.judgeClients() : null;
  const witnessed = clients?.shown && {
    operations: operationsOfLines(clients.shown.lines, header.startedAt),
  };
  const verdict = sinceEpoch(header.verdict ?? violationOf(clients), header);
  const [ofNodes, ofClients] = [index.judgeNodes(), brokenIn(verdict)];
  const first =
    clients !== null && ofNodes !== null && ofNodes.to <= (ofClients?.to ?? ofNodes.to) ? ofNodes : ofClients;
  const findings = withClientFinding(index.findings(), ofClients);
  const outline = index.outline();
  const requests = index.requests.list();
  const marked = new OutlineBuilder(outline);
  // A history without nodes shows its violation in the diagram.
  if (outline.spans.length > 0) marked.addFindings(findings);
  return {
    all: {
      ...outline,
      ...witnessed,
      marks: marked.outline().marks.toSorted((left, right) => left.at - right.at),
    },
    findings,
    requests: requests.requests.length > 0 ? requests : undefined,
    isTest: index.outcome !== undefined || index.hasAnswers,
    outcome: index.outcome,
    hasApplies: header.observed?.includes('applies') ?? false,
    startedAt: header.startedAt,
    isThirdParty: end !== null && profilesIn(end).some(({ isPartial }) => isPartial),
    lesson: index.lesson,
    broken: end?.judgement?.broken ?? first ?? ofNodes,
    clients: clients && { result: clients.result, operations: clients.operations, reason: clients.reason },
    names: namesOf(header, end),
    verdict,
  };
}

function withClientFinding(
  findings: readonly FindingView[],
  broken: Judgement['broken'],
): readonly FindingView[] {
  if (broken === null) return findings;
  const finding: FindingView = {
    ...RULE_TEXTS.linearizable,
    rule: 'linearizable',
    isHint: false,
    sentences: [`${broken.message.charAt(0).toUpperCase()}${broken.message.slice(1)}.`],
    nodeId: null,
    at: broken.to,
    count: 1,
    index: null,
    witnesses: [],
  };
  return [...findings, finding].sort(
    (left, right) => Number(left.isHint) - Number(right.isHint) || left.at - right.at,
  );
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
  take: (row: string) => void,
): Promise<boolean> {
  let isWanted = true;
  const onProgress = (share: number): void => {
    isWanted &&= goOn(share);
  };
  for await (const row of readFileLines(file, 'recording', onProgress)) {
    if (!isWanted) return false;
    take(row);
  }
  return isWanted;
}

/** Logs of several nodes, one after the other in a file. Null when the rest was not wanted. */
async function sorted(file: Blob, goOn: (share: number) => boolean): Promise<Blob | null> {
  const tape = await readWhole(file, goOn);
  return (
    tape &&
    new Blob([tape.header, ...tape.lines.map(({ line }) => line)].map((line) => `${JSON.stringify(line)}\n`))
  );
}

/** Reads all records into memory, in order of time. Returns null if reading was canceled. */
async function readWhole(file: Blob, goOn: (share: number) => boolean): Promise<Tape | null> {
  const parser = new TapeParser();
  const records: NumberedLine[] = [];
  const isRead = await eachRow(file, goOn, (row) => {
    const record = parser.parse(row);
    if (record !== null && records.push(record) > RECORDING_LIMITS.records)
      throw pastLimit(record.number, 'records');
  });
  return isRead ? parser.tapeOf(records) : null;
}

async function chunkOf({ header, places }: FileTape, at: number): Promise<TapeChunk> {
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
  const rows = await place.rows.text();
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
