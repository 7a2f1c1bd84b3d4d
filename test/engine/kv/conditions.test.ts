// Conditions and `cas`, from a client's request through the log entry to the result.
import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import { lineMembers, transactionMembers } from '../../../engine/protocol/json-lines/client-operation.ts';
import { parseRequest } from '../../../engine/protocol/json-lines/request.ts';
import { property } from '../../support/property.ts';
import { Machine } from './machine.ts';

function send(machine, fields, session = null) {
  const request = parseRequest(JSON.stringify(fields));
  return request.type === 'write'
    ? machine.apply(request.proposal.command, session)
    : JSON.parse(request.reply);
}

function machineWith(value) {
  const machine = new Machine();
  if (value !== undefined) send(machine, lineMembers({ command: 'set', key: 'balance', value }));
  return machine;
}

function transaction(condition) {
  return transactionMembers({
    compare: [{ key: 'balance', ...condition }],
    success: [{ command: 'set', key: 'branch', value: 'then' }],
    failure: [{ command: 'set', key: 'branch', value: 'else' }],
    onFailure: 'continue',
  });
}

/** Returns the branch that ran, or null if neither did. */
function branchOf(stored, condition) {
  const machine = machineWith(stored);
  send(machine, transaction(condition));
  return machine.get('branch');
}

describe('[K13] ordering', () => {
  it.each([
    ['50\n', { op: '>', value: 100 }, null],
    ['9,50', { op: '>', value: 100 }, null],
    ['none', { op: '>', value: 0 }, null],
    ['', { op: '<', value: 0 }, null],
    [true, { op: '>', value: 0 }, null],
    ['1'.repeat(1001), { op: '<', value: 2 }, null],
    [50, { op: '>', value: '1,000' }, null],
    ['50', { op: '>', value: '1,000', orJson: true }, null],
    ['50', { op: '>', value: 100 }, 'else'],
    [50, { op: '>', value: '100' }, 'else'],
    ['50', { op: '<', value: '100', orJson: true }, 'then'],
    ['50', { op: '>', value: '1a' }, 'then'],
    ['bob', { op: '>', value: 'alice', orJson: true }, 'then'],
    [undefined, { op: '>', value: 100 }, 'else'],
    [undefined, { op: '<', value: 100 }, 'else'],
    ['50\n', { op: '>', value: 100, bytesFallback: true }, 'then'],
  ])('of %j by %j runs the branch %s', (stored, condition, branch) => {
    expect(branchOf(stored, condition)).toBe(branch);
  });

  it('names the key and its value, also in a retry after a snapshot', () => {
    const machine = machineWith('50\n');
    const write = machine.openSession()(1);
    const request = transaction({ op: '>', value: 100 });
    const result = send(machine, request, write);
    expect(result).toMatchObject({
      code: 'INVALID_ARGUMENT',
      message:
        'cannot evaluate ">": "balance" holds "50\\n", which is not a number; the transaction was not applied',
    });
    expect(send(machine.copy(), request, write)).toEqual(result);
  });

  it('[K12] keeps the byte order in an entry of release 0.10.12', () => {
    const machine = machineWith('50\n');
    // txn if balance > 100, with no operations
    const entry = Buffer.from('011c0001010762616c616e6365030101033130300000', 'hex');
    expect(machine.keyspace.apply(2, 1, entry)).toMatchObject({ succeeded: true });
  });
});

describe('[K5] text that also stands for JSON', () => {
  it.each([
    [true, 'true', true],
    ['true', 'true', true],
    [false, 'true', false],
    [1, '1', true],
    [{ a: 1 }, '{"a":1}', true],
    [{ a: 'é' }, '{ "a": "é" }', true],
    ['{ "a": 1 }', '{ "a": 1 }', true],
    ['{"a":1}', '{ "a": 1 }', false],
    [new JsonText('[1.0]'), '[1.0]', true],
    [new JsonText('[12345678901234567890]'), '[ 12345678901234567890 ]', true],
    [new JsonText('[12345678901234567890]'), '[ 12345678901234567891 ]', false],
    [null, 'null', true],
    [undefined, 'null', false],
    ['{oops', '{oops', true],
    ['', 'word', false],
  ])('%j equals %s: %s', (stored, text, isEqual) => {
    expect(branchOf(stored, { value: text, orJson: true })).toBe(isEqual ? 'then' : 'else');
    expect(branchOf(stored, { op: '!=', value: text, orJson: true })).toBe(isEqual ? 'else' : 'then');
    const cas = lineMembers({ command: 'cas', key: 'balance', expected: text, value: 'new', orJson: true });
    expect(send(machineWith(stored), cas)).toMatchObject({ swapped: isEqual });
  });

  it('is opt-in, and requires text', () => {
    expect(branchOf(true, { value: 'true' })).toBe('else');
    expect(send(machineWith(true), transaction({ value: true, orJson: true }))).toMatchObject({
      message: '"or_json" requires "value" to be text',
    });
  });
});

