import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { byteStringFromText } from '../../../../engine/protocol/bytes/byte-string.ts';
import { DEFAULT_JSON_LIMITS, type JsonLimits } from '../../../../engine/protocol/json-lines/line.ts';
import { type ParsedRequest, parseRequest } from '../../../../engine/protocol/json-lines/request.ts';
import type { Command } from '../../../../engine/protocol/operations/command.ts';
import { decodeProposal, encodeProposal } from '../../../../engine/protocol/operations/command-codec.ts';
import { property } from '../../../support/property.ts';
import { text } from '../operations/arbitraries.ts';

const SMALL: JsonLimits = {
  keyBytesMax: 4,
  valueBytesMax: 8,
  bulkItemsMax: 2,
  lineBytesMax: 100,
  scanItemsMax: 5,
};

function commandOf(line: string, limits?: JsonLimits): Command {
  const request = parseRequest(line, limits);
  if (request.type !== 'write') throw new Error(JSON.stringify(request));
  return request.proposal.command;
}

/** Code and message of the reply to a line that is refused. */
function refusal(line: string, limits?: JsonLimits): { code: string; message: string; id?: unknown } {
  const request = parseRequest(line, limits);
  if (request.type !== 'refused') throw new Error(JSON.stringify(request));
  expect(request.reply.endsWith('\n')).toBe(true);
  const reply = JSON.parse(request.reply);
  expect(reply).toMatchObject({ status: 'error', code: request.code });
  expect(request.reply.indexOf('\n')).toBe(request.reply.length - 1);
  return reply;
}

describe('requests', () => {
  it.each<[string, ParsedRequest]>([
    ['{"command":"ping"}', { type: 'ping', id: null }],
    ['{"command":"ping","id":"a\\"b"}', { type: 'ping', id: 'a"b' }],
    ['{"command":"status","id":7}', { type: 'status', id: 7 }],
    [
      '{"command":"get","key":"k"}',
      { type: 'get', id: null, forward: false, key: 'k', consistency: 'linearizable' },
    ],
    [
      '{"command":"get","key":"é","consistency":"stale","forward":true,"id":0.5}',
      { type: 'get', id: 0.5, forward: true, key: '\xc3\xa9', consistency: 'stale' },
    ],
    [
      '{"command":"scan"}',
      {
        type: 'scan',
        form: 'items',
        id: null,
        forward: false,
        consistency: 'linearizable',
        range: { prefix: '', start: '', end: null, after: null, limit: 100 },
        match: null,
      },
    ],
    [
      '{"command":"scan","prefix":"p","start":"a","end":"b","limit":10000,"cursor":"k1:YWI="}',
      {
        type: 'scan',
        form: 'items',
        id: null,
        forward: false,
        consistency: 'linearizable',
        range: { prefix: 'p', start: 'a', end: 'b', after: 'ab', limit: 10_000 },
        match: null,
      },
    ],
  ])('%s', (line, expected) => {
    expect(parseRequest(line)).toEqual(expected);
  });

  it.each<[string, Command]>([
    ['{"command":"set","key":"k","value":"v"}', { type: 'set', key: 'k', value: 'v', kind: 0 }],
    ['{"command":"set","key":"","value":""}', { type: 'set', key: '', value: '', kind: 0 }],
    [
      '{"command":"set","key":"k","value":"\\u20ac\\n"}',
      { type: 'set', key: 'k', value: '\xe2\x82\xac\n', kind: 0 },
    ],
    [
      '{"command":"set","key":"k","value":"AP8=","encoding":"base64"}',
      { type: 'set', key: 'k', value: '\x00\xff', kind: 0 },
    ],
    [
      '{"command":"set","key":"k","value":"{\\"b\\": 1.0,\\"1\\":9007199254740993}","encoding":"json"}',
      { type: 'set', key: 'k', value: '{"b":1.0,"1":9007199254740993}', kind: 1 },
    ],
    [
      '{"command":"set","key":"k","value":"\\"text\\"","encoding":"json"}',
      { type: 'set', key: 'k', value: 'text', kind: 0 },
    ],
    [
      '{"command":"set","key":"/w==","key_encoding":"base64","value":"v"}',
      { type: 'set', key: '\xff', value: 'v', kind: 0 },
    ],
    ['{"command":"set","key":"k","value":null}', { type: 'set', key: 'k', value: 'null', kind: 1 }],
    [
      '{"command":"set","key":"k","value":{"é": [ true, 1.50 ]}}',
      { type: 'set', key: 'k', value: '{"\xc3\xa9":[true,1.5]}', kind: 1 },
    ],
    ['{"command":"delete","key":"k"}', { type: 'delete', key: 'k' }],
    ['{"command":"incr","key":"k"}', { type: 'incr', key: 'k', by: '1' }],
    ['{"command":"incr","key":"k","by":-3}', { type: 'incr', key: 'k', by: '-3' }],
    [
      '{"command":"incr","key":"k","by":"-9223372036854775808"}',
      { type: 'incr', key: 'k', by: '-9223372036854775808' },
    ],
    [
      '{"command":"bulk_set","items":[{"key":"a","value":1},["b","2"],{"key":"c","value":"AA==","encoding":"base64"}]}',
      {
        type: 'bulkSet',
        items: [
          { key: 'a', value: '1', kind: 1 },
          { key: 'b', value: '2', kind: 0 },
          { key: 'c', value: '\x00', kind: 0 },
        ],
      },
    ],
    [
      '{"command":"cas","key":"k","expected":null,"value":1}',
      { type: 'cas', key: 'k', expected: null, value: '1', kind: 1 },
    ],
    [
      '{"command":"cas","key":"k","expected":"YQ==","expected_encoding":"base64","value":"Yg==","encoding":"base64"}',
      { type: 'cas', key: 'k', expected: { value: 'a', kind: 0 }, value: 'b', kind: 0 },
    ],
  ])('%s', (line, expected) => {
    expect(commandOf(line)).toEqual(expected);
  });

  it('a session and a sequence make a write that applies once', () => {
    const session = { index: 17, openedAt: 1_700_000_000_000 };
    const line = (rest: string) => `{"command":"delete","key":"k","session":"17-1700000000000",${rest}}`;
    expect(parseRequest(line('"seq":281474976710655'))).toMatchObject({
      proposal: { session: { session, sequence: 2 ** 48 - 1, pendingFrom: 0 } },
    });
    expect(parseRequest(line('"seq":9,"pending_from":7'))).toMatchObject({
      proposal: { session: { session, sequence: 9, pendingFrom: 7 } },
    });
    expect(parseRequest('{"command":"open_session"}')).toMatchObject({
      proposal: { command: { type: 'openSession' }, session: null },
    });
  });
});

