// Pages of a scan, from the stored bytes to the client's reply. Node.js's decoder and JSON.stringify are the model.
import { isUtf8 } from 'node:buffer';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ReplyReader } from '../../../../engine/client/reply-reader.ts';
import { PageEncoder } from '../../../../engine/protocol/json-lines/page-encoder.ts';
import { scanReply } from '../../../../engine/protocol/json-lines/page-reply.ts';
import { decodeCursor } from '../../../../engine/protocol/json-lines/scan-cursor.ts';
import { property } from '../../../support/property.ts';

/** The bytes at which UTF-8 sequences become valid or invalid. */
const EDGES = [
  0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc1, 0xc2, 0xdf, 0xe0, 0xed, 0xef, 0xf0, 0xf4, 0xf5,
];
const text = fc.oneof(fc.string({ unit: 'binary' }), fc.string({ unit: 'binary-ascii' }));
const bytes = fc.oneof(
  text.map((each) => Buffer.from(each)),
  fc.tuple(text, fc.nat(3000)).map(([each, count]) => Buffer.from(each.repeat(count))),
  fc.uint8Array().map((each) => Buffer.from(each)),
);
const item = fc.record({ key: bytes, value: bytes, expiresAt: fc.constantFrom(undefined, 2 ** 47) });

function encode(items, options, request = { id: null }, next = null): Uint8Array {
  const encoder = new PageEncoder(options);
  for (const { key, value, kind = 0, expiresAt } of items)
    encoder.addStrings({
      key: key.toString('latin1'),
      value: value.toString('latin1'),
      kind,
      revision: 4,
      expiresAt,
    });
  return scanReply(request, encoder, next, 9);
}

function fieldsOf({ key, value }) {
  const field = (name, encoding, data) =>
    isUtf8(data) ? { [name]: data.toString() } : { [name]: data.toString('base64'), [encoding]: 'base64' };
  return { ...field('key', 'key_encoding', key), ...field('value', 'encoding', value) };
}

test('the items of a page are spelled as JSON.stringify spells them', () =>
  property(
    fc.tuple(fc.array(item, { maxLength: 5 }), fc.string({ unit: 'grapheme', size: 'large' })),
    ([items, id]) => {
      const expected = items.map((each) => ({
        ...fieldsOf(each),
        revision: 4,
        expires_at: each.expiresAt && 2 ** 47 + 5,
      }));
      expect(Buffer.from(encode(items, { form: 'items', datesAhead: 5 }, { id })).toString()).toBe(
        `${JSON.stringify({ id, status: 'ok', items: expected, cursor: null, index: 9 })}\n`,
      );
    },
  ));

test('exactly the sequences that are not UTF-8 become base64', () => {
  const extend = (starts) => starts.flatMap((start) => EDGES.map((byte) => [...start, byte]));
  const triples = extend(extend(extend([[]])));
  const values = [
    ...extend([[]]),
    ...extend(extend([[]])),
    ...triples,
    ...extend(triples.filter(([first]) => first >= 0xf0)),
  ];
  const items = values.map((value) => ({ key: Buffer.from('k'), value: Buffer.from(value) }));
  const encoded = JSON.parse(Buffer.from(encode(items, { form: 'items' }))).items;
  expect(values.filter((_, at) => (encoded[at].encoding === undefined) !== isUtf8(items[at].value))).toEqual(
    [],
  );
});

test('each byte is escaped or rejected at each position of a long text', () => {
  const items = Array.from({ length: 256 * 67 }, (_, at) => {
    const value = Buffer.alloc(67, '#] !');
    value[at >> 8] = at & 0xff;
    return { key: Buffer.from('k'), value };
  });
  const lines = Buffer.from(encode(items, { form: 'lines' }))
    .toString()
    .split('\n')
    .slice(1, -1);
  expect(lines).toEqual(items.map((each) => JSON.stringify(fieldsOf(each))));
});

test('a long JSON value is copied unchanged unless it is not UTF-8', () => {
  const value = Buffer.from(JSON.stringify(['"\n'.repeat(20), 'é', 'x'.repeat(20)]));
  const items = [value, value.with(-9, 0xff)].map((each) => ({
    key: Buffer.from('k'),
    value: Buffer.from(each),
    kind: 1,
  }));
  const lines = Buffer.from(encode(items, { form: 'lines' }))
    .toString()
    .split('\n')
    .slice(1, -1);
  expect(lines).toEqual([`{"key":"k","value":${value}}`, JSON.stringify(fieldsOf(items[1]))]);
});

test('a client receives the lines of each page, wherever the connection cuts them', () =>
  property(
    fc.tuple(
      fc.array(fc.array(item, { maxLength: 3 }), { maxLength: 3 }),
      fc.infiniteStream(fc.integer({ min: 1, max: 200 })),
    ),
    ([pages, sizes]) => {
      const sent = Buffer.concat(pages.map((items) => encode(items, { form: 'lines' }, { id: 1 }, '\xffa')));
      const received = [];
      const reader = new ReplyReader(
        ({ fields, lines, cursor }) =>
          received.push([fields.lines, Buffer.from(lines).toString(), decodeCursor(cursor)]) > 0,
      );
      for (let start = 0, end = 0; start < sent.length; start = end) {
        end += sizes.next().value;
        reader.push(sent.subarray(start, end));
      }
      const lineOf = (each) => `${JSON.stringify({ ...fieldsOf(each), expires_at: each.expiresAt })}\n`;
      expect(received).toEqual(pages.map((items) => [items.length, items.map(lineOf).join(''), '\xffa']));
    },
  ));

test('a JSON value keeps its spelling, and a truncated one becomes text with whole characters', () => {
  const items = [{ key: Buffer.from('k'), value: Buffer.from('["é",1.0]'), kind: 1 }];
  const textOf = (valueBytesMax) => Buffer.from(encode(items, { form: 'items', valueBytesMax })).toString();
  expect(textOf(10)).toContain('[{"key":"k","value":["é",1.0],"revision":4}]');
  expect(textOf(3)).toContain('[{"key":"k","value":"[\\"","value_bytes":10,"revision":4}]');
});