describe('[K5] JSON values', () => {
  const deep = (number) => `${'['.repeat(50_000)}${number}${']'.repeat(50_000)}`;
  const cas = (expected, options = {}) => ({
    command: 'cas',
    key: 'balance',
    expected,
    value: 'new',
    ...options,
  });

  it.each([
    ['10.0', '1e1', true],
    ['{"a":[-0.0],"b":"\\u00e9"}', '{"b":"é","a":[0]}', true],
    [`1.${'0'.repeat(2000)}`, '1', true],
    [deep('1.0'), deep('1'), true],
    ['[0.1]', '[0.10000000000000000001]', false],
    ['1e9007199254740993', '1e9007199254740992', false],
    ['["1.10"]', '["1.1"]', false],
    ['[0]', '["0"]', false],
    ['[1,2]', '[2,1]', false],
    ['[1]', '{"0":1}', false],
    ['{"a":1}', '{"a":1,"b":1}', false],
    ['{"__proto__":{}}', '{"a":{}}', false],
    ['{"a":null}', '{"a":{}}', false],
  ])('are compared by value, unless the request asks for their text (%#)', (stored, given, isEqual) => {
    const swaps = (operation) => send(machineWith(new JsonText(stored)), lineMembers(operation)).swapped;
    expect(branchOf(new JsonText(stored), { value: new JsonText(given) })).toBe(isEqual ? 'then' : 'else');
    expect([swaps(cas(new JsonText(given))), swaps(cas(given, { orJson: true }))]).toEqual([
      isEqual,
      isEqual,
    ]);
    expect(swaps(cas(new JsonText(given), { byText: true }))).toBe(false);
  });

  it('do not make the text "1.10" equal the text "1.1"', () => {
    expect(branchOf('1.10', { value: '1.1', orJson: true })).toBe('else');
    expect(send(machineWith('1.10'), lineMembers(cas('1.1')))).toMatchObject({ swapped: false });
  });

  it('[K9] count toward the work of a transaction when they are parsed', () => {
    const machine = machineWith(Array(100_000).fill(0));
    const request = (count) =>
      transactionMembers({
        compare: Array(count).fill({ key: 'balance', op: '!=', value: [] }),
        success: [{ command: 'ttl', key: 'balance' }],
      });
    expect(send(machine, request(2))).toMatchObject({ succeeded: true });
    expect(send(machine, request(1000))).toMatchObject({ code: 'TOO_LARGE' });
  });

  it('[K9] [K12] cost a transaction the same for each comparison, whatever the type of the operand', () => {
    const count = (value) => {
      if (typeof value !== 'object' || value === null) return 0;
      const children = Object.values(value);
      const own = Math.max(1, children.length) + (Array.isArray(value) ? 0 : children.length);
      return children.reduce((sum, child) => sum + count(child), own);
    };
    const document = fc.array(fc.oneof(fc.jsonValue(), fc.constant('é\\",:[{')));
    const operands = fc.array(fc.constantFrom(7, true, { other: 1 }, ['other']), { minLength: 1 });
    property(fc.tuple(document, operands), ([stored, values]) => {
      const workOf = (byText) => {
        const machine = machineWith(stored);
        send(
          machine,
          transactionMembers({
            compare: values.map((value) => ({ key: 'balance', op: '!=', value, byText })),
            success: values.map((value) => cas(value, { byText })),
          }),
        );
        return machine.keyspace.workBytes;
      };
      expect(workOf(false) - workOf(true)).toBe(2 * values.length * 256 * count(stored));
    });
  });

  it('are parsed once in a request, and only for an operand of their type', () => {
    const machine = machineWith(['stored']);
    const parse = vi.spyOn(JSON, 'parse');
    onTestFinished(() => parse.mockRestore());
    const parses = (request) => {
      parse.mockClear();
      send(machine, request);
      return parse.mock.calls.filter(([text]) => text === '["stored"]').length;
    };
    const thrice = (value) => {
      const differs = { key: 'balance', op: '!=', value };
      return transactionMembers({ compare: [differs, differs], success: [cas(value)] });
    };
    expect([cas({}), thrice({}), cas([]), thrice([])].map(parses)).toEqual([0, 0, 1, 1]);
  });

  it('are compared as the earlier operations of a transaction have left them', () => {
    const swap = (from, to) => cas(new JsonText(`[${from}.0]`), { value: [to] });
    const request = transactionMembers({ success: [swap(1, 2), swap(2, 3), swap(2, 4), swap(3, 5)] });
    const { results } = send(machineWith([1]), request);
    expect(results.map(({ swapped }) => swapped)).toEqual([true, true, false, true]);
  });
});

