// Reads the escapes in double quotes. The grammar works on text, so a byte that is not part of valid UTF-8
// passes through it as an unpaired surrogate, as in Python's surrogateescape, and `withBytes` restores it afterwards.
import {
  byteStringFromText,
  bytesFromByteString,
  textFromByteString,
} from '../../../engine/protocol/bytes/byte-string.ts';

const ESCAPE =
  /\\x([0-9a-f]{2})|\\u(d[89ab][0-9a-f]{2})\\u(d[c-f][0-9a-f]{2})|\\u((?!d[89a-f])[0-9a-f]{4})/iy;
const BYTE_BASE = 0xdc00;
const BYTE = /[\udc80-\udcff]/u;

const SIMPLE_ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '"': '"', '\\': '\\' };
const QUOTE_OR_BACKSLASH = /["\\]/g;
/** Pieces are joined in batches, because appending each of millions of escapes would take 32 bytes apiece. */
const PIECES_MAX = 4096;

/** Reads the text whose opening quote is at `start`. `end` is the position after the closing quote, or null without one. */
export function readDoubleQuoted(
  line: string,
  start: number,
): { text: string; end: number | null; error?: string } {
  const pieces: string[] = [];
  let text = '';
  let error: string | undefined;
  for (let position = start + 1; ; ) {
    QUOTE_OR_BACKSLASH.lastIndex = position;
    const at = QUOTE_OR_BACKSLASH.test(line) ? QUOTE_OR_BACKSLASH.lastIndex - 1 : line.length;
    pieces.push(line.slice(position, at));
    if (line[at] !== '\\') {
      text = decodeBytes(text + pieces.join(''));
      return { text, end: at < line.length ? at + 1 : null, ...(error !== undefined && { error }) };
    }
    const simple = SIMPLE_ESCAPES[line.charAt(at + 1)];
    const escaped = simple === undefined ? readEscape(line, at) : ([simple, 2] as const);
    if (escaped === null)
      error ??= `Invalid escape ${line.slice(at, at + 2)} in double quotes. Use single quotes, in which a backslash is literal.`;
    pieces.push(escaped?.[0] ?? '\\');
    position = at + (escaped?.[1] ?? 1);
    if (pieces.length >= PIECES_MAX) text += pieces.splice(0).join('');
  }
}

/** Returns the text of the \x or \u escape at `position` and the escape's length, or null if there is no valid one. */
export function readEscape(line: string, position: number): [text: string, length: number] | null {
  ESCAPE.lastIndex = position;
  const [found, byte, ...units] = ESCAPE.exec(line) ?? [];
  if (found === undefined || !'xu'.includes(found.charAt(1))) return null;
  const codes = [byte, ...units].flatMap((digits) =>
    digits === undefined ? [] : Number.parseInt(digits, 16),
  );
  const [code = 0] = codes;
  return [
    byte !== undefined && code >= 0x80
      ? String.fromCharCode(BYTE_BASE + code)
      : String.fromCharCode(...codes),
    found.length,
  ];
}

export function hasBytes(text: string): boolean {
  return BYTE.test(text);
}

function byteStringOf(text: string): string {
  return text.replace(/([\udc80-\udcff])|[^\udc80-\udcff]+/gu, (run, byte?: string) =>
    byte === undefined ? byteStringFromText(run) : String.fromCharCode(byte.charCodeAt(0) - BYTE_BASE),
  );
}

/** Decodes the escaped bytes of a text if they are valid UTF-8. */
export function decodeBytes(text: string): string {
  return hasBytes(text) ? (textFromByteString(byteStringOf(text)) ?? text) : text;
}

/** Returns a copy of plain data in which each text with escaped bytes is binary. */
export function withBytes<Data>(data: Data): Data {
  if (typeof data === 'string')
    return hasBytes(data) ? (bytesFromByteString(byteStringOf(data)) as Data) : data;
  if (Array.isArray(data)) return data.map(withBytes) as Data;
  if (data?.constructor !== Object) return data;
  return Object.fromEntries(Object.entries(data).map(([name, field]) => [name, withBytes(field)])) as Data;
}
