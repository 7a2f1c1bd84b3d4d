// Splits the rows of a file into the header and the records of a recording, and skips other program output.

import { parseJson } from '../../../engine/protocol/bytes/parse-json.ts';
import type { TapeHeader, TapeLine } from '../model/recording-line.ts';
import { inCausalOrder } from './causal-order.ts';
import { hasTooManyValues } from './json-size.ts';
import { recordInText } from './log-lines.ts';
import { Normalizer } from './normalize.ts';
import { HEADER_WANTED, isHeader, parseHeader, parseLine } from './parse-line.ts';
import { pastLimit, quoted, RECORDING_LIMITS, TapeError } from './recording-error.ts';
import { type Fields, hasRecordField, isUnfinished, objectIn } from './row-object.ts';
import { SavedParts } from './saved-parts.ts';
import { TimeUnits } from './time-units.ts';

/** A line of the file, counted from 1. */
export interface NumberedLine {
  number: number;
  line: TapeLine;
}

export interface Tape {
  header: TapeHeader;
  /** In order of time. */
  lines: readonly NumberedLine[];
  /** The first thing that a check needs but that was not understood, with its line. */
  doubt?: string;
}

/** Throws a TapeError that names the line and what is wrong with it. */
export function readTape(text: string): Tape {
  const parser = new TapeParser();
  const lines: NumberedLine[] = [];
  for (const row of text.split('\n')) {
    const line = parser.parse(row);
    if (line !== null) lines.push(line);
  }
  return parser.tapeOf(lines);
}

/** Objects in a header, itself among them. */
const HEADER_OBJECTS_MAX = 20;
const UNLISTED_NOTICES_MAX = 5;

/** Where the header begins with which a row ends, whatever the order of its fields; 0 when there is none. */
function headerIn(row: string): number {
  let at = row.includes('"tape"') ? row.length : 0;
  for (let tries = 0; at > 0 && tries < HEADER_OBJECTS_MAX; tries++) {
    at = row.lastIndexOf('{', at - 1);
    if (at > 0 && isHeader(row.slice(at))) return at;
  }
  return 0;
}

/** Whether the line holds the header of a recording of any version, also behind a prefix. */
export function startsRecording(line: string): boolean {
  if (!line.includes('"tape"') || hasTooManyValues(line)) return false;
  return (parseJson<{ tape?: unknown } | null>(objectIn(line)?.text ?? '')?.tape ?? null) !== null;
}

/** Counts the lines of one kind, for a notice. */
class LineCount {
  count = 0;
  first = 0;

  add(number: number): void {
    this.count += 1;
    this.first ||= number;
  }

  notice(sentence: (lines: string) => string): string[] {
    if (this.count === 0) return [];
    if (this.count === 1) return [`${sentence('1 line')} (line ${this.first})`];
    return [`${sentence(`${this.count.toLocaleString('en-US')} lines`)} (the first is line ${this.first})`];
  }
}

