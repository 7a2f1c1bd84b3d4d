// Indexes a tape of any length: finds the places from which it can be read, and makes an outline of the whole. Takes its
// rows one by one and keeps none of them.

import { NO_REQUESTS } from '../analysis/model/client-request.ts';
import type { ClusterItem, ClusterView, Judgement, LessonView } from '../analysis/model/cluster-view.ts';
import type { FindingView } from '../analysis/model/finding-view.ts';
import {
  CLOCKS_APART_MS,
  type TapeHeader,
  type TapeLine,
  type TestOutcome,
  type TimedItem,
  type UnderWay,
} from '../analysis/model/recording-line.ts';
import { type NumberedLine, TapeParser, TapeReader } from '../analysis/recording/reader.ts';
import { type TapeError, unreadableLine } from '../analysis/recording/recording-error.ts';
import { RecordedRequests } from '../analysis/recording/request-lines.ts';
import { reduceBatch } from '../analysis/reducer/reduce.ts';
import { ChosenOperations, ClientLines } from '../analysis/timeline/client-operations.ts';
import { type Outline, OutlineBuilder } from '../analysis/timeline/outline.ts';
import { JudgesInOrder } from '../checkers/recording/ordered-checks.ts';
import { type ClientsVerdict, RecordedClients } from '../checkers/recording/recorded-clients.ts';
import { FindingLog } from './finding-log.ts';

/** Where a reader can begin. */
export interface TapePlace {
  /** Milliseconds since 1970. */
  at: number;
  /** The picture before this place. Null when the tape has a frame there. */
  frame: ClusterView | null;
  /** Belongs to the `frame`. */
  underWay: readonly UnderWay[];
  /** Of the last line before it, where the time in between is not on the tape. */
  endedAt?: number;
}

/** So much without a picture of its own lies between two places: some 10 ms to read. */
const ROWS_MAX = 2500;
const CHARACTERS_MAX = 512 * 1024;
/** Items that are put into the picture at once. */
const ITEMS_MAX = 200;

export class TapeIndex {
  readonly #parser = new TapeParser();
  readonly #startedAt: number;
  readonly #told: (item: TimedItem) => void;
  #reader: TapeReader | null = null;
  #header: TapeHeader | null = null;
  #outline: OutlineBuilder | null = null;
  #view: ClusterView | null = null;
  #waiting: ClusterItem[] = [];
  readonly #clients = new ClientLines();
  readonly #operations = new ChosenOperations();
  #checker: { judges: JudgesInOrder; log: FindingLog } | null = null;
  #findings: readonly FindingView[] = [];
  #hasClients = false;
  readonly #recordedClients = new RecordedClients();
  /** Of a line that was not understood. It may name a node that only a later header lists. */
  #failure: TapeError | null = null;
  #hasFrames = false;
  #lineNumber = 0;
  #rows = 0;
  #characters = 0;
  #latest = Number.NEGATIVE_INFINITY;
  /** False: the rows must be put in order by `readTape` before they are indexed again. */
  isOrdered = true;
  /** The last lesson on the tape, as it was at its end. */
  lesson: LessonView | null = null;
  /** The result of the test that the recording covers. */
  outcome: TestOutcome | undefined;
  /** Whether the recording has `answer` lines, as those of `quorumlab lab` do. */
  hasAnswers = false;
  readonly requests = new RecordedRequests();
  /** Whether the last row held requests, which no place needs. */
  isAtRequests = false;

  /** `startedAt`: of a tape that does not say when it began, in milliseconds since 1970. `told`: hears every item. */
  constructor(startedAt = 0, told: (item: TimedItem) => void = () => {}) {
    this.#startedAt = startedAt;
    this.#told = told;
  }