describe('[K5] a cas with keep_json', () => {
  const cas = (expected, value, options) =>
    lineMembers({
      command: 'cas',
      key: 'balance',
      expected,
      value,
      orJson: true,
      keepJson: true,
      ...options,
    });

  it.each([
    [{ a: 1, b: 2 }, '{"b":2,"a":1}', '{ "é": 1.10 }', { value: '{"\xc3\xa9":1.10}', kind: 1 }],
    [5, '5', 'null', { value: 'null', kind: 1 }],
    [5, '5', 'sold', { value: 'sold', kind: 0 }],
    [5, '5', '"6"', { value: '"6"', kind: 0 }],
    [5, '5', '007', { value: '007', kind: 0 }],
    ['5', '5', '[ 6 ]', { value: '[ 6 ]', kind: 0 }],
    ['me', 'me', '6', { value: '6', kind: 0 }],
  ])('on %j from %s to %s stores %j', (stored, expected, value, current) => {
    const machine = machineWith(stored);
    expect(send(machine, cas(expected, value))).toMatchObject({ swapped: true, current });
    expect(send(machine, cas('other', 'x'))).toMatchObject({ swapped: false, current });
  });

  it.each([{ orJson: false }, { byText: true }])('is rejected with %j', (options) => {
    expect(JSON.stringify(send(machineWith(5), cas('5', '6', options)))).toContain('INVALID_ARGUMENT');
  });
});

describe('[K14] a key that is missing since a revision', () => {
  const set = (key) => ({ type: 'set', key, value: 'v', kind: 0 });
  const remove = { type: 'delete', key: 'k' };
  const aborted = (...operations) => ({
    type: 'txn',
    compare: [],
    success: [...operations, { type: 'rename', from: 'none', to: 'x', ifAbsent: false }],
    failure: [],
    onFailure: 'abort',
  });

  /** Evaluates the condition in an entry, on a node that has received the state in a snapshot. */
  function isMissingSince(machine, revision) {
    const compare = [{ type: 'missingSince', key: 'k', revision }];
    return machine.copy().apply({ type: 'txn', compare, success: [], failure: [], onFailure: 'abort' })
      .succeeded;
  }

  it.each([
    ['is created', [set('k')], false],
    ['is created and deleted', [set('k'), remove], false],
    ['is created and renamed', [set('k'), { type: 'rename', from: 'k', to: 'x', ifAbsent: false }], false],
    ['is created and flushed', [set('k'), { type: 'flush' }], false],
    ['is only deleted or flushed', [remove, { type: 'flush' }], true],
    [
      'is created and deleted in an aborted transaction',
      [aborted(set('k'), remove, { type: 'flush' })],
      true,
    ],
    ['stays missing while another key comes and goes', [set('x'), { type: 'delete', key: 'x' }], true],
  ])('%s', (_name, commands, holds) => {
    const machine = new Machine();
    for (const command of [set('other'), set('k'), remove]) machine.apply(command);
    const { revision } = machine.keyspace;
    for (const command of commands) machine.apply(command);
    expect(isMissingSince(machine, revision)).toBe(holds);
  });

  it('has changed if it was created and has expired, but not if only an older value has expired', () => {
    const machine = new Machine().at(1000);
    machine.setFor(10, 'k');
    machine.at(2000);
    expect([isMissingSince(machine, 0), isMissingSince(machine, 1)]).toEqual([false, true]);
  });
});
