// `quorumlab check` reads the histories of Jepsen, Knossos and Porcupine, and asks where their conventions differ.
import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { readLines } from '../../../../src/backend/read-lines.ts';
import { describeCheck } from '../../../../src/checkers/linearizability/check-text.ts';
import { checkedTape } from '../../../../src/checkers/recording/history-recording.ts';
import { checkClients, readHistory } from '../../../../src/cli/recordings/client-history.ts';
import { SizeLimit } from '../../../../src/cli/recordings/history/entries.ts';

async function check(
  text: string,
  options: Parameters<typeof checkClients>[1] & Parameters<typeof readHistory>[1] = {},
) {
  const read = await readHistory(readLines(Readable.from([Buffer.from(text)]), 'history'), {
    ...options,
    keepsRows: true,
  });
  return { ...read, ...checkClients(read, options) };
}

const json = (...entries: object[]) => entries.map((entry) => JSON.stringify(entry)).join('\n');
const op = (f: string, value: unknown, result = value, more = {}) => [
  { process: 0, type: 'invoke', f, value, ...more },
  { process: 0, type: 'ok', f, value: result, ...more },
];
const edn = (f: string, value: string, result = value) =>
  `{:process 0, :type :invoke, :f :${f}, :value ${value}}\n{:process 0, :type :ok, :f :${f}, :value ${result}}\n`;
const log = (prefix: string, read: number) =>
  [
    ':nemesis\t:info\t:start\t"cut {"',
    '0\t:invoke\t:write\t1',
    '0  :ok  :write  1',
    '1\t:invoke\t:cas\t[1 5]',
    '1\t:fail\t:cas\t[1 5]\tno (luck',
    '0\t:invoke\t:read\tnil',
    `0\t:ok\t:read\t${read}`,
  ]
    .map((row) => prefix + row)
    .join('\n');
const NEMESIS =
  '{:process :nemesis, :type :info, :f :start,\n :value [:cut {"n1" #{"n2"}} "a ; ]\n" \\( \\"]}\n';
const ednHistory = (read: number) => NEMESIS + edn('write', '1') + edn('read', 'nil', `${read}`);
const jsonEntries = (read: number) => [
  { process: 'nemesis', type: 'info', f: 'start' },
  ...op('write', 1),
  ...op('read', null, read),
];

describe.each<[string, (read: number) => string]>([
  ['EDN maps', ednHistory],
  ['an EDN vector after a comment', (read) => `; 0 :ok :read [\n[\n${ednHistory(read)}]`],
  ['an EDN list on one line', (read) => `(${ednHistory(read).replaceAll('\n', ' ')})`],
  ['tagged EDN', (read) => ednHistory(read).replaceAll('{:process', '#jepsen.history.Op{:process')],
  ['history.txt', (read) => log('', read)],
  ['jepsen.log', (read) => `INFO  jepsen.core - Worker 0 starting\n${log('INFO  jepsen.util - ', read)}`],
  ['JSON Lines', (read) => json(...jsonEntries(read))],
  ['a JSON array', (read) => JSON.stringify(jsonEntries(read), null, 2)],
])('%s', (_name, historyOf) => {
  test('gives the verdict and keeps the nemesis as a fault', async () => {
    const checked = await check(historyOf(1));
    expect(checked.result).toBe('ok');
    expect([...(checkedTape(checked.rows, checked, 'title') ?? [])].join('')).toContain('"fault":"start');
  });

  test('marks the violation on the HTML page', async () => {
    const checked = await check(historyOf(7));
    expect(checked.result).toBe('violation');
    const { lines } = readTape([...(checkedTape(checked.rows, checked, 'title') ?? [])].join(''));
    expect(lines.map(({ line }) => line).filter((line) => 'witness' in line)).toMatchObject([{ f: 'read' }]);
  });
});

