// Decides whether a CSV row is a header, and which columns it names. A row that could be either is rejected.
import { AmbiguousFirstRow, couldBeHeader } from './csv-first-row.ts';
import { isHeader, namesOf } from './csv-layout.ts';
import { failAt, type ItemList, quoted } from './item-list.ts';

export const PLAIN_COLUMNS: readonly string[] = ['key', 'value'];
export const COLUMNS: readonly string[] = [...PLAIN_COLUMNS, 'expires_at', 'ttl_ms'];
/** Ignoring such a column would drop an expiry or store encoded text. */
const MISNAMED_COLUMN = /^(ttl|p?expir|time.?to.?live|(key.?|value.?)?encoding$)|[ _-]ttl/;
const NAME_CHARACTERS_MAX = 1000;

export function columnNames(row: readonly string[]): string[] {
  return namesOf(row.map((field) => field.slice(0, NAME_CHARACTERS_MAX)));
}

export interface HeaderContext {
  /** The value of --header or --no-header. */
  header: boolean | undefined;
  /** The user's answer to whether this row is a header. */
  isFirstRowHeader: boolean | undefined;
  /** Whether one comment or title precedes the row, which may be the line that --header refers to. */
  followsTitle: boolean;
  /** The first rows below the row. */
  below: readonly (readonly string[])[];
}

/** Returns the columns if the first row is a header, or null if it is an item. */
export function readHeader(
  row: readonly string[],
  line: number,
  { header, isFirstRowHeader, followsTitle, below }: HeaderContext,
  list: ItemList,
): readonly string[] | null {
  if (header === false) return null;
  const names = columnNames(row);
  if (isHeader(names)) return checkedColumns(names, line, list);
  if (names[0] === '' && names[1] && names[2])
    failAt(
      line,
      'column 1 has no header. Remove it (in pandas, pass index=False), or name the other columns key and value',
    );
  const namesKeyOrValue = /^keys?$/.test(names[0] ?? '') || /^val(ues?)?$/.test(names[1] ?? '');
  if (header && (!followsTitle || namesKeyOrValue || !list.acceptsText(row[1] ?? ''))) return PLAIN_COLUMNS;
  if (row.length < 2 || !couldBeHeader(names, below.map(columnNames))) return null;
  if (isFirstRowHeader !== undefined) return isFirstRowHeader ? PLAIN_COLUMNS : null;
  const finding = `the row ${quoted(row.slice(0, 2).join(','))} may be a header`;
  if (!header) throw new AmbiguousFirstRow(`line ${line}: ${finding}`);
  return failAt(
    line,
    `${finding}. Remove the line above it, and pass --header to skip it, or --no-header to store it`,
  );
}

/** Returns a name for each column. The name is empty if the column must be blank. */
function checkedColumns(names: readonly string[], line: number, list: ItemList): string[] {
  const firstNamed = names.findIndex((name) => name !== '');
  if (firstNamed > 0) list.notice(line, 'column 1 has no header and was ignored as a row index');
  for (const [at, name] of names.entries()) {
    if (COLUMNS.includes(name)) {
      if (names.indexOf(name) < at)
        failAt(line, `the column ${quoted(name)} is repeated. Remove one of them`);
    } else if (MISNAMED_COLUMN.test(name)) {
      failAt(
        line,
        `the column ${quoted(name)} is unknown. Remove it, or use one of ${COLUMNS.join(', ')}; times are in milliseconds`,
      );
    } else if (name !== '') list.notice(line, `the column ${quoted(name)} was ignored`);
  }
  return names.map((name, at) => (at === 0 && firstNamed > 0 ? 'index' : name));
}