describe('JSON values keep what JSON.parse would lose', () => {
  it('and are stored alike, whatever else the request holds', () => {
    const set = (id: string) => commandOf(`{"id":"${id}","command":"set","key":"k","value":{"price":1.0}}`);
    expect(set('3e')).toEqual(set('3f'));
    const named = (name: string) => commandOf(`{"command":"set","key":"k","value":["${name}"]}`);
    expect(named('caf\\u00e9')).toEqual(named('café'));
  });

  it.each([
    ['12345678901234567890'],
    ['-0.1234567890123456789'],
    ['1e400'],
    ['{"a":[1e5,"x y\\" ]"],"b":12345678901234567890}'],
  ])('%s', (json) => {
    const spaced = json.replaceAll(',', ' , ').replace('[', '[ ');
    expect(commandOf(`{ "value" : ${spaced} , "command":"set", "key":"k" }`)).toEqual({
      type: 'set',
      key: 'k',
      value: json,
      kind: 1,
    });
    expect(commandOf(`{"command":"cas","key":"k","expected": ${spaced},"value":1}`)).toMatchObject({
      expected: { value: json, kind: 1 },
    });
    expect(
      commandOf(
        `{"command":"bulk_set","items":[ [ "a" , ${spaced} ],{"revision":[{}],"key":"b","value":${spaced}},["c","d"]]}`,
      ),
    ).toMatchObject({ items: [{ value: json }, { value: json, kind: 1 }, { value: 'd', kind: 0 }] });
  });

  it('the last of two members with one name counts, whatever the way it is written', () => {
    const line =
      '{"command":"set","key":"k","value":11111111111111111111,"v\\u0061lue":22222222222222222222}';
    expect(commandOf(line)).toMatchObject({ value: '22222222222222222222' });
  });

  it('too many members are refused, also spread over values that come as text', () => {
    const wide = `{${'"a":0,'.repeat(60_000)}"a":0}`;
    const limit = { code: 'TOO_LARGE', reply: expect.stringContaining('500000 JSON values') };
    expect(parseRequest(`{"command":"cas","key":"k","expected":${wide},"value":${wide}}`)).toMatchObject(
      limit,
    );
    const item = { key: 'k', value: wide, encoding: 'json' };
    expect(parseRequest(JSON.stringify({ command: 'bulk_set', items: [item] })).type).toBe('write');
    expect(parseRequest(JSON.stringify({ command: 'bulk_set', items: [item, item] }))).toMatchObject(limit);
  });

  it('more arrays and objects than can be parsed in time are refused, brackets in strings are not', () => {
    const brackets = '['.repeat(1_000_001);
    const limit = { type: 'refused', code: 'TOO_LARGE' };
    expect(parseRequest(`{"command":"set","key":"k","value":${brackets}`)).toMatchObject(limit);
    const inString = { command: 'set', key: 'k', value: `"${brackets}`, encoding: 'json' };
    expect(parseRequest(JSON.stringify({ ...inString, value: brackets }))).toMatchObject(limit);
    expect(commandOf(JSON.stringify({ ...inString, encoding: undefined }))).toMatchObject({ kind: 0 });
  });

  it('nesting as deep as a line is long', () => {
    const deep = '['.repeat(200_000) + ']'.repeat(200_000);
    expect(commandOf(`{"command":"set","key":"k","value":${deep}}`)).toMatchObject({ value: deep, kind: 1 });
  });

  it('any JSON value is stored as a text that means the same', () =>
    property(
      fc.tuple(fc.jsonValue({ maxDepth: 4 }), fc.constantFrom('', ' ', '\t')),
      ([value, space]) => {
        const line = JSON.stringify({ key: 'k', value, command: 'set' }, null, space);
        const stored = commandOf(line);
        if (stored.type !== 'set') throw new Error(stored.type);
        if (typeof value === 'string')
          expect(stored).toMatchObject({ value: byteStringFromText(value), kind: 0 });
        else expect(stored).toMatchObject({ value: byteStringFromText(JSON.stringify(value)), kind: 1 });
      },
      { runs: 200 },
    ));

  it('ten thousand such items take no longer than reading them', () => {
    const items = Array.from({ length: 10_000 }, (_, at) => `["k${at}",${at}.12345678901234567890]`);
    const parsed = commandOf(`{"command":"bulk_set","items":[${items.join(',')}]}`);
    if (parsed.type !== 'bulkSet') throw new Error(parsed.type);
    expect(parsed.items[9_999]).toEqual({ key: 'k9999', value: '9999.12345678901234567890', kind: 1 });
  });
});