  /** The place that this row begins; null when it goes on with the one before. Throws a TapeError. */
  add(row: string): TapePlace | null {
    const parsed = this.#parser.parse(row);
    const requests = parsed?.line.clientRequests;
    this.isAtRequests = requests !== undefined;
    if (requests !== undefined) this.requests.add(requests);
    const named = parsed?.line.namedRequest;
    if (named !== undefined) this.requests.add({ ...NO_REQUESTS, requests: [named.request] });
    if (!this.#parser.hasHeader || this.isAtRequests) return null;
    const reader = this.#reader ?? this.#begin();
    this.isOrdered &&= this.#parser.isOne;
    if (parsed === null || !this.isOrdered || this.#failure !== null) return null;
    this.#lineNumber = parsed.number;
    return this.#withLineNumber(() => this.#addLine(reader, parsed, row.length));
  }

  #withLineNumber<Result>(read: () => Result): Result {
    try {
      return read();
    } catch (error) {
      throw error instanceof TypeError ? unreadableLine(this.#lineNumber, error) : error;
    }
  }

  #addLine(reader: TapeReader, parsed: NumberedLine, characters: number): TapePlace | null {
    const { line } = parsed;
    const time = reader.timeOf(line);
    // What clients did is no part of the picture. It may be told late, and counts from where it stands.
    const at = line.process === undefined ? time : Math.max(time, this.#latest);
    this.#hasFrames ||= line.frame !== undefined;
    // Our nodes report a little late, and the frames say what was known when. Lines of others count by their times alone.
    this.isOrdered = at >= this.#latest - (this.#hasFrames ? CLOCKS_APART_MS : 0);
    const endedAt = this.#latest;
    this.#latest = Math.max(this.#latest, at);
    this.#rows += 1;
    this.#characters += characters;
    const cut = line.isCut === true && endedAt < at && this.#outline !== null ? line.frame : undefined;
    if (cut !== undefined) this.#outline?.afterCut(cut, { endedAt, at });
    const place = this.#placeAt(at, line.frame ?? null, reader);
    const operation = line.process === undefined ? null : this.#clients.add(line, time);
    if (operation !== null) this.#operations.add(operation);
    const items = this.#itemsOf(reader, parsed);
    for (const item of items) {
      this.#told({ at, item });
      this.#outline?.add(item, at);
      if (item.type === 'process') this.requests.addProcess(item.process);
      // One that was closed before its end has nothing to report.
      if (item.type === 'lesson') this.lesson = item.lesson ?? (this.lesson?.ended ? this.lesson : null);
      this.#waiting.push(item);
    }
    this.#recordedClients.add(parsed);
    this.#hasClients ||= line.process !== undefined;
    if (line.process === undefined) this.#check(line, items, at);
    if (this.#waiting.length >= ITEMS_MAX) this.#picture();
    return place !== null && cut !== undefined ? { ...place, endedAt } : place;
  }

  /** Throws a TapeError for a tape without one, and, after the last row, for a line that was not understood. */
  header(): TapeHeader {
    if (this.#failure !== null && this.isOrdered) throw this.#failure;
    this.#parser.checkEnd();
    if (this.#header !== null) return this.#header;
    const { header } = this.#parser.tapeOf([]);
    this.#header = { ...header, startedAt: header.startedAt || this.#startedAt };
    return this.#header;
  }

  /** After the last row: see `TapeParser.notices`. */
  notices(): readonly string[] {
    return this.#parser.notices();
  }

  /** After the last row: see `TapeParser.doubt`. Also covers the messages that the checks did not understand. */
  get doubt(): string | null {
    if (this.#parser.doubt !== null || !this.isOrdered) return this.#parser.doubt;
    return this.#checker?.judges.doubt(this.#hasClients) ?? null;
  }

  outline(): Outline {
    const outline = this.#outline?.outline() ?? { from: 0, to: 0, spans: [], marks: [], gaps: [] };
    const operations = [...this.#operations.all(), ...this.#clients.unanswered()];
    return { ...outline, operations, to: Math.max(outline.from, this.#latest) };
  }

  /** After the last row: the first rule that its nodes have broken. */
  judgeNodes(): Judgement['broken'] {
    return this.#checker?.judges.end() ?? null;
  }

  /** After the last row: the violations and hints about its nodes. */
  findings(): readonly FindingView[] {
    this.#checker?.judges.end();
    return this.#checker?.judges.isInvalid ? [] : this.#findings;
  }

  /** After the last row. */
  judgeClients(): ClientsVerdict {
    return this.#recordedClients.verdict(this.header());
  }

  /** The picture at its end; null for an empty tape. */
  end(): ClusterView | null {
    return this.#view === null ? null : this.#withLineNumber(() => this.#picture());
  }

  #check(line: TapeLine, items: readonly ClusterItem[], at: number): void {
    this.outcome = line.outcome ?? this.outcome;
    this.hasAnswers ||= line.answer !== undefined && items.some(({ type }) => type === 'call');
    this.#checker?.log.add({ number: this.#checker.judges.nextNumber, line }, items);
    this.#checker?.judges.add(line, at);
  }

  #begin(): TapeReader {
    this.#reader = new TapeReader(this.header());
    const log = new FindingLog(this.#reader);
    const judges = new JudgesInOrder(this.header(), (found) => {
      this.#findings = log.views(found);
    });
    this.#checker = { judges, log };
    this.#view = this.#reader.begin();
    return this.#reader;
  }

  #placeAt(at: number, frame: ClusterView | null, reader: TapeReader): TapePlace | null {
    const isFirst = this.#outline === null;
    if (isFirst) this.#outline = OutlineBuilder.from(frame ?? this.#picture(), at);
    const isNear = this.#rows < ROWS_MAX && this.#characters < CHARACTERS_MAX;
    if (frame === null && !isFirst && isNear) return null;
    this.#rows = 0;
    this.#characters = 0;
    const place =
      frame === null
        ? { at, frame: this.#picture(), underWay: reader.underWay() }
        : { at, frame: null, underWay: [] };
    if (frame !== null) {
      this.#waiting = [];
      this.#view = frame;
    }
    return place;
  }

  /** With everything that has happened so far. */
  #picture(): ClusterView {
    const view = this.#view as ClusterView;
    if (this.#waiting.length === 0) return view;
    const at = Math.max(view.at, this.#latest);
    const batch = { sequence: view.sequence + 1, at, dropped: 0, items: this.#waiting };
    this.#waiting = [];
    this.#view = reduceBatch(view, batch);
    return this.#view;
  }

  #itemsOf(reader: TapeReader, { number, line }: NumberedLine): ClusterItem[] {
    try {
      return reader.items(line);
    } catch (error) {
      this.#failure = unreadableLine(number, error);
      return [];
    }
  }
}
