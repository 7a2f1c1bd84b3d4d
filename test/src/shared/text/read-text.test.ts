// The shared text reader: any way of saving a text gives the same lines, however the bytes arrive.
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { readLines } from '../../../../src/backend/read-lines.ts';
import type { TextFormat } from '../../../../src/shared/text/formats.ts';
import { UsageError } from '../../../../src/shared/usage-error.ts';
import { asyncProperty } from '../../../support/property.ts';

async function read(bytes: Buffer | string, format: TextFormat = 'document', chunkBytes = 65_536) {
  const all = Buffer.from(bytes);
  const chunks = Array.from({ length: Math.ceil(all.length / chunkBytes) }, (_, at) =>
    all.subarray(at * chunkBytes, (at + 1) * chunkBytes),
  );
  const lines: string[] = [];
  for await (const line of readLines(Readable.from(chunks), format)) lines.push(line);
  return lines;
}

const ENCODINGS = {
  utf8: (text: string) => Buffer.from(text),
  utf8WithMark: (text: string) => Buffer.from(`\ufeff${text}`),
  utf16le: (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  utf16be: (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
};
const line = fc.string({ unit: fc.constantFrom('a', ' ', '"', '\\', 'é', '€', '😀', '\ufffd', '\u0a0a') });
const saving = fc.record({
  encode: fc.constantFrom(...Object.values(ENCODINGS)),
  ending: fc.constantFrom('\n', '\r\n', '\r'),
  isCompressed: fc.boolean(),
  chunkBytes: fc.integer({ min: 1, max: 40 }),
});

it('returns the same lines for every encoding, line ending, compression and chunk size', () =>
  asyncProperty(
    fc.tuple(fc.array(line, { minLength: 1 }), saving),
    async ([lines, { encode, ending, isCompressed, chunkBytes }]) => {
      const bytes = encode(lines.join(ending));
      expect(await read(isCompressed ? gzipSync(bytes) : bytes, 'document', chunkBytes)).toEqual(lines);
    },
  ));

it('rejects an invalid byte, and names no line beyond it', () =>
  asyncProperty(
    fc.tuple(fc.array(line), fc.constantFrom(0xfc, 0xe9, 0x93), line, fc.integer({ min: 1, max: 99 })),
    async ([before, byte, after, chunkBytes]) => {
      const bytes = Buffer.concat([
        Buffer.from([...before, 'x'].join('\n')),
        Buffer.of(byte),
        Buffer.from(after),
      ]);
      const { message } = await read(bytes, 'document', chunkBytes).catch((error) => error);
      expect(message).toContain('not valid UTF-8');
      expect(Number(/after line (\d+)/.exec(message)?.[1] ?? 0)).toBeLessThanOrEqual(before.length);
    },
  ));

it('reads a JSON array like its elements on separate lines', () =>
  asyncProperty(
    fc.tuple(fc.array(fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 2 }))), fc.constantFrom(0, 2)),
    async ([objects, indent]) => {
      const lines = await read(JSON.stringify(objects, null, indent), 'backup');
      expect(lines.filter(Boolean).map((text) => JSON.stringify(JSON.parse(text)))).toEqual(
        objects.map((each) => JSON.stringify(each)),
      );
    },
  ));

it('throws only UsageError for arbitrary bytes', () =>
  asyncProperty(
    fc.tuple(fc.constantFrom('', '\x1f\x8b', '\xff\xfe', '[{"'), fc.uint8Array()),
    async ([head, tail]) => {
      const failure = await read(Buffer.concat([Buffer.from(head, 'latin1'), tail]), 'backup').then(
        () => null,
        (error) => error,
      );
      expect(failure === null || failure instanceof UsageError).toBe(true);
    },
  ));

it('keeps the line numbers and the digits of array elements', async () => {
  expect(await read('[\n {"a":\n 12345678901234567890},\n\n {"b":"],"}\n]\n', 'backup')).toEqual([
    '',
    '{"a":  12345678901234567890}',
    '',
    '',
    '{"b":"],"}',
    '',
  ]);
});

it.each(['["key","value"]\n["a","b"]', '[{:process 0}]', '[INFO] started'])(
  'does not take %j for one JSON array',
  async (text) => {
    expect(await read(text, 'history')).toEqual(text.split('\n'));
  },
);

it.each([
  ['[{"a":1},\n{"b":', 'line 2: the JSON array has no closing bracket'],
  ['[{"a":1}]\n{"b":2}', 'line 2: text follows the end of the JSON array'],
])('rejects %j', (text, message) => expect(read(text, 'backup')).rejects.toThrow(message));

it('removes the byte order mark of a concatenated file', async () => {
  expect(await read('\ufeffa\n\ufeffb')).toEqual(['a', 'b']);
});

it('accepts a partial last character only in a format that may be cut off', async () => {
  const bytes = Buffer.from('a\nb€').subarray(0, -1);
  expect(await read(bytes, 'recording')).toEqual(['a', 'b']);
  await expect(read(bytes, 'backup')).rejects.toThrow('not valid UTF-8 text after line 1');
});

it('names the limit in characters of a short document, however large the file is', async () => {
  expect(await read(`\ufeff${'é\r\n'.repeat(50_000)}`, 'shortDocument')).toHaveLength(50_001);
  await expect(read('x'.repeat(5 << 20), 'shortDocument')).rejects.toThrow('limit of 100,000 characters');
});

it('enforces the limits on the decompressed text', async () => {
  await expect(read(gzipSync(`\n${'x'.repeat(17 << 20)}`), 'recording')).rejects.toThrow(
    'line 2 is longer than the limit of 16,777,216',
  );
  await expect(read(gzipSync(`${'x'.repeat(1023)}\n`.repeat(5000)))).rejects.toThrow(
    'larger than the limit of 4,194,304 bytes',
  );
  await expect(read(gzipSync('text').subarray(0, 12))).rejects.toThrow('corrupt or truncated');
});
