// Decides from the rows below it whether the first row of a CSV file is certainly an item. Fields are in lower case.
import { COMMENT } from './csv-layout.ts';

type Row = readonly string[];

/** Years, dates and times name the columns of a report. */
const YEAR = /^(19|20)\d\d$/;
const DATE =
  /^(\d{4}[-/.]\d\d?|\d\d?[-/.](\d\d?[-/.])?\d{4}|\d\d?[-/]\d\d?|\d\d\.\d\d\.\d\d|\d\d?:\d\d)([-/. t:+z][-\d/. t:+z]*)?$|^20\d\d[-/]20\d\d$/;
/** A number, address or UUID, a JSON literal, object or array, a URL, an email address, and an absolute path. */
const NEVER_A_NAME =
  /^[^\p{L}\d]*\d[^\p{L}]*$|^[\d.+-]+e[+-]?\d+$|^[\da-f]{8}(-[\da-f]{4}){3}-|^[\da-f]{0,4}(:[\da-f]{0,4}){2,7}$|^(true|false|null)$|^\{|^\[[^\p{L}]|:\/\/|\w@\w|^\/\S/u;
/** A house number before or after a street. */
const STREET_ADDRESS = /^\d{1,5}\p{L}?,? +\d*\p{L}|^\p{L}[\p{L} .-]+ \d{1,3}\p{L}?(,|$)/u;
/** A name of several parts, such as db.host or app/port. */
const QUALIFIED_NAME = /^\p{L}[\p{L}\d_-]*([./])\p{L}[\p{L}\d_./-]*$/u;
const MISSING = /^(#?n\/a|nan?|null|none|-)$/;
const PREFIX = /^[^\s:/._-]+[:/._-](?=\S)/;
/** A key such as user:1 or order/7. */
const KEY_WITH_ID = /\p{L}[:/]\d/u;
/** A key such as user:alice, or a column such as dc:title. */
const NAMESPACED = /\p{L}:[^\s/]/u;
/** The end of a name such as user_id, which shares its prefix with the keys below it. */
const COLUMN_NOUN = /[:/._-](id|key|name|title|code|no|number|type)$/;

/** Returns whether the row could name the columns, like `name,price` above `apples,3`. */
export function couldBeHeader([key = '', value = '']: Row, below: readonly Row[]): boolean {
  if (COMMENT.test(key) || areNumberedColumns(key, value)) return true;
  const [keys = [], values = []] = [0, 1].map((at) => below.flatMap((row) => row[at] || []));
  if (isData(key) || hasPatternOf(key, keys) || sharesPrefix(key, keys) || hasKindOf(key, keys)) return false;
  // A year among numbers of its size is an ID, unless it heads a report such as `2024,Revenue`.
  if (YEAR.test(key) && isMostly(keys, isLongNumber) && !isMostly(values, isData)) return false;
  // The key differs from all others, as `id` does above 1, 2 and 3.
  if (keys.length > 1 && keys.every((each) => isData(each) || isPeriod(each))) return true;
  if (isData(value) || hasPatternOf(value, values)) return false;
  // A date heads a column of one kind of values, but not a list of settings.
  return !DATE.test(value) || isUniform(values.filter((each) => !MISSING.test(each)));
}

/** Returns whether at least half of the fields pass the test. */
function isMostly(column: Row, test: (field: string) => boolean): boolean {
  return column.length > 0 && 2 * column.filter(test).length >= column.length;
}

function isLongNumber(field: string): boolean {
  return /^\d{4,}$/.test(field);
}

function isPeriod(field: string): boolean {
  return YEAR.test(field) || DATE.test(field);
}

function isData(field: string): boolean {
  return !isPeriod(field) && NEVER_A_NAME.test(field);
}

/** Matches the names that pandas, R and spreadsheets give to columns: `0,1`, `V1,V2` and `Column1,Column2`. */
function areNumberedColumns(key: string, value: string): boolean {
  const [, stem = '', number] = /^(\D*)([01])$/.exec(key) ?? [];
  return number !== undefined && key !== '1' && value === `${stem}${Number(number) + 1}`;
}

/** Replaces each run of letters with `a`, and each run of digits with `0`. */
function patternOf(field: string): string {
  return field.replace(/\p{L}+/gu, 'a').replace(/\d+/g, '0');
}

/** Returns whether the field has digits, and most fields of its column have them in the same places. */
function hasPatternOf(field: string, column: Row): boolean {
  if (!/\d/.test(field) || column.length === 0) return false;
  if (YEAR.test(field)) return column.every((each) => YEAR.test(each));
  // The month 01.2024 has the pattern of the number 1.5.
  if (DATE.test(field)) return isMostly(column, (each) => DATE.test(each));
  const pattern = patternOf(field);
  return isMostly(column, (each) => patternOf(each) === pattern);
}

/** Returns whether the key and most of the others are street addresses, or names of several parts. */
function hasKindOf(key: string, keys: Row): boolean {
  if (STREET_ADDRESS.test(key)) return isMostly(keys, (each) => STREET_ADDRESS.test(each));
  const separator = QUALIFIED_NAME.exec(key)?.[1];
  return separator !== undefined && isMostly(keys, (each) => QUALIFIED_NAME.exec(each)?.[1] === separator);
}

function sharesPrefix(key: string, keys: Row): boolean {
  const [prefix] = PREFIX.exec(key) ?? [];
  if (prefix === undefined) return false;
  const isWordBreak = /[_-]$/.test(prefix);
  if (COLUMN_NOUN.test(key) && (isWordBreak || (keys.length > 0 && keys.every((each) => /\d$/.test(each)))))
    return false;
  if (KEY_WITH_ID.test(key)) return true;
  if (keys.some((each) => each.startsWith(prefix) && !isData(each))) return true;
  return NAMESPACED.test(key) && (keys.length === 0 || isMostly(keys, (each) => NAMESPACED.test(each)));
}

/** Returns whether at least two thirds of the values are data, such as numbers, or two thirds are not. */
function isUniform(values: Row): boolean {
  const data = values.filter((each) => NEVER_A_NAME.test(each)).length;
  return values.length > 0 && 3 * Math.max(data, values.length - data) >= 2 * values.length;
}