/** Takes a tape row by row, however long it is. */
export class TapeParser {
  #header: TapeHeader | null = null;
  readonly #parts = new SavedParts();
  #number = 0;
  #lastTime = 0;
  /** Of the last whole picture. */
  #frameTime = Number.NEGATIVE_INFINITY;
  #isOrdered = true;
  /** A file may have several tapes. How much later than the first one the present one began. */
  #startMs = 0;
  /** The last row was the header of a tape that began at another time than the one before. */
  #isOtherRun = false;
  /** False when the file has several tapes that began at different times, have different nodes, or overlap. */
  isOne = true;
  /** The error of an unfinished object. It is forgiven at the end of a recording, where the writer was killed. */
  #cutOff: TapeError | null = null;
  /** How many headers of the current row are being split off. */
  #tornParts = 0;
  readonly #skipped = new LineCount();
  readonly #prefixed = new LineCount();
  readonly #truncated = new LineCount();
  readonly #textRecords = new LineCount();
  readonly #unclear = new LineCount();
  /** The first line of each node name, or null once the recording has introduced the node as a member. */
  readonly #firstUses = new Map<string, number | null>();
  readonly #names = new Set<string>();
  readonly #normalizer = new Normalizer();
  readonly #times = new TimeUnits();
  readonly #prepare = (line: Fields, number: number): void => {
    this.#normalizer.normalize(line, number);
    this.#times.checkLine(line, number);
  };

  get hasHeader(): boolean {
    return this.#header !== null;
  }

  /** The first thing that a check needs but that was not understood, with its line. */
  get doubt(): string | null {
    return this.#normalizer.doubt;
  }

  /** What a command should tell the user after the last row. The sentences are safe to print in a terminal. */
  notices(): readonly string[] {
    const cutOff = this.#cutOff;
    return [
      ...this.#skipped.notice((lines) => `skipped ${lines} without a record`),
      ...this.#prefixed.notice((lines) => `ignored a prefix on ${lines}`),
      ...this.#truncated.notice((lines) => `skipped ${lines} cut off before the next header`),
      ...this.#textRecords.notice((lines) => `read the name=value pairs of ${lines} as a record`),
      ...this.#unclear.notice(
        (lines) =>
          `did not check the fields in ${lines} of text; a record in text needs a listed node, a term, a role or a vote, and no peer`,
      ),
      ...this.#unlistedNotices(),
      ...this.#normalizer.notices,
      ...this.#times.notices,
      ...(cutOff === null
        ? []
        : [`ignoring the last line, which appears to be truncated: ${cutOff.message}`]),
    ];
  }

  /** The next row of the file; null where it holds nothing new. Throws a TapeError. */
  parse(row: string): NumberedLine | null {
    this.#number += 1;
    if (this.#number > RECORDING_LIMITS.lines) throw pastLimit(this.#number, 'lines');
    if (row.trim() === '') return null;
    if (this.#cutOff !== null) {
      if (!startsRecording(row)) throw this.#cutOff;
      this.#truncated.add(this.#cutOff.line);
      this.#cutOff = null;
    }
    const found = objectIn(row);
    if (this.#header === null) this.#parsePreamble(found?.text);
    else if (found === null) return this.#parseText(row, this.#header);
    else return this.#parseObject(found, this.#header);
    if (found?.hasPrefix && this.#header !== null) this.#prefixed.add(this.#number);
    return null;
  }

  /** Throws a TapeError if the file cannot end after the rows so far. */
  checkEnd(): void {
    // A line that has its line ending was written completely.
    if (this.#cutOff !== null && this.#cutOff.line < this.#number) throw this.#cutOff;
    if (this.#header !== null || this.#skipped.count === 0) return;
    throw new TapeError(this.#skipped.first, `no line holds a header; ${HEADER_WANTED}`);
  }

  #parseText(row: string, header: TapeHeader): NumberedLine | null {
    const record = recordInText(row);
    const { nodes } = header;
    // Debug output may use other names for the nodes than the recording does.
    const isUnclear =
      record === 'unclear' ||
      (typeof record?.n === 'string' && nodes.length > 0 && !this.#names.has(record.n));
    if (isUnclear) this.#unclear.add(this.#number);
    if (isUnclear || record === null) {
      this.#skipped.add(this.#number);
      return null;
    }
    this.#textRecords.add(this.#number);
    return this.#parseRow(JSON.stringify(record), header);
  }

  #noteNames(line: TapeLine): void {
    if (line.process !== undefined) return;
    const uses = this.#firstUses;
    for (const name of line.voters ?? []) uses.set(name, null);
    if (line.n !== undefined && (line.nodeProcess ?? line.status ?? line.event) !== undefined)
      uses.set(line.n, null);
    else if (line.n !== undefined && !uses.has(line.n)) uses.set(line.n, this.#number);
    const vote = line.status === undefined ? line.vote : null;
    if (typeof vote === 'string' && !uses.has(vote) && uses.size < RECORDING_LIMITS.nodes)
      uses.set(vote, this.#number);
  }

  /** A misspelled name counts as another node, which can cause a false violation. */
  #unlistedNotices(): string[] {
    const listed = this.#header?.nodes ?? [];
    if (listed.length === 0) return [];
    return [...this.#firstUses]
      .filter(([name, number]) => number !== null && !listed.includes(name))
      .slice(0, UNLISTED_NOTICES_MAX)
      .map(
        ([name, number]) =>
          `line ${number}: ${quoted(name)} is not in "nodes" in the header, so it counts as another node; correct the name or add it to the header`,
      );
  }

  /** Takes a row up to the first header. `text`: its object, if it has one. */
  #parsePreamble(text: string | undefined): void {
    if (text !== undefined && startsRecording(text)) {
      this.#header = this.#parseHeader(text);
      return;
    }
    if (text === undefined) {
      this.#skipped.add(this.#number);
      return;
    }
    try {
      parseHeader(text, this.#number);
    } catch (error) {
      // Structured loggers write objects too.
      if (!(error instanceof TapeError) || error.isSyntax || hasRecordField(text)) throw error;
    }
    this.#skipped.add(this.#number);
  }

  #parseHeader(text: string): TapeHeader {
    const header = parseHeader(text, this.#number);
    this.#times.checkHeader(header, this.#number);
    for (const name of header.nodes) this.#countNode(name);
    this.#normalizer.nodes = [...new Set([...this.#normalizer.nodes, ...header.nodes])];
    return header;
  }

  #countNode(name: string): void {
    if (this.#names.add(name).size > RECORDING_LIMITS.nodes) throw pastLimit(this.#number, 'nodes');
  }

  #parseObject(
    { text, hasPrefix }: { text: string; hasPrefix: boolean },
    header: TapeHeader,
  ): NumberedLine | null {
    if (hasPrefix) this.#prefixed.add(this.#number);
    try {
      return this.#parseRow(text, header);
    } catch (error) {
      if (!(error instanceof TapeError) || !error.isSyntax) throw error;
      return this.#parseTorn(text, error);
    }
  }

  /** Without a line end after its last row, a tape's end and the next one's header are one row. */
  #parseTorn(row: string, error: TapeError): NumberedLine | null {
    const end = headerIn(row);
    if (end === 0) {
      if (!isUnfinished(row)) throw error;
      this.#cutOff = error;
      return null;
    }
    if (++this.#tornParts > HEADER_OBJECTS_MAX) throw error;
    this.#number -= 1;
    const last = this.parse(row.slice(0, end));
    this.#number -= 1;
    this.parse(row.slice(end));
    this.#tornParts -= 1;
    return last;
  }

  #parseRow(row: string, header: TapeHeader): NumberedLine | null {
    const parsed = parseLine(row, this.#number, this.#lastTime - this.#startMs, this.#prepare);
    if (parsed === null) {
      this.#join(header, this.#parseHeader(row));
      return null;
    }
    if (parsed.n !== undefined && parsed.process === undefined) this.#countNode(parsed.n);
    for (const name of parsed.voters ?? []) this.#countNode(name);
    this.#noteNames(parsed);
    const moved = this.#startMs === 0 ? parsed : { ...parsed, t: parsed.t + this.#startMs };
    // The picture with which another run begins does not follow from this one.
    const line = this.#isOtherRun && moved.frame !== undefined ? { ...moved, isCut: true } : moved;
    this.#isOtherRun = false;
    if (this.#parts.repeats(line)) {
      this.isOne = false;
      return null;
    }
    if (line.frame !== undefined) this.#frameTime = line.t;
    // A line that follows a picture is not part of it, even when its time is earlier. So it counts from the picture on.
    const t = Math.max(line.t, this.#frameTime);
    this.#isOrdered &&= t >= this.#lastTime;
    this.#lastTime = t;
    if (t === line.t) return { number: this.#number, line };
    const lateMs = t - line.t + (typeof line.lateMs === 'number' ? line.lateMs : 0);
    return { number: this.#number, line: { ...line, t, ...(line.event && { lateMs }) } };
  }

  /** Begins the next tape of the file, as when `cat` has joined those of several nodes. */
  #join(first: TapeHeader, next: TapeHeader): void {
    // If one of them does not say when it began, both count from the same time.
    this.#frameTime = Number.NEGATIVE_INFINITY;
    const startMs = first.startedAt === 0 || next.startedAt === 0 ? 0 : next.startedAt - first.startedAt;
    this.#isOtherRun = startMs !== this.#startMs;
    this.#startMs = startMs;
    this.#isOrdered &&= this.#startMs >= this.#lastTime;
    this.#lastTime = this.#startMs;
    const nodes = [...new Set([...first.nodes, ...next.nodes])];
    this.isOne &&= this.#startMs === 0 && nodes.length === first.nodes.length;
    this.#header = { ...first, nodes };
  }

  /** `lines`: all that were parsed, or what was kept of them. Throws a TapeError for a file without a header. */
  tapeOf(lines: NumberedLine[]): Tape {
    this.checkEnd();
    const header = this.#header ?? parseHeader('');
    const [first] = lines;
    // The run that stands first may have been the later one.
    if (!this.isOne && first?.line.frame !== undefined)
      lines[0] = { ...first, line: { ...first.line, isCut: true } };
    const { doubt } = this;
    return {
      header,
      lines: this.#isOrdered ? lines : inCausalOrder(lines),
      ...(doubt !== null && { doubt }),
    };
  }
}
