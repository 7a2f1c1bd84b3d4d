// Collects the items of a bulk-set file, and applies the checks that are common to all formats.
import type { BulkItem } from '../../../../engine/client/client.ts';
import { type ItemSizes, refusalOfItem } from '../../../../engine/client/item-sizes.ts';
import { refusalToParse } from '../../../../engine/protocol/bytes/json-source.ts';
import { JsonText } from '../../../../engine/protocol/bytes/json-text.ts';
import { printable } from '../../../../engine/protocol/bytes/printable.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import { parseValue, type ValueFlags } from '../../common/values.ts';

/** Limits the text that a reader holds until it can interpret it, such as a quoted value. */
export const HELD_CHARACTERS_MAX = 64 * 1024 * 1024;
/** The end of 1970 in milliseconds. As seconds, it is in the year 2969. */
const END_OF_1970 = Date.UTC(1971, 0, 1);
const QUOTED_CHARACTERS_MAX = 60;
/** Parsing shorter JSON cannot exhaust the memory. */
const UNCHECKED_CHARACTERS_MAX = 4 * 1024 * 1024;

/** Returns an error message if `json` is too expensive to parse, or null. */
export function refusalOfJson(json: string): string | null {
  return json.length > UNCHECKED_CHARACTERS_MAX ? refusalToParse(json) : null;
}

export function failAt(line: number, reason: string): never {
  throw new UsageError(`invalid item on line ${line}: ${reason}`);
}

/** Quotes the start of a text from the file, for a message. */
export function quoted(text: string): string {
  const more = text.length > QUOTED_CHARACTERS_MAX ? '…' : '';
  return `"${printable(text.slice(0, QUOTED_CHARACTERS_MAX))}${more}"`;
}

/** Reads one format line by line, and adds its items to a list. */
export interface ItemReader {
  /** `line` is the number of the line. */
  push(text: string, line: number): void;
  finish(): void;
}

/** How the first row of a CSV file was read. */
export interface FirstRow {
  line: number;
  /** Whether the row is an item, and not a header. */
  stored: boolean;
}

export class ItemList {
  /** The items that the caller has not removed yet. */
  readonly items: BulkItem[] = [];
  /** The number of all items that were added. */
  count = 0;
  /** Null unless the file is CSV and has a row. */
  firstRow: FirstRow | null = null;
  readonly #flags: ValueFlags;
  readonly #sizes: ItemSizes | undefined;
  readonly #notices = new Map<string, { line: number; more: number }>();

  /** `sizes` receives each item. */
  constructor(flags: ValueFlags, sizes?: ItemSizes) {
    this.#sizes = sizes;
    this.#flags = flags;
  }

  /** Whether `text` is a valid value for `addText`. */
  acceptsText(text: string): boolean {
    if (this.#flags.parse && refusalOfJson(text) !== null) return false;
    try {
      parseValue(text, this.#flags);
      return true;
    } catch {
      return false;
    }
  }

  /** Adds a value that is text, or JSON with `--parse`. */
  addText(line: number, key: string, text: string, expiry?: BulkItem[2]): void {
    const refusal = this.#flags.parse ? refusalOfJson(text) : null;
    if (refusal !== null) failAt(line, refusalOfItem([key, new JsonText(text)]) ?? refusal);
    let value: BulkItem[1];
    try {
      value = parseValue(text, this.#flags);
    } catch {
      failAt(line, `--parse requires JSON values, but found ${quoted(text)}`);
    }
    this.add(line, [key, value, expiry]);
  }

  /** Records how a line was read that other tools might read differently. */
  notice(line: number, text: string): void {
    const known = this.#notices.get(text);
    if (known === undefined) this.#notices.set(text, { line, more: 0 });
    else known.more++;
  }

  recordFirstRow(line: number, stored: boolean): void {
    this.firstRow = { line, stored };
    this.notice(line, `the first row was ${stored ? 'read as an item' : 'skipped as a header'}`);
  }

  notices(): string[] {
    return Array.from(
      this.#notices,
      ([text, { line, more }]) =>
        `line ${line}${more === 0 ? '' : ` and ${counted(more, 'other line')}`}: ${text}`,
    );
  }

  add(line: number, item: BulkItem): void {
    const expiresAt = item[2]?.expiresAt;
    if (expiresAt === 0)
      failAt(line, '"expires_at" is 0, which is in 1970. Omit it for a key that does not expire');
    if (expiresAt !== undefined && expiresAt < END_OF_1970) {
      failAt(
        line,
        `"expires_at" is ${expiresAt}, which is in 1970: it is probably in seconds, not milliseconds. Multiply it by 1000, or use "ttl_ms" for a duration`,
      );
    }
    const refusal = refusalOfItem(item);
    if (refusal !== null) failAt(line, refusal);
    this.#sizes?.add(item, line);
    this.items.push(item);
    this.count++;
  }
}