test.each([
  [`[${edn('write', '1')}`, /closing \] is missing/],
  [`${edn('write', '1')}{:process 0, :value "a}`, /^line 3: .*closing " is missing/],
  [edn('write', '[1 2)'), /^line 1: .*expected "\]", got "\)"/],
  [`${edn('write', '1')}done`, /^line 3: expected an EDN map/],
  [edn('write', '"\\q"'), /^line 1: invalid EDN/],
  [edn('write', '['.repeat(10_000)), /limit of 200 levels/],
  [edn('write', 'a'.repeat(2000)), /limit of 1,000 characters/],
  [edn('txn', '[[:r 1 nil] [:w 1 2]]'), /Elle/],
  ['0\t:invoke\t:read\tnil\n0\t:o', /^line 2: expected a process/],
  ['0\t:invoke\t:cas\t[1 2', /^line 1: invalid EDN/],
])('broken input %# is invalid', async (text, reason) => {
  expect(await check(text)).toMatchObject({ result: 'invalid', reason: expect.stringMatching(reason) });
});

test.each([
  ['#{1 2}', '#{2 1}', 'ok'],
  ['{:a 1, :b (2)}', '{:b [2], :a 1N}', 'ok'],
  [':a', '"a"', 'violation'],
  ['{1 2}', '{"1" 2}', 'violation'],
])('EDN values: writing %s and reading %s is %s', async (written, read, result) => {
  expect((await check(edn('write', written) + edn('read', 'nil', read))).result).toBe(result);
});

test('reads that are invoked with [key, null] identify tuples', async () => {
  const writes = [...op('write', [0, 3]), ...op('write', [1, 4]), ...op('cas', [0, [3, 2]])];
  expect((await check(json(...writes, ...op('read', [1, null], [1, 4])))).result).toBe('ok');
  expect(await check(json(...writes, ...op('read', [0, null], [0, 3])))).toMatchObject({
    verdict: { violation: { key: '0' } },
  });
});

test('other pairs need --values if the verdict depends on it', async () => {
  const history = (read: number[]) =>
    json(...op('write', [0, 3]), ...op('write', [1, 4]), ...op('read', null, read));
  expect((await check(history([1, 4]))).result).toBe('ok');
  expect((await check(history([1, 5]))).result).toBe('violation');
  expect(await check(history([0, 3]))).toMatchObject({
    exitCode: 2,
    reason: expect.stringContaining('--values'),
  });
  expect((await check(history([0, 3]), { values: 'keyed' })).result).toBe('ok');
  expect((await check(history([0, 3]), { values: 'plain' })).result).toBe('violation');
});

test('appends extend a list or a string', async () => {
  const appends = [...op('append', 'a'), ...op('append', 'ab')];
  const verdict = async (read: unknown, options = {}) =>
    (await check(json(...appends, ...op('get', null, read)), options)).result;
  expect([await verdict(['a', 'ab']), await verdict('aab')]).toEqual(['ok', 'ok']);
  expect([await verdict(['ab', 'a']), await verdict('aba')]).toEqual(['violation', 'violation']);
  expect(await verdict('aab', { appends: 'list' })).toBe('violation');
  expect((await check(json(...op('append', 1), ...op('read', null, '1')))).reason).toContain('--appends');
  const transactions = edn('txn', '[[:append 1 2]]') + edn('txn', '[[:r 1 nil]]', '[[:r 1 [2]]]');
  expect((await check(transactions)).result).toBe('ok');
});

test('the initial value and the meaning of nil need a flag if the verdict depends on them', async () => {
  const zero = edn('read', 'nil', '0');
  expect(await check(zero)).toMatchObject({ exitCode: 2, reason: expect.stringContaining('--initial') });
  expect((await check(zero, { initial: 0 })).result).toBe('ok');
  expect((await check(zero, { initial: null })).result).toBe('violation');
  expect((await check(edn('write', '1') + zero, { initial: 0 })).result).toBe('violation');
  const nil = edn('write', '1') + edn('read', 'nil');
  expect(await check(nil)).toMatchObject({ exitCode: 2, reason: expect.stringContaining('--nil-reads') });
  expect((await check(nil, { nilReads: 'any' })).result).toBe('ok');
  expect((await check(nil, { nilReads: 'missing' })).result).toBe('violation');
  expect((await check(json(...op('write', 1), ...op('read', null)))).result).toBe('violation');
});

test.each(['', '[]', '()', '{"tape":1}', NEMESIS])(
  'a file without operations is undecided: %j',
  async (text) => {
    expect(await check(text)).toMatchObject({ result: 'undecided', exitCode: 2 });
  },
);