describe('refusals', () => {
  it.each([
    ['', 'INVALID_JSON'],
    ['{"command":', 'INVALID_JSON'],
    ['[1]', 'INVALID_JSON'],
    ['null', 'INVALID_JSON'],
    ['"set"', 'INVALID_JSON'],
    ['{"command":"flush"}', 'UNKNOWN_COMMAND'],
    ['{"command":"cas","key":"k","expected":null,"value":1,"ttl_ms":5}', 'INVALID_ARGUMENT'],
    ['{"command":"bulk_set","items":[["k",1]],"ttl_ms":5}', 'INVALID_ARGUMENT'],
    ['{"command":"bulk_set","items":[{"key":"k","value":1,"only_if":"absent"}]}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":1,"ttlMs":5}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":1,"expected":null}', 'INVALID_ARGUMENT'],
    ['{"command":"watch","key":"k","fromRevision":5}', 'INVALID_ARGUMENT'],
    ['{"command":"scan","prefx":"k"}', 'INVALID_ARGUMENT'],
    ['{"command":"backup","prefix":"k"}', 'INVALID_ARGUMENT'],
    ['{"command":"delete","key":"k","revision":5}', 'INVALID_ARGUMENT'],
    ['{"command":"bulk_set","items":[{"key":"k","value":1,"ttl":5}]}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","conditions":[],"then":[{"command":"get","key":"k"}]}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","then":[{"command":"incr","key":"k","value":5}]}', 'INVALID_ARGUMENT'],
    [
      '{"command":"txn","compare":[{"key":"k","value":1,"result":">"}],"then":[{"command":"get","key":"k"}]}',
      'INVALID_ARGUMENT',
    ],
    ['{"command":"bulk_set","items":[["k","AA=="]],"encoding":"base64"}', 'INVALID_ARGUMENT'],
    ['{"command":"bulk_set","items":[{"command":"delete","key":"k","value":1}]}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":1,"overwrite":false}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","then":[{"command":"incr","key":"k","session":"5-1","seq":1}]}', 'INVALID_ARGUMENT'],
    ['{"command":"txn"}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","then":{}}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","then":[{"command":"txn","then":[]}]}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","then":[{"command":"scan"}]}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","then":["set"]}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","compare":[{"key":"k"}],"then":[]}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","compare":[{"key":"k","exists":true,"revision":1}],"then":[{}]}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","compare":[{"key":"k","revision":-1}],"then":[{}]}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","compare":[{"key":"k","value":1,"op":"<="}],"then":[{}]}', 'INVALID_ARGUMENT'],
    ['{"command":"txn","then":[{"command":"get","key":"k"}],"on_failure":"retry"}', 'INVALID_ARGUMENT'],
    ['{"command":"expire","key":"k"}', 'INVALID_ARGUMENT'],
    ['{"command":"expire","key":"k","ttl_ms":0}', 'INVALID_ARGUMENT'],
    ['{"command":"expire","key":"k","ttl_ms":5,"expires_at":7}', 'INVALID_ARGUMENT'],
    ['{"command":"expire","key":"k","ttl_ms":5,"only_if":"absent"}', 'INVALID_ARGUMENT'],
    ['{"command":"watch","key":"k","prefix":"p"}', 'INVALID_ARGUMENT'],
    ['{"command":"watch","from_revision":1.5}', 'INVALID_ARGUMENT'],
    ['{"command":"watch","watch":{}}', 'INVALID_ARGUMENT'],
    ['{"command":"unwatch"}', 'INVALID_ARGUMENT'],
    ['{"command":"auth"}', 'INVALID_ARGUMENT'],
    ['{"command":"__proto__"}', 'UNKNOWN_COMMAND'],
    ['{}', 'INVALID_ARGUMENT'],
    ['{"command":5}', 'INVALID_ARGUMENT'],
    ['{"command":"set","value":"v"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":5,"value":"v"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"\\ud800","value":"v"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"\\udc00"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"v","encoding":"hex"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"A","encoding":"base64"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"AB==","encoding":"base64"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"A A=","encoding":"base64"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":5,"encoding":"base64"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":5,"encoding":"json"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"{","encoding":"json"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"{}","key_encoding":"json","value":1}', 'INVALID_ARGUMENT'],
    ['{"command":"backup","cursor":1}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"v","ttl_ms":0}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"v","ttl_ms":1.5}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"v","ttl_ms":281474976710656}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"v","ttl_ms":5,"keep_ttl":true}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"v","only_if":"never"}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"v","forward":1}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"v","client":"x","seq":1}', 'INVALID_ARGUMENT'],
    ['{"command":"set","key":"k","value":"v","seq":1}', 'INVALID_ARGUMENT'],
    ['{"command":"delete","key":"k","session":"5-1"}', 'INVALID_ARGUMENT'],
    ['{"command":"delete","key":"k","session":"5-1","seq":-1}', 'INVALID_ARGUMENT'],
    ['{"command":"delete","key":"k","session":"5-1","seq":281474976710656}', 'INVALID_ARGUMENT'],
    ['{"command":"delete","key":"k","session":"5-1","seq":1,"pending_from":2}', 'INVALID_ARGUMENT'],
    ['{"command":"delete","key":"k","session":5,"seq":1}', 'INVALID_ARGUMENT'],
    ['{"command":"delete","key":"k","session":"5","seq":1}', 'INVALID_ARGUMENT'],
    ['{"command":"delete","key":"k","session":"0-1","seq":1}', 'INVALID_ARGUMENT'],
    ['{"command":"delete","key":"k","session":"5-01","seq":1}', 'INVALID_ARGUMENT'],
    ['{"command":"delete","key":"k","session":"999999999999999-1","seq":1}', 'INVALID_ARGUMENT'],
    ['{"command":"get","key":"k","consistency":"eventual"}', 'INVALID_ARGUMENT'],
    ['{"command":"cas","key":"k","value":"v"}', 'INVALID_ARGUMENT'],
    ['{"command":"cas","key":"k","expected":"v"}', 'INVALID_ARGUMENT'],
    ['{"command":"incr","key":"k","by":1.5}', 'INVALID_ARGUMENT'],
    ['{"command":"incr","key":"k","by":9007199254740993}', 'INVALID_ARGUMENT'],
    ['{"command":"incr","key":"k","by":"9223372036854775808"}', 'INVALID_ARGUMENT'],
    ['{"command":"incr","key":"k","by":"01"}', 'INVALID_ARGUMENT'],
    ['{"command":"incr","key":"k","by":null}', 'INVALID_ARGUMENT'],
    ['{"command":"bulk_set","items":[]}', 'INVALID_ARGUMENT'],
    ['{"command":"bulk_set","items":{}}', 'INVALID_ARGUMENT'],
    ['{"command":"bulk_set","items":[["a"]]}', 'INVALID_ARGUMENT'],
    ['{"command":"bulk_set","items":["a"]}', 'INVALID_ARGUMENT'],
    ['{"command":"bulk_set","items":[{"key":"a"}]}', 'INVALID_ARGUMENT'],
    ['{"command":"scan","limit":0}', 'INVALID_ARGUMENT'],
    ['{"command":"scan","limit":1.5}', 'INVALID_ARGUMENT'],
    ['{"command":"scan","limit":"5"}', 'INVALID_ARGUMENT'],
    ['{"command":"scan","cursor":"nonsense"}', 'INVALID_ARGUMENT'],
    ['{"command":"scan","prefix":5}', 'INVALID_ARGUMENT'],
    ['{"command":"scan","match":5}', 'INVALID_ARGUMENT'],
    ['{"command":"ping","id":{}}', 'INVALID_ARGUMENT'],
    ['{"command":"ping","id":true}', 'INVALID_ARGUMENT'],
    ['{"command":"ping","id":12345678901234567890}', 'INVALID_ARGUMENT'],
    ['{"command":"ping","id":1e999}', 'INVALID_ARGUMENT'],
  ])('%s: %s', (line, code) => {
    expect(refusal(line).code).toBe(code);
  });

  it('carry the id of their request', () => {
    expect(refusal('{"id":3,"command":"set"}').id).toBe(3);
    expect(refusal('{"id":"x","command":"nope"}').id).toBe('x');
    expect('id' in refusal('{"command":"nope"}')).toBe(false);
  });

  it.each([
    ['{"command":"set","key":"12345","value":"v"}', '4', 'keyBytesMax'],
    ['{"command":"set","key":"€€","value":"v"}', '4', 'keyBytesMax'],
    ['{"command":"get","key":"12345"}', '4', 'keyBytesMax'],
    ['{"command":"scan","prefix":"12345"}', '4', 'keyBytesMax'],
    ['{"command":"scan","match":"12345"}', '4', 'keyBytesMax'],
    ['{"command":"set","key":"k","value":"123456789"}', '8', 'valueBytesMax'],
    ['{"command":"set","key":"k","value":[1,2,3,4]}', '8', 'valueBytesMax'],
    ['{"command":"cas","key":"k","expected":"123456789","value":"v"}', '8', 'valueBytesMax'],
    ['{"command":"bulk_set","items":[["a","1"],["b","123456789"]]}', '8', 'valueBytesMax'],
    ['{"command":"bulk_set","items":[["a","1"],["b","2"],["c","3"]]}', '2', 'bulkItemsMax'],
    ['{"command":"scan","limit":6}', '5', 'scanItemsMax'],
  ])('%s is past the limit of %s, setting %s', (line, limit, setting) => {
    const { code, message } = refusal(line, SMALL);
    expect(code).toBe('TOO_LARGE');
    expect(message).toContain(`limit of ${limit}`);
    expect(message).toContain(`setting ${setting}`);
  });

  it('nothing is refused at its limit', () => {
    expect(commandOf('{"command":"set","key":"1234","value":"12345678"}', SMALL).type).toBe('set');
    expect(commandOf('{"command":"bulk_set","items":[["a","1"],["b","2"]]}', SMALL).type).toBe('bulkSet');
    expect(parseRequest('{"command":"scan","limit":5}', SMALL).type).toBe('scan');
    // Without a limit of its own a scan takes what is allowed.
    expect(parseRequest('{"command":"scan"}', SMALL)).toMatchObject({ range: { limit: 5 } });
  });

  it('a write that fits a line but no log entry is refused by name', () => {
    const limits = { ...DEFAULT_JSON_LIMITS, lineBytesMax: 2 ** 30 };
    const items = Array.from({ length: 9 }, (_, at) => [`k${at}`, 'x'.repeat(8 * 1024 * 1024)]);
    expect(refusal(JSON.stringify({ command: 'bulk_set', items }), limits)).toMatchObject({
      code: 'TOO_LARGE',
      message: expect.stringContaining('one log entry'),
    });
  });

  it('any object of our words gets a request or a refusal, and writes survive their encoding', () => {
    const word = fc.constantFrom<unknown>(
      'set',
      'get',
      'cas',
      'incr',
      'bulk_set',
      'scan',
      'k',
      'AA==',
      '',
      null,
      1,
      -1,
      1e300,
    );
    const anything = fc.oneof(
      word,
      fc.array(fc.oneof(word, fc.array(word, { maxLength: 3 })), { maxLength: 3 }),
      fc.jsonValue({ maxDepth: 2 }),
    );
    const names = [
      'command',
      'type',
      'key',
      'value',
      'expected',
      'items',
      'by',
      'encoding',
      'expected_encoding',
      'key_encoding',
      'id',
    ].concat([
      'session',
      'pending_from',
      'seq',
      'limit',
      'cursor',
      'prefix',
      'start',
      'end',
      'forward',
      'consistency',
      'ttl_ms',
      'then',
      'else',
      'compare',
      'revision',
      'exists',
      'op',
      'only_if',
      'watch',
      'from_revision',
    ]);
    const body = fc.dictionary(fc.constantFrom(...names), anything);
    property(
      fc.tuple(
        fc.constantFrom('set', 'get', 'cas', 'incr', 'bulk_set', 'scan', 'txn', 'expire', 'watch', 'ttl'),
        body,
      ),
      ([name, fields]) => {
        const request = parseRequest(JSON.stringify({ command: name, ...fields }));
        if (request.type === 'refused') JSON.parse(request.reply);
        if (request.type === 'write') {
          expect(decodeProposal(encodeProposal(request.proposal).data)).toEqual(request.proposal);
        }
      },
      { runs: 150 },
    );
    property(text(), (line) => {
      expect(parseRequest(line).type).toBe('refused');
    });
  });
});

