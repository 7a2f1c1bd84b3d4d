// Detects times in another unit or field. They are an error if they affect the order of lines, and a notice otherwise.
import type { TapeHeader } from '../model/recording-line.ts';
import { TapeError } from './recording-error.ts';
import type { Fields } from './row-object.ts';

const OTHER_TIME_FIELDS = ['time', 'ts', 'timestamp', 'Time', 'Timestamp'];
/** Without it, ISO 8601 times compare as text even if their fractions differ in length. */
const TIME_ZONE = /(?:Z|[+-]\d\d:\d\d)$/;

/** The unit in which `time` is a Unix time between the years 2001 and 2286. */
export function unixUnitOf(time: number): 'seconds' | 'milliseconds' | 'microseconds' | null {
  if (time >= 1e9 && time < 1e10) return 'seconds';
  if (time >= 1e12 && time < 1e13) return 'milliseconds';
  return time >= 1e15 ? 'microseconds' : null;
}

function wrongUnit(startedAt: number): string | null {
  const unit = unixUnitOf(startedAt);
  if (unit === null || unit === 'milliseconds') return null;
  const date = unit === 'seconds' ? 'in 1970' : 'far in the future';
  return `"startedAt" is ${date}, so it appears to be in ${unit}; it must be a Unix time in milliseconds`;
}

export class TimeUnits {
  readonly notices: string[] = [];
  #first: { startedAt: number; number: number } | null = null;
  #isShifted = false;
  #hasTime = false;
  #otherTime: number | string | null = null;

  checkHeader({ startedAt }: TapeHeader, number: number): void {
    const problem = wrongUnit(startedAt);
    if (this.#first === null) {
      this.#first = { startedAt, number };
      if (problem !== null) this.notices.push(`line ${number}: ${problem}`);
      return;
    }
    const first = this.#first;
    this.#isShifted = first.startedAt !== 0 && startedAt !== 0 && startedAt !== first.startedAt;
    if (!this.#isShifted) return;
    const earlier = wrongUnit(first.startedAt);
    if (earlier !== null) throw new TapeError(first.number, earlier);
    if (problem !== null) throw new TapeError(number, problem);
  }

  /** `line`: before it is given a default time. */
  checkLine(line: Fields, number: number): void {
    if (typeof line.t === 'number') this.#checkTime(line.t, line.frame !== undefined, number);
    else if (line.n !== undefined || line.process !== undefined) this.#checkOtherTime(line, number);
  }

  #checkTime(t: number, isFrame: boolean, number: number): void {
    if (this.#isShifted && t >= 1e12)
      throw new TapeError(
        number,
        '"t" appears to be a Unix time, but counts from "startedAt"; remove "startedAt"',
      );
    if (this.#hasTime) return;
    this.#hasTime = true;
    const unit = unixUnitOf(t);
    if (!isFrame && unit !== null && unit !== 'milliseconds')
      this.notices.push(`line ${number}: "t" appears to be in ${unit}, but is read as milliseconds`);
  }

  #checkOtherTime(line: Fields, number: number): void {
    const field = OTHER_TIME_FIELDS.find((name) => line[name] !== undefined);
    const time = field === undefined ? null : line[field];
    if (typeof time !== 'number' && typeof time !== 'string') return;
    const value = typeof time === 'string' ? Number(time) || time.replace(TIME_ZONE, '') : time;
    const advice = `a recording needs "t", in milliseconds, instead of "${field}"`;
    if (this.#otherTime === null) this.notices.push(`line ${number}: using the order of the file; ${advice}`);
    else if (value < this.#otherTime)
      throw new TapeError(number, `the lines are not in order of time; ${advice}`);
    this.#otherTime = value;
  }
}