test.each(['t', 'ts', 'timestamp'])('"%s" orders a history without "time"', async (name) => {
  const checked = await check(
    json(...op('read', null, 1, { [name]: 9 }), ...op('write', 1, 1, { [name]: 1 })),
  );
  expect(checked).toMatchObject({ result: 'ok', notices: [expect.stringContaining(`"${name}"`)] });
});

test('a notice names the line without a time', async () => {
  const { notices } = await check(json(...op('write', 1, 1, { time: 1 }), ...op('write', 2)));
  expect(notices).toEqual([expect.stringMatching(/^line 3 has no "time"/)]);
});

test('a recording may follow blank lines and log lines', async () => {
  const rows = json({ tape: 1 }, ...op('read', null, 7, { t: 1 })).replaceAll(/^/gm, 'node-1 | ');
  const checked = await check(`\n=== RUN Test\n${rows}\nPASS\n`);
  expect(checked).toMatchObject({
    result: 'violation',
    verdict: { violation: { failing: { callLine: 4 } } },
  });
  expect(checked.notices).not.toEqual([]);
  const { lines } = readTape([...(checkedTape(checked.rows, checked, 'title') ?? [])].join(''));
  expect(lines[0]?.line).toMatchObject({ witness: true });
});

test.each([json(...op('read', null, 1, { process: '\u001b[31m\nok' })), '\u001b[32mINFO'])(
  'control characters are escaped: %#',
  async (text) => {
    const output = describeCheck(await check(text));
    expect(output).toContain('\\u001b[3');
    expect(output).not.toContain('\u001b');
    expect(output).not.toContain('\nok');
  },
);

test.each([
  '{"format":"quorumlab-backup","version":1}',
  '{"key":"a","value":"b"}',
  'title: A\nsteps:\n',
  '{:valid? true}',
])('the file of another tool is invalid: %j', async (text) => {
  expect((await check(text)).result).toBe('invalid');
});

test('the number of operations is limited', () => {
  const limit = new SizeLimit();
  for (let entry = 0; entry < 2_000_000; entry++) limit.count('{}');
  expect(() => limit.count('{}')).toThrow('limit of 1,000,000 operations');
});

test('reads field names in any case', async () => {
  const history = json(...op('write', 1, 1, { Key: 'x' }), ...op('read', null, 1, { Key: 'y' }));
  expect((await check(history)).result).toBe('violation');
});

test('reads the operations of a named process in a text log', async () => {
  const history = '0 :invoke :write 1\n0 :ok :write 1\nc1 :invoke :read nil\nc1 :ok :read 2\n';
  expect((await check(history)).result).toBe('violation');
});

describe('exported histories', () => {
  test('a title and comments are skipped with a notice', async () => {
    expect(await check(`Run 4\n${json(...op('write', 1))}\n# end`)).toMatchObject({
      result: 'ok',
      notices: ['skipped 2 title or comment lines (the first is line 1)'],
    });
  });

  test('a transaction may omit f', async () => {
    const withoutF = (value: string) => edn('txn', value).replaceAll(':f :txn, ', '');
    expect((await check(withoutF('[[:append 1 1]]'))).result).toBe('ok');
    expect(describeCheck(await check(withoutF('[[:append 1 1] [:r 2 nil]]')))).toContain('Elle');
  });

  test.each(
    [
      [JSON.stringify(op('write', 1)[0], null, 2), 'jq -c .'],
      [`Run 4\n${JSON.stringify(op('write', 1))}`, 'remove the text above it'],
      [`{"type":"invoke","value":[${'{},'.repeat(1_000_000)}0]}`, '5,000,000 JSON values'],
    ].map(([text, cause]) => ({ text, cause })),
  )('the error includes $cause', async ({ text, cause }) => {
    expect(describeCheck(await check(text))).toContain(cause);
  });
});

