// Formats the lines of a page of a scan for a reader. Most lines are copied without being decoded.
import { isAscii, isUtf8 } from 'node:buffer';
import { readItem } from '../../../engine/client/item-line.ts';
import type { ReplyValue } from '../../../engine/protocol/json-lines/client-value.ts';
import { shownInline } from '../common/values.ts';

const CONTROLS = String.raw`\0-\x1f\x7f`;
const TEXT = String.raw`"([^"\\${CONTROLS}]*)"`;
const OTHER_JSON = String.raw`([[{][^${CONTROLS}]*[\]}]|[-+.\w]+)`;
/**
 * Matches a line without base64, ASCII control characters, or escapes in its key or text. It captures the key, and the
 * text or else the JSON.
 */
const LITERAL_LINE = new RegExp(
  String.raw`\{"key":${TEXT},"value":(?:${TEXT}|${OTHER_JSON})(?:,"expires_at":\d+)?\}\n`,
  'y',
);
/** Matches the UTF-8 of each character beyond ASCII that is not printable. */
const UNPRINTABLE_BYTES = /\xc2[\x80-\x9f]|\xd8\x9c|\xe2\x80[\x8e\x8f\xaa-\xae]|\xe2\x81[\xa6-\xa9]/g;

/** Returns a line for each item: its key and, unless `isKeysOnly`, a tab and its value. Both are as in `shownInline`. */
export function showLines(lines: Uint8Array, isKeysOnly: boolean): Buffer {
  const page = Buffer.from(lines.buffer, lines.byteOffset, lines.length);
  const bytes = page.toString('latin1');
  let shown = '';
  let unprintableAt = isAscii(page) ? bytes.length : -1;
  for (let start = 0, end = 0; start < bytes.length; start = end) {
    end = bytes.indexOf('\n', start) + 1 || bytes.length;
    if (unprintableAt < start) {
      UNPRINTABLE_BYTES.lastIndex = start;
      unprintableAt = UNPRINTABLE_BYTES.exec(bytes)?.index ?? bytes.length;
    }
    LITERAL_LINE.lastIndex = start;
    const parts = unprintableAt < end ? null : LITERAL_LINE.exec(bytes);
    if (parts === null) shown += showDecoded(page.toString('utf8', start, end - 1), isKeysOnly);
    else shown += isKeysOnly ? `${parts[1]}\n` : `${parts[1]}\t${parts[2] ?? parts[3]}\n`;
  }
  return Buffer.from(shown, 'latin1');
}

/** Returns the formatted line as a byte string. */
function showDecoded(line: string, isKeysOnly: boolean): string {
  const item = readItem(line);
  if (typeof item === 'string') throw new Error(`the node sent an invalid item: ${item}`);
  const key = shownInline(item[0]);
  const shown = isKeysOnly ? `${key}\n` : `${key}\t${shownInline(asText(item[1] as ReplyValue))}\n`;
  return Buffer.byteLength(shown) === shown.length ? shown : Buffer.from(shown).toString('latin1');
}

/** A line holds long text as base64 if that is shorter than its escapes. */
function asText(value: ReplyValue): ReplyValue {
  return value instanceof Uint8Array && isUtf8(value) ? Buffer.from(value).toString() : value;
}