describe('ends, transactions, watches', () => {
  const set = (line: string) => commandOf(`{"command":"set","key":"k","value":"v",${line}}`);

  it('a set with an end, a condition or a question is another command; without, it is the plain one', () => {
    const plain = { key: 'k', value: 'v', kind: 0 };
    const rest = { ...plain, type: 'setWith', when: 'always', returnsPrevious: false };
    expect(set('"ttl_ms":null,"keep_ttl":false,"return_previous":false')).toEqual({ type: 'set', ...plain });
    expect(set('"ttl_ms":500')).toEqual({ ...rest, expiry: { type: 'after', ms: 500 } });
    expect(set('"expires_at":0')).toEqual({ ...rest, expiry: { type: 'at', ms: 0 } });
    expect(set('"keep_ttl":true')).toEqual({ ...rest, expiry: { type: 'keep' } });
    expect(set('"only_if":"absent"')).toEqual({ ...rest, when: 'absent', expiry: { type: 'none' } });
    expect(set('"return_previous":true')).toEqual({
      ...rest,
      returnsPrevious: true,
      expiry: { type: 'none' },
    });
  });

  it('a bulk_set takes an end for each item, and a condition for all', () => {
    const items = '[["a",1],{"key":"b","value":2,"ttl_ms":5}]';
    expect(commandOf(`{"command":"bulk_set","items":${items}}`)).toEqual({
      type: 'bulkSetWith',
      items: [
        { key: 'a', value: '1', kind: 1, expiry: { type: 'none' } },
        { key: 'b', value: '2', kind: 1, expiry: { type: 'after', ms: 5 } },
      ],
      ifAllAbsent: false,
    });
    expect(commandOf('{"command":"bulk_set","items":[["a","1"]],"only_if":"absent"}')).toMatchObject({
      type: 'bulkSetWith',
      ifAllAbsent: true,
    });
  });

  it('a transaction keeps the digits of numbers, wherever they stand', () => {
    const line = `{"command":"txn","compare":[{"key":"n","value":12345678901234567890},{"key":"m","revision":7,"op":">"},
      {"key":"o","exists":false}],"then":[{"command":"set","key":"k","value":[1.0000000000000000001]},
      {"command":"bulk_set","items":[["p",98765432109876543210]]}, {"command":"ttl","key":"k"}],
      "else":[{"command":"get","key":"k"},{"command":"cas","key":"k","expected":null,"value":"v"}]}`;
    expect(commandOf(line.replaceAll('\n', ' '))).toEqual({
      type: 'txn',
      compare: [
        {
          type: 'value',
          key: 'n',
          relation: '=',
          value: { value: '12345678901234567890', kind: 1, byValue: true },
        },
        { type: 'revision', key: 'm', relation: '>', revision: 7 },
        { type: 'exists', key: 'o', exists: false },
      ],
      success: [
        { type: 'set', key: 'k', value: '[1.0000000000000000001]', kind: 1 },
        { type: 'bulkSet', items: [{ key: 'p', value: '98765432109876543210', kind: 1 }] },
        { type: 'ttl', key: 'k' },
      ],
      failure: [
        { type: 'get', key: 'k' },
        { type: 'cas', key: 'k', expected: null, value: 'v', kind: 0 },
      ],
      onFailure: 'abort',
    });
  });

  it('a transaction is bounded like a bulk_set', () => {
    const limits = { ...DEFAULT_JSON_LIMITS, bulkItemsMax: 2 };
    const then = Array.from({ length: 3 }, () => ({ command: 'get', key: 'k' }));
    expect(refusal(JSON.stringify({ command: 'txn', then }), limits)).toMatchObject({
      code: 'TOO_LARGE',
      message: expect.stringContaining('bulkItemsMax'),
    });
  });

  it('ttl, expire, persist, watch, unwatch and auth are requests', () => {
    expect(parseRequest('{"command":"ttl","key":"k","consistency":"stale"}')).toMatchObject({
      type: 'read',
      operation: { type: 'ttl', key: 'k' },
      consistency: 'stale',
    });
    expect(commandOf('{"command":"expire","key":"k","ttl_ms":5,"only_if":"later"}')).toEqual({
      type: 'expire',
      key: 'k',
      expiry: { type: 'after', ms: 5 },
      when: 'ifLater',
    });
    expect(commandOf('{"command":"persist","key":"k"}')).toEqual({ type: 'persist', key: 'k' });
    const watch = { type: 'watch', id: null, bytes: '', isPrefix: true, watch: null, fromRevision: null };
    expect(parseRequest('{"command":"watch"}')).toEqual(watch);
    expect(parseRequest('{"command":"watch","key":"k","watch":"w","from_revision":5}')).toEqual({
      ...watch,
      bytes: 'k',
      isPrefix: false,
      watch: 'w',
      fromRevision: 5,
    });
    expect(parseRequest('{"command":"unwatch","watch":1}')).toEqual({ type: 'unwatch', id: null, watch: 1 });
    expect(parseRequest('{"command":"auth","password":"p"}')).toEqual({
      type: 'auth',
      id: null,
      password: 'p',
    });
  });
});
