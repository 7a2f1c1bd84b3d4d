// Reads the text files that users provide, for the CLI and the window alike. It accepts gzip, UTF-8, UTF-16, byte order
// marks and any line ending.

import { groupDigits } from '../../../engine/protocol/bytes/group-digits.ts';
import { isGzip } from '../../../engine/protocol/bytes/gzip.ts';
import { UsageError } from '../usage-error.ts';

export type Chunks = AsyncIterable<Uint8Array>;
/** Awaiting each line of a large file takes longer than reading it. */
export type LineBatches = AsyncIterable<readonly string[]>;

export interface TextLimits {
  lineCharactersMax: number;
  /** The size after decompression. */
  bytesMax: number;
  /** The length of the whole text, without CRs and byte order marks. */
  charactersMax?: number;
}

export interface TextOptions extends TextLimits {
  /** The platform's decompressor. */
  gunzip: (chunks: Chunks) => Chunks;
  /** Accepts a file that ends in the middle of a character, as a recording does whose writer was killed. */
  mayBeCutOff?: boolean;
}

/** The bytes of a file are not text in its encoding. */
export class EncodingError extends UsageError {}

const BYTE_ORDER_MARK = 0xfe_ff;
/** Enough bytes to recognize gzip and UTF-16. */
const SIGNATURE_BYTES = 4;

/**
 * Yields the lines in batches, without their endings. Blank ones are included, so that the caller can count them. As with
 * `String.split`, the last line is empty if the file ends with a line ending. Throws a UsageError for invalid text and past
 * a limit.
 */
export async function* splitLines(
  source: Chunks,
  options: TextOptions,
): AsyncGenerator<string[], void, undefined> {
  const { lineCharactersMax, bytesMax, charactersMax } = options;
  let characters = 0;
  let decoder: ChunkDecoder | undefined;
  let [number, bytes, rest] = [1, 0, ''];
  let encoding = '';
  /** Without a chunk, checks that the text does not end in the middle of a character. */
  const decode = (chunk?: Uint8Array): string => {
    encoding ||= encodingOf(chunk);
    decoder ??= chunkDecoder(encoding);
    try {
      return decoder(chunk);
    } catch {
      const place = number === 1 ? '' : ` after line ${number - 1}`;
      throw new EncodingError(
        `the file is not valid ${encoding.toUpperCase()} text${place}. Save it as UTF-8`,
      );
    }
  };
  const checkLength = (line: string): void => {
    if (line.length <= lineCharactersMax) return;
    throw new UsageError(
      `line ${number} is longer than the limit of ${groupDigits(lineCharactersMax)} characters`,
    );
  };
  for await (const chunk of withSignature(decompressed(source, options))) {
    bytes += chunk.length;
    if (bytes > bytesMax)
      throw new UsageError(`the text is larger than the limit of ${groupDigits(bytesMax)} bytes`);
    const text = decode(chunk);
    if (charactersMax !== undefined) {
      characters += text.replace(/[\r\ufeff]/g, '').length;
      if (characters > charactersMax)
        throw new UsageError(`the file exceeds the limit of ${groupDigits(charactersMax)} characters`);
    }
    const lines = text.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    for (const line of lines) {
      checkLength(line);
      number++;
    }
    if (lines.length > 0) yield lines.map(trimmed);
    checkLength(rest);
  }
  if (options.mayBeCutOff !== true) decode();
  // A file without any LF may use CR alone, as some spreadsheets write it.
  let start = 0;
  for (let end = number === 1 ? rest.indexOf('\r') : -1; end >= 0; end = rest.indexOf('\r', start)) {
    yield [trimmed(rest.slice(start, end))];
    start = end + 1;
  }
  yield [trimmed(rest.slice(start))];
}

export async function* eachLine(batches: LineBatches): AsyncGenerator<string, void, undefined> {
  for await (const lines of batches) for (const line of lines) yield line;
}

/** Decodes the next chunk, or the end of the text. Throws for invalid text. */
type ChunkDecoder = (chunk?: Uint8Array) => string;

/** In Node.js, a decoder that has never streamed is several times faster, so it gets the chunks that split no character. */
function chunkDecoder(encoding: string): ChunkDecoder {
  const whole = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  const streaming = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  let isAtBoundary = true;
  return (chunk) => {
    const startsAtBoundary = isAtBoundary;
    isAtBoundary = encoding === 'utf-8' && (chunk?.at(-1) ?? 0xff) < 0x80;
    return startsAtBoundary && isAtBoundary
      ? whole.decode(chunk)
      : streaming.decode(chunk, { stream: chunk !== undefined });
  };
}

/** Recognizes UTF-16 by its byte order mark, or by two leading Latin-1 characters. */
function encodingOf([a, b, c, d]: Uint8Array = new Uint8Array()): string {
  if ((a === 0xff && b === 0xfe) || (a !== 0 && b === 0 && c !== 0 && d === 0)) return 'utf-16le';
  if ((a === 0xfe && b === 0xff) || (a === 0 && b !== 0 && c === 0 && d !== 0)) return 'utf-16be';
  return 'utf-8';
}

/** Returns the whole text, with LF line endings. */
export async function joinLines(lines: AsyncIterable<string>): Promise<string> {
  const all: string[] = [];
  for await (const line of lines) all.push(line);
  return all.join('\n');
}

/** Removes a trailing CR, and a byte order mark, which concatenated files have on later lines too. */
function trimmed(line: string): string {
  return line.slice(line.charCodeAt(0) === BYTE_ORDER_MARK ? 1 : 0, line.endsWith('\r') ? -1 : undefined);
}

async function* decompressed(source: Chunks, { gunzip }: TextOptions): Chunks {
  const chunks = withSignature(source);
  const { value: first, done } = await chunks.next();
  if (done) return;
  let readFailure: unknown;
  async function* all(head: Uint8Array): Chunks {
    try {
      yield head;
      yield* chunks;
    } catch (error) {
      readFailure = error;
      throw error;
    }
  }
  try {
    yield* isGzip(first) ? gunzip(all(first)) : all(first);
  } catch {
    throw (
      readFailure ?? new UsageError('the gzip data is corrupt or truncated. Check the file with "gzip -t"')
    );
  } finally {
    await chunks.return();
  }
}

/** Yields the same bytes, with at least SIGNATURE_BYTES in the first chunk unless there are fewer in all. */
async function* withSignature(source: Chunks): AsyncGenerator<Uint8Array, void, undefined> {
  let head: number[] | null = [];
  for await (const chunk of source) {
    if (head === null) yield chunk;
    else if (head.length + chunk.length < SIGNATURE_BYTES) head.push(...chunk);
    else {
      const first = new Uint8Array(head.length + chunk.length);
      first.set(head);
      first.set(chunk, head.length);
      head = null;
      yield first;
    }
  }
  if (head !== null && head.length > 0) yield Uint8Array.from(head);
}