describe('a history that is only partly understood', () => {
  const twoKeys = (name: string) =>
    json(
      ...op('write', 1, 1, { [name]: 'x' }),
      ...op('write', 2, 2, { [name]: 'y' }),
      ...op('read', null, 1, { [name]: 'x' }),
    );
  // The read of "y" returns what was written to "x", which a single register would allow.
  const crossRead = (name: string, readKey = 'y') =>
    json(...op('write', 1, 1, { [name]: 'x' }), ...op('read', null, 1, { [name]: readKey }));
  const times = (first: number, second: number) =>
    json(
      ...op('read', null, null, { time: first }),
      ...op('write', 1, 1, { time: second }),
      ...op('read', null, 1),
    );

  test.each([
    ['the key is in "k"', twoKeys('k'), 'undecided', '"k" holds the key'],
    ['the key is in an arbitrary field', twoKeys('account'), 'undecided', '"account" holds the key'],
    [
      'the key follows another ignored field',
      twoKeys('account').replaceAll('"account"', '"run":1,"account"'),
      'undecided',
      '"account" holds the key',
    ],
    ['an ignored field hides a violation', crossRead('account'), 'undecided', '"account" holds the key'],
    [
      'an ignored field hides a violation beside operations with a key',
      `${crossRead('account')}\n${json(...op('write', 1, 1, { key: 'z' }))}`,
      'undecided',
      '"account" holds the key',
    ],
    ...['index', 'node', 'latency', 'completion'].map((name) => [
      `"${name}" varies`,
      crossRead(name),
      'ok',
      '',
    ]),
    ['a read has a flag', json(...op('write', 1), ...op('read', null, 1, { 'final?': true })), 'ok', ''],
    ['an ignored field hides nothing', crossRead('account', 'x'), 'ok', ''],
    ['an ignored field explains no violation', json(...op('read', null, 5, { id: 1 })), 'violation', ''],
    ['some times contradict the file order', times(30, 10), 'undecided', 'contradicts the order'],
    ['some times agree with the file order', times(10, 30), 'ok', ''],
  ])('%s', async (_, text, result, reason) => {
    const checked = await check(text);
    expect(checked.result).toBe(result);
    expect(checked.reason ?? '').toContain(reason);
  });
});

describe('equal and nearly equal times', () => {
  const NANOSECONDS = 1_799_555_311_000_000_000n;
  /** Process 1 reads nothing from `readAt` on, although the write of process 0 ends at 5. Its lines come first. */
  const linesOf = (readAt: number) =>
    [
      [1, 'invoke', 'read', null, readAt],
      [1, 'ok', 'read', null, 9],
      [0, 'invoke', 'write', 1, 1],
      [0, 'ok', 'write', 1, 5],
    ].map(([process, type, f, value, time]) => ({
      process,
      type,
      f,
      value,
      time: NANOSECONDS + BigInt(time),
    }));
  const asJson = (name: string) => (lines) =>
    lines.map(({ time, ...rest }) => JSON.stringify(rest).replace(/}$/, `,"${name}":${time}}`));
  const asEdn = (suffix: string) => (lines) =>
    lines.map(
      ({ process, type, f, value, time }) =>
        `{:process ${process} :type :${type} :f :${f} :value ${value ?? 'nil'} :time ${time}${suffix}}`,
    );

  test.each([
    ['JSON', asJson('time')],
    ['JSON with "ts"', asJson('ts')],
    ['JSON with a decimal point', (lines) => asJson('time')(lines).map((row) => row.replace(/}$/, '.0}'))],
    ['a JSON array', (lines) => [`[${asJson('time')(lines).join(',\n')}]`]],
    ['EDN', asEdn('')],
    ['EDN with big integers', asEdn('N')],
  ])('nanoseconds since 1970 are exact in %s', async (_, write) => {
    const late = await check(write(linesOf(6)).join('\n'), { nilReads: 'missing' });
    expect(late.result).toBe('violation');
    const page = [...checkedTape(late.rows, late, 'history')].slice(1).map((row) => JSON.parse(row).process);
    expect(page).toEqual([0, 0, 1, 1]);
    expect((await check(write(linesOf(4)).join('\n'))).result).toBe('ok');
  });

  test('a recording keeps the order of its lines', async () => {
    const lines = [...op('write', 1), ...op('read', null, null, { process: 1 })];
    const recording = json({ tape: 1, nodes: [] }, ...lines.map((line) => ({ ...line, t: 5 })));
    expect((await check(recording)).result).toBe('violation');
    expect((await check(json(...lines.map((line) => ({ ...line, time: 5 }))))).result).toBe('undecided');
  });
});
