// Decides whether the first row of a CSV file is certainly an item. Fields are in lower case.
import { UsageError } from '../../../shared/usage-error.ts';
import { COMMENT } from './csv-layout.ts';

type Row = readonly string[];

/** Years, dates and times name the columns of a report. */
const PERIOD =
  /^(19|20)\d\d$|^(\d{4}[-/.]\d\d?|\d\d?[-/.](\d\d?[-/.])?\d{4}|\d\d?[-/]\d\d?|\d\d\.\d\d\.\d\d|\d\d?:\d\d)([-/. t:+z][-\d/. t:+z]*)?$|^20\d\d[-/]20\d\d$/;
/** A number with a sign, separators and an exponent, which also matches an IPv4 address. */
const NUMBER = /^[-+−]?[.,]?\d[\d.,'’_\s]*(e[-+]?\d+)?$/;
/** Digits among other symbols, as in `65+` or `555-0100`. */
const DIGITS_WITHOUT_LETTERS = /^[^\p{L}\d]*\d[^\p{L}]*$/u;
/** An IPv6 address or UUID, a JSON literal, object or array, a URL, an email address, and an absolute path. */
const LITERAL =
  /^[\da-f]{8}(-[\da-f]{4}){3}-|^[\da-f]{0,4}(:[\da-f]{0,4}){2,7}$|^(true|false|null)$|^\{|^\[[^\p{L}]|:\/\/|\w@\w|^\/\S/u;
/** A key such as user:1 or session:9f2c:name. */
const KEY_WITH_ID = /^\p{L}\S*:\d\S*$/u;

/** Thrown for a first row that may be a header or an item. */
export class AmbiguousFirstRow extends UsageError {
  /** The line and the text of the row, as a sentence without a period. */
  readonly finding: string;

  constructor(finding: string) {
    super(`${finding}. Pass --header to skip it, or --no-header to store it`);
    this.finding = finding;
  }
}

/** Returns whether the row could name the columns, like `name,price` above `apples,3`. */
export function couldBeHeader([key = '', value = '']: Row, below: readonly Row[]): boolean {
  if (COMMENT.test(key) || areNumberedColumns(key, value)) return true;
  if (cannotNameColumn(key) || KEY_WITH_ID.test(key)) return false;
  // Above keys such as 1, 2 and 3, the row `id,100` is a header.
  const keys = below.flatMap(([each]) => each || []);
  return !cannotNameColumn(value) || (keys.length > 1 && keys.every(looksLikeData));
}

function looksLikeData(field: string): boolean {
  return cannotNameColumn(field) || PERIOD.test(field) || DIGITS_WITHOUT_LETTERS.test(field);
}

function cannotNameColumn(field: string): boolean {
  return (NUMBER.test(field) || LITERAL.test(field)) && !PERIOD.test(field);
}

/** Matches the numbers that pandas and Spark give to columns: `0,1` and `_1,_2`. */
function areNumberedColumns(key: string, value: string): boolean {
  const [, stem = '', number] = /^(\D*)([01])$/.exec(key) ?? [];
  return number !== undefined && key !== '1' && value === `${stem}${Number(number) + 1}`;
}
