// Folds a large group of keys with a common prefix into one row. The rest of the group is skipped, not read.
import { type KeyPage, type KeyRow, PATTERN_CHARACTERS } from '../../../shared/key-view.ts';

export const GROUP_KEYS_MIN = 50;

export interface ListRow extends KeyRow {
  /** Set if the row stands for a group. `key` is then a position after the group's keys. */
  prefix?: string;
  firstKey?: string;
}

/** Folds the first `limit` keys. The page needs GROUP_KEYS_MIN more, which show whether the last group is large. */
export function foldGroups(page: KeyPage, filter: string, limit: number): KeyPage {
  const rows: ListRow[] = [];
  let at = 0;
  for (let row = page.rows[0]; row !== undefined && at < limit; row = page.rows[at]) {
    const prefix = groupPrefix(row.key, filter);
    const end = `${prefix}\xff`;
    const group = prefix && row.key < end ? page.rows.slice(at).filter(({ key }) => key < end) : [row];
    if (prefix && group.length >= GROUP_KEYS_MIN)
      rows.push({ ...row, key: end, prefix, firstKey: row.key, expiresAt: null });
    else rows.push(...group);
    at += group.length;
  }
  const last = rows.at(-1)?.key ?? '';
  const resumesAtLast = at < page.rows.length || (page.next !== null && page.next < last);
  return { rows, next: resumesAtLast ? last : page.next };
}

/** Returns the key up to the first separator after the filter, if that text is itself a valid prefix filter. */
function groupPrefix(key: string, filter: string): string | null {
  if (PATTERN_CHARACTERS.test(filter) || !key.startsWith(filter)) return null;
  const segment = /^\/?[\w.-]+[:/]/.exec(key.slice(filter.length));
  return segment && filter + segment[0];
}
