// Collects the items of a bulk-set file, and applies the checks that are common to all formats.
import type { BulkItem } from '../../../../engine/client/client.ts';
import { refusalToParse } from '../../../../engine/protocol/bytes/json-source.ts';
import { printable } from '../../../../engine/protocol/bytes/printable.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import { parseValue, type ValueFlags } from '../../common/values.ts';

/** The highest value of the setting `bulkItemsMax`. */
const ITEMS_MAX = 1_000_000;
/** The end of 1970 in milliseconds. As seconds, it is in the year 2969. */
const END_OF_1970 = Date.UTC(1971, 0, 1);
const QUOTED_CHARACTERS_MAX = 60;
/** No node accepts a longer request, and building one could exhaust the memory. */
const REQUEST_CHARACTERS_MAX = 64 * 1024 * 1024;
/** Parsing shorter JSON cannot exhaust the memory. */
const UNCHECKED_CHARACTERS_MAX = 4 * 1024 * 1024;

/** Returns an error message if `json` is too expensive to parse, or null. */
export function refusalOfJson(json: string): string | null {
  return json.length > UNCHECKED_CHARACTERS_MAX ? refusalToParse(json) : null;
}

/** Returns a lower bound of the length of a key or value in a request, where most control characters take six. */
function requestCharacters(data: unknown): number {
  if (data instanceof Uint8Array) return data.length;
  const text = String(data);
  let characters = text.length;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit < 0x08 || (unit > 0x0d && unit < 0x20) || unit === 0x0b) characters += 5;
  }
  return characters;
}

export function failAt(line: number, reason: string): never {
  throw new UsageError(`invalid item on line ${line}: ${reason}`);
}

/** Quotes the start of a text from the file, for a message. */
export function quoted(text: string): string {
  const more = text.length > QUOTED_CHARACTERS_MAX ? '…' : '';
  return `"${printable(text.slice(0, QUOTED_CHARACTERS_MAX))}${more}"`;
}

export class ItemList {
  readonly items: BulkItem[] = [];
  readonly #flags: ValueFlags;
  readonly #notices = new Map<string, { line: number; more: number }>();
  #characters = 0;

  constructor(flags: ValueFlags) {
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
    if (refusal !== null) failAt(line, refusal);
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
    this.#characters += requestCharacters(item[0]) + requestCharacters(item[1]);
    if (this.#characters > REQUEST_CHARACTERS_MAX)
      throw new UsageError(
        `the keys and values exceed the limit of ${counted(REQUEST_CHARACTERS_MAX, 'character')}. Split the input`,
      );
    if (this.items.push(item) > ITEMS_MAX)
      throw new UsageError(
        `the input exceeds the limit of ${counted(ITEMS_MAX, 'item')}. Split it; a node accepts 10,000 by default (setting bulkItemsMax)`,
      );
  }
}
