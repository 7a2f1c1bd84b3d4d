// The keys that fit one filter, as far as they have been loaded. What is in sight is read again when the cluster changes.
import type { ByteString } from '../../../../engine/protocol/bytes/byte-string.ts';
import { firstWhere } from '../../../analysis/model/first-where.ts';
import type { CallArgument } from '../../../shared/contract.ts';
import type { KeyPage } from '../../../shared/key-view.ts';
import { sleep } from '../../browser/sleep.ts';
import { foldGroups, GROUP_KEYS_MIN, type ListRow } from './key-groups.ts';

const PAGE_ROWS = 500;
/** After rows were read again, the list rests for so many times as long as that took. After a failure it does not. */
const REST_SHARE = 4;

export type ListKeys = (asked: CallArgument<'keys:list'>) => Promise<KeyPage>;

export class KeyList {
  readonly filter: string;
  /** In the order of keys. Changed in place, because copying a million rows is slow. Each change raises `version`. */
  readonly rows: ListRow[] = [];
  version = 0;
  /** There may be more keys behind the last row. */
  hasMore = true;
  /** Why the last page did not come. */
  trouble: string | null = null;
  readonly #ask: ListKeys;
  readonly #listeners = new Set<() => void>();
  /** All up to this key is loaded. */
  #loadedTo: ByteString | null = null;
  #isLoading = false;
  #isRefreshing = false;
  #toRefresh: { first: number; count: number } | null = null;

  constructor(filter: string, ask: ListKeys) {
    this.filter = filter;
    this.#ask = async ({ after, limit }) =>
      foldGroups(await ask({ filter, after, limit: limit + GROUP_KEYS_MIN }), filter, limit);
  }

  /** Returns the unsubscribe. Without a listener nothing more is loaded. */
  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  /** Loads another page's worth of rows. A pattern that fits few keys may take many calls. */
  async more(): Promise<void> {
    if (this.#isLoading) return;
    this.#isLoading = true;
    if (this.trouble !== null) this.#changed(null);
    let wanted = this.rows.length + PAGE_ROWS;
    try {
      while (this.hasMore && this.rows.length < wanted && this.#listeners.size > 0) {
        const after = this.#loadedTo;
        const page = await this.#ask({ filter: this.filter, after, limit: PAGE_ROWS });
        if (after !== this.#loadedTo) {
          // The list has begun anew meanwhile.
          wanted = PAGE_ROWS;
          continue;
        }
        this.#put(after, page);
        this.#loadedTo = page.next ?? this.#loadedTo;
        this.hasMore = page.next !== null;
        this.#changed(null);
      }
    } catch (error) {
      this.#changed(error);
    } finally {
      this.#isLoading = false;
    }
  }

  /**
   * Reads some rows again, and finds keys that are new among them. While it reads, only the last wish is kept. For a pattern that
   * fits few keys the nodes look at very many, so it rests in between.
   */
  async refresh(first: number, count: number): Promise<void> {
    this.#toRefresh = { first, count };
    if (this.#isRefreshing) return;
    this.#isRefreshing = true;
    while (this.#toRefresh !== null && this.#listeners.size > 0) {
      const wish = this.#toRefresh;
      this.#toRefresh = null;
      const began = performance.now();
      try {
        await this.#refresh(wish);
        this.#changed(null);
        await sleep((performance.now() - began) * REST_SHARE);
      } catch (error) {
        this.#changed(error);
      }
    }
    this.#isRefreshing = false;
  }

  async #refresh({ first, count }: { first: number; count: number }): Promise<void> {
    let after = this.rows[first - 1]?.key ?? null;
    /** Rows from here on are out of sight, or not loaded yet. Null: all keys are. */
    const end = this.rows[first + count]?.key ?? (this.hasMore ? this.#loadedTo : null);
    let missing = Math.min(PAGE_ROWS, count + 1);
    let reachesEnd = false;
    do {
      const page = await this.#ask({ filter: this.filter, after, limit: missing });
      reachesEnd = this.#put(after, page);
      missing -= page.rows.length;
      after = page.next;
    } while (after !== null && missing > 0 && (end === null || after < end) && this.#listeners.size > 0);
    if (reachesEnd && !this.hasMore && missing <= 0 && after !== null) {
      // Keys were added behind the last one.
      this.hasMore = true;
      this.#loadedTo = after;
    }
    // All that was in sight has gone, and perhaps as many before it.
    if (first > 0 && this.rows.length <= first) this.#beginAnew();
  }

  #beginAnew(): void {
    this.rows.length = 0;
    this.#loadedTo = null;
    this.hasMore = true;
    void this.more();
  }

  /** The row before or behind a key, which need not be there any more. */
  step(key: ByteString | null, by: 1 | -1): { row: ListRow; at: number } | null {
    const behind = key === null ? 0 : this.#firstBehind(key);
    const isThere = this.rows[behind - 1]?.key === key;
    const at = by === 1 ? behind : behind - (isThere ? 2 : 1);
    const row = this.rows[at];
    return row === undefined ? null : { row, at };
  }

  /** Replaces all rows from behind `after` to the page's end. True when no row is left behind that. */
  #put(after: ByteString | null, { rows, next }: KeyPage): boolean {
    const from = after === null ? 0 : this.#firstBehind(after);
    const to = next === null ? this.rows.length : this.#firstBehind(next);
    this.rows.splice(from, to - from, ...rows);
    return from + rows.length === this.rows.length;
  }

  #firstBehind(key: ByteString): number {
    return firstWhere(this.rows, (row) => row.key > key);
  }

  #changed(error: unknown): void {
    this.trouble = error === null ? null : error instanceof Error ? error.message : String(error);
    this.version += 1;
    for (const listener of this.#listeners) listener();
  }
}
