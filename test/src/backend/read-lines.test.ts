// Lines of files, as they are and as gzip leaves them.
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { readLines } from '../../../src/backend/read-lines.ts';

const LINES = ['first', '', 'größer', 'last'];

/** As a file comes: in pieces that end anywhere. */
async function* pieces(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += 7) yield bytes.subarray(at, at + 7);
}

test.each([
  ['as they are', (text: string) => Buffer.from(text)],
  ['compressed', (text: string) => gzipSync(text)],
])('are read %s', async (_how, pack) => {
  const read: string[] = [];
  for await (const line of readLines(pieces(pack(LINES.join('\r\n'))))) read.push(line);
  expect(read).toEqual(LINES);
});

test('a compressed file that is cut off is an error, and an empty one has no lines', async () => {
  const cut = gzipSync(LINES.join('\n')).subarray(0, 20);
  const readAll = async (bytes: Uint8Array) => {
    const read: string[] = [];
    for await (const line of readLines(pieces(bytes))) read.push(line);
    return read;
  };
  await expect(readAll(cut)).rejects.toThrow();
  expect(await readAll(new Uint8Array(0))).toEqual([]);
});
