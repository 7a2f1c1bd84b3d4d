// Reads a file of any size line by line, compressed or not.
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { isGzip } from '../../engine/protocol/bytes/gzip.ts';
import { UsageError } from '../shared/usage-error.ts';

/** Longer than any line of our files, and shorter than the longest string. */
const LINE_CHARACTERS_MAX = 256 * 1024 * 1024;

/**
 * Yields the lines without `\n` or `\r\n`, of a file that gzip has compressed too. Throws a UsageError for bytes that are not
 * UTF-8 and for a line that is too long.
 */
export async function* readLines(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string, void, undefined> {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let pieces: string[] = [];
  let count = 0;
  let characters = 0;
  const decode = (chunk: Uint8Array) => {
    try {
      return decoder.decode(chunk, { stream: true });
    } catch {
      throw new UsageError(`invalid UTF-8 after line ${count}`);
    }
  };
  for await (const chunk of unpacked(chunks)) {
    const lines = decode(chunk).split('\n');
    const last = lines.pop() ?? '';
    for (const line of lines) {
      count++;
      yield withoutReturn(pieces.length === 0 ? line : pieces.join('') + line);
      if (pieces.length > 0) pieces = [];
      characters = 0;
    }
    if (last !== '') pieces.push(last);
    characters += last.length;
    if (characters > LINE_CHARACTERS_MAX) {
      throw new UsageError(`line ${count + 1} is longer than ${LINE_CHARACTERS_MAX} characters`);
    }
  }
  if (pieces.length > 0) yield withoutReturn(pieces.join(''));
}

function withoutReturn(line: string): string {
  return line.endsWith('\r') ? line.slice(0, -1) : line;
}

/** What gzip has compressed begins with two certain bytes. */
async function* unpacked(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  const source = chunks[Symbol.asyncIterator]();
  const { value: first, done } = await source.next();
  if (done) return;
  const all = (async function* () {
    yield first;
    yield* { [Symbol.asyncIterator]: () => source };
  })();
  yield* isGzip(first) ? pipeline(Readable.from(all), createGunzip(), () => {}) : all;
}
