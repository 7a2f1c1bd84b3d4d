// Every key command against real nodes: what it prints, with and without --json, and its exit code.
import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { MemberAddress } from '../../../engine/raft/types.ts';
import { leads, ScriptedNode } from '../../engine/client/scripted-node.ts';
import { freeBlock } from '../../support/free-ports.ts';
import { DEADLINE_MS, eventually, TestCluster } from './harness.ts';
import { cli, type Finished, startCli } from './run-cli.ts';
import { runHere } from './run-here.ts';

let cluster: TestCluster;
let folder: string;

beforeAll(async () => {
  cluster = await TestCluster.start();
  folder = await mkdtemp(join(tmpdir(), 'quorumlab-cli-'));
});

afterAll(async () => {
  await cluster.stop();
  await rm(folder, { recursive: true, force: true });
});

function quorumlab(args: readonly string[], input: string | Uint8Array = ''): Promise<Finished> {
  return runHere(args, { env: endpoints(), input });
}

/** In a process of its own, which a busy machine may keep waiting. */
function program(args: readonly string[]): Promise<Finished> {
  return cli([...args, '--deadline', String(DEADLINE_MS)], { env: endpoints() });
}

const endpoints = () => ({ QUORUMLAB_ENDPOINTS: cluster.addresses.join(',') });

/** The one line that --json printed. */
async function json(args: readonly string[], exitCode = 0): Promise<Record<string, unknown>> {
  const { code, stdout, stderr } = await quorumlab([...args, '--json']);
  expect({ code, stderr }).toEqual({ code: exitCode, stderr: '' });
  expect(stdout).toMatch(/^[^\n]+\n$/);
  return JSON.parse(stdout) as Record<string, unknown>;
}

test('the program ends by itself, with what it printed and its exit code', async () => {
  expect(await program(['set', 'program', 'grün'])).toMatchObject({ code: 0, stdout: 'OK\n' });
  expect(await program(['get', 'program'])).toEqual({ code: 0, stdout: 'grün\n', stderr: '' });
  expect(await program(['get', 'nothing'])).toEqual({ code: 1, stdout: '', stderr: '(nil)\n' });
  expect(await quorumlab(['set', 'program', '-Vx'])).toMatchObject({ code: 2, stdout: '' });
  expect(await program(['status', '--json'])).toMatchObject({ code: 0, stderr: '' });
  expect(await program(['scan', '-e', 'nowhere'])).toMatchObject({ code: 2, stdout: '' });
});

test.each([
  ['text', [], () => Buffer.alloc(201 << 20, '€'), 'the input limit of 48 MiB'],
  ['nested JSON', ['--parse'], () => '['.repeat(23 << 20) + ']'.repeat(23 << 20), '500000 JSON values'],
  ['invalid JSON', ['--parse'], () => `€${'\x01'.repeat(47 << 20)}`, 'the value is not valid JSON'],
])(
  'set rejects a huge input of %s with a short error under a 1 GB heap',
  async (_name, flags, input, error) => {
    const env = { ...endpoints(), NODE_OPTIONS: '--max-old-space-size=1024' };
    const { code, stderr } = await cli(['set', 'huge', ...flags], { env, input: input() });
    expect(code).toBe(2);
    expect(stderr.length).toBeLessThan(300);
    expect(stderr).toContain(error);
  },
);

test.each([
  ['TOO_LARGE', 'more than 48 MiB', [], () => Buffer.alloc((48 << 20) + 1, 'a')],
  ['TOO_LARGE', 'too many JSON values', ['--parse'], () => JSON.stringify(Array(600_000).fill(1))],
  ['USAGE', 'invalid JSON', ['--parse'], () => '{"a":'],
])('set --json reports %s for an input of %s', async (errorCode, _name, flags, input) => {
  const { code, stdout } = await quorumlab(['set', 'rejected', '--json', ...flags], input());
  expect(code).toBe(2);
  expect(JSON.parse(stdout).error).toMatchObject({ code: errorCode, outcome: 'definite' });
});

test('a pipe gets no colours, also in CI, unless they are asked for', async () => {
  const hasColours = async (FORCE_COLOR: string) => {
    const { stdout } = await cli(['status'], {
      env: { ...endpoints(), NO_COLOR: '', CI: 'true', FORCE_COLOR },
    });
    return stdout.includes('\u001b[');
  };
  expect([await hasColours(''), await hasColours('1')]).toEqual([false, true]);
});

test('txn takes the words of the console', async () => {
  const text = "if door missing then set door 'held by me'; incr holders else get door";
  expect(await quorumlab(['txn', text])).toMatchObject({ code: 0, stdout: 'then\n  OK\n  1\n' });
  expect(await quorumlab(['txn'], `${text}\n`)).toMatchObject({ code: 1, stdout: 'else\n  held by me\n' });
  expect(await quorumlab(['txn', 'door you'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('A transaction must start with "if", "then" or an operation.'),
  });
});

describe('keys', () => {
  test('several at once, as in the console', async () => {
    await quorumlab(['bulk-set', 'several:a=1', 'several:b=two words']);
    const all = ['several:a', 'several:b', 'several:c'];
    expect(await quorumlab(['get', ...all])).toEqual({
      code: 1,
      stdout: 'several:a: 1\nseveral:b: two words\nseveral:c: (nil)\n',
      stderr: '',
    });
    expect(await json(['get', ...all.slice(0, 2)])).toMatchObject({
      results: [{ key: 'several:a', value: '1' }, { value: 'two words' }],
    });
    const tooLong = await quorumlab(['delete', 'several:a', 'k'.repeat(70_000)]);
    expect(tooLong).toMatchObject({ code: 2, stderr: expect.stringContaining('keyBytesMax') });
    expect(await quorumlab(['get', 'several:a'])).toMatchObject({ code: 0 });
    const session = (await quorumlab(['session'])).stdout.trim();
    const once = ['delete', ...all.slice(0, 2), '--session', session, '--seq', '1'];
    for (let time = 0; time < 2; time++)
      expect(await json(once)).toMatchObject({ results: [{ success: true }, { success: true }] });
    expect(await quorumlab(['delete', ...all])).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('several:a: Not applied: the key does not exist'),
    });
  });

  test('set, get, delete', async () => {
    expect(await quorumlab(['set', 'greeting', 'hello world'])).toMatchObject({ code: 0, stdout: 'OK\n' });
    expect(await quorumlab(['get', 'greeting'])).toEqual({ code: 0, stdout: 'hello world\n', stderr: '' });
    expect(await json(['get', 'greeting'])).toMatchObject({
      key: 'greeting',
      value: 'hello world',
      receipt: { attempts: 1 },
    });
    expect(await quorumlab(['getrange', 'greeting', '-5', '-1'])).toMatchObject({ stdout: 'world\n' });
    expect(await quorumlab(['append', 'greeting', '!'])).toMatchObject({ code: 0, stdout: '12\n' });
    expect(await quorumlab(['delete', 'greeting'])).toMatchObject({ code: 0, stdout: 'OK\n' });
    expect(await quorumlab(['delete', 'greeting'])).toMatchObject({ code: 1, stdout: '' });
    expect(await quorumlab(['get', 'greeting'])).toEqual({
      code: 1,
      stdout: '',
      stderr: '(nil)\n',
    });
    expect(await quorumlab(['strlen', 'greeting'])).toMatchObject({ code: 0, stdout: '0\n' });
  });

  test('--json prints the result, with null for a missing value or TTL', async () => {
    const key = 'json-fields';
    expect(await json(['get', key], 1)).toMatchObject({ value: null, revision: null });
    expect(await json(['set', key, 'a'])).toMatchObject({ success: true });
    expect(await json(['get', key])).toMatchObject({ value: 'a' });
    expect(await json(['cas', key, 'x', 'b'], 1)).toMatchObject({ success: false, value: 'a' });
    expect(await json(['ttl', key])).toMatchObject({ exists: true, ttlMs: null, expiresAt: null });
    expect(await json(['delete', key])).toMatchObject({ success: true });
    expect(await json(['delete', key], 1)).toMatchObject({ success: false });
  });

  test('a receipt names node, index and term', async () => {
    const { receipt, revision } = await json(['set', 'k', 'v']);
    const { node, nodeId, index, term } = receipt as Record<string, unknown>;
    expect(cluster.addresses).toContain(node);
    expect([1, 2, 3]).toContain(nodeId);
    expect(index).toBe(revision);
    expect(term).toBeGreaterThan(0);
  });

  test('values are text unless --parse; standard input is read as bytes', async () => {
    await quorumlab(['set', 'number', '42']);
    expect(await json(['get', 'number'])).toMatchObject({ value: '42' });
    await quorumlab(['set', 'number', '{"n":[1,2]}', '--parse']);
    expect(await json(['get', 'number'])).toMatchObject({ value: { n: [1, 2] } });
    expect(await quorumlab(['get', 'number'])).toMatchObject({ stdout: '{"n":[1,2]}\n' });
    expect(await quorumlab(['set', 'number', '{', '--parse'])).toMatchObject({ code: 2 });
    await quorumlab(['set', 'bytes'], Uint8Array.of(0xff, 0x00, 0x80));
    expect(await json(['get', 'bytes'])).toMatchObject({ value: '/wCA', encoding: 'base64' });
    await quorumlab(['set', 'text'], 'grün\n');
    expect(await quorumlab(['set', 'text'], '')).toMatchObject({ code: 2 });
    expect(await quorumlab(['delete', 'text', 'if', 'b', '=', '2'])).toMatchObject({ code: 2 });
    expect(await quorumlab(['get', 'text'])).toMatchObject({ stdout: 'grün\n\n' });
  });

  test('incr counts in 64 bits', async () => {
    expect(await quorumlab(['incr', 'n'])).toMatchObject({ code: 0, stdout: '1\n' });
    expect(await quorumlab(['incr', 'n', '--', '-3'])).toMatchObject({ code: 0, stdout: '-2\n' });
    const large = await quorumlab(['incr', 'n', '9223372036854775800', '--json']);
    expect(large.stdout).toContain('"value":9223372036854775798,');
    expect((await quorumlab(['get', 'n'])).stdout).toBe('9223372036854775798\n');
    const overflow = await quorumlab(['incr', 'n', '100']);
    expect(overflow).toMatchObject({ code: 2, stdout: '' });
    expect(await quorumlab(['incr', 'n', 'many'])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('"many" is not an integer'),
    });
  });

  test('cas swaps only what is expected', async () => {
    expect(await quorumlab(['cas', 'lock', 'me', '--absent'])).toMatchObject({ code: 0, stdout: 'OK\n' });
    expect(await quorumlab(['cas', 'lock', 'you', '--absent'])).toMatchObject({
      code: 1,
      stderr: 'Not applied: the current value is me\n',
    });
    expect(await json(['cas', 'lock', 'other', 'you'], 1)).toMatchObject({
      success: false,
      value: 'me',
    });
    expect(await json(['cas', 'lock', 'me', 'you'])).toMatchObject({ success: true });
    expect(await quorumlab(['cas', 'lock', 'one'])).toMatchObject({ code: 2 });
  });

  test('the same --client and --seq apply once', async () => {
    const incr = ['incr', 'by-client', '--client', '0b9f3c1e-7a55-4b0e-9f0a-2f7d8f6f3f10', '--seq'];
    const printed = [];
    for (const seq of ['1', '1', '2']) printed.push((await quorumlab([...incr, seq])).stdout);
    expect(printed).toEqual(['1\n', '1\n', '2\n']);
    expect(await quorumlab(['incr', 'by-client', '--client', 'me', '--seq', '1'])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('not a UUID'),
    });
  });

  test('the same --session and --seq apply once', async () => {
    const { stdout } = await quorumlab(['session']);
    const identity = ['--session', stdout.trim(), '--seq', '1'];
    expect(await quorumlab(['incr', 'once', '7', ...identity])).toMatchObject({ code: 0, stdout: '7\n' });
    expect(await quorumlab(['incr', 'once', '7', ...identity])).toMatchObject({ code: 0, stdout: '7\n' });
    expect(await quorumlab(['incr', 'once', '7', '--seq', '2'])).toMatchObject({ code: 2 });
  });
});

describe('bulk-set and scan', () => {
  test('items from arguments, a file and standard input; scan lists them, copies them', async () => {
    expect(await quorumlab(['bulk-set', 'b:1=one', 'b:2=x=y'])).toMatchObject({ code: 0, stdout: 'OK 2\n' });
    const file = join(folder, 'items.jsonl');
    await writeFile(file, '{"key":"b:3","value":{"deep":true}}\n\n["b:4",4]\n');
    expect(await quorumlab(['bulk-set', '--file', file])).toMatchObject({ code: 0, stdout: 'OK 2\n' });
    expect(await quorumlab(['bulk-set'], '["b:5","five"]\n')).toMatchObject({ code: 0, stdout: 'OK 1\n' });
    const listed = await quorumlab(['scan', 'b:']);
    expect(listed.stdout).toBe('b:1\tone\nb:2\tx=y\nb:3\t{"deep":true}\nb:4\t4\nb:5\tfive\n');
    expect((await quorumlab(['scan', 'b:', '--keys', '--start', 'b:2', '--end', 'b:4'])).stdout).toBe(
      'b:2\nb:3\n',
    );
    const first = await json(['scan', 'b:', '--limit', '2']);
    expect(first.items).toHaveLength(2);
    const rest = await json(['scan', 'b:', '--all', '--cursor', String(first.cursor)]);
    expect(rest).toMatchObject({
      cursor: null,
      items: [{ key: 'b:3' }, { key: 'b:4', value: 4 }, { key: 'b:5' }],
    });
    const lines = await quorumlab(['scan', 'b:', '--lines', '--stale']);
    const copy = await quorumlab(['bulk-set', '--file', '-'], lines.stdout.replaceAll('"b:', '"c:'));
    expect(copy.stdout).toBe('OK 5\n');
    expect((await quorumlab(['scan', 'c:'])).stdout).toBe(listed.stdout.replaceAll('b:', 'c:'));
  });

  test('--batches writes what one request cannot hold, after it has validated everything', async () => {
    const rows = Array.from({ length: 10_500 }, (_, at) => `batch:${at},${at},`);
    const csv = [
      'key,value,expires_at',
      'batch:kept,early,',
      ...rows,
      'batch:0,last,',
      'batch:kept,x,100000000000',
    ].join('\n');
    await quorumlab(['set', 'batch:kept', 'live']);
    expect((await quorumlab(['bulk-set'], csv)).stderr).toContain('Pass --batches');
    expect(await quorumlab(['bulk-set', '--batches'], `${csv}\nbroken`)).toMatchObject({ code: 2 });
    expect((await quorumlab(['scan', 'batch:', '--all'])).stdout).toBe('batch:kept\tlive\n');
    expect(JSON.parse((await quorumlab(['bulk-set', '--batches', '--json'], csv)).stdout)).toEqual({
      count: 10_501,
      expired: 1,
      left_out: 0,
      first_rows: [{ file: '-', line: 1, stored: false }],
    });
    const lines = (await quorumlab(['scan', 'batch:', '--all'])).stdout.trimEnd().split('\n');
    expect([lines.length, lines[0], lines.at(-1)]).toEqual([10_501, 'batch:0\tlast', 'batch:kept\tlive']);
  });

  test('[K11] backup and restore: a file, a pipe, and a file that is cut off', async () => {
    await quorumlab(
      ['bulk-set'],
      '["order",{"id":9007199254740993}]\n{"key":"/w==","key_encoding":"base64","value":1}\n',
    );
    const file = join(folder, 'backup.jsonl');
    const { keys } = await json(['backup', file]);
    await quorumlab(['delete', 'order']);
    expect(await json(['restore', file])).toMatchObject({ keys, replaced: Number(keys) - 1 });
    expect((await quorumlab(['get', 'order'])).stdout).toBe('{"id":9007199254740993}\n');
    // The rest of one that ended early: its first keys are left out.
    const rest = ['restore', file, '--from', `${Number(keys) - 1}@0`];
    expect(await json(rest)).toMatchObject({ keys: 1, replaced: 0 });
    const other = await quorumlab(['restore', file, '--from', '1@0@1']);
    expect(other).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('belongs to a different backup file'),
    });
    const { stdout } = await quorumlab(['backup']);
    expect(stdout.split('\n').slice(1)).toEqual((await readFile(file, 'utf8')).split('\n').slice(1));
    expect(await quorumlab(['restore'], stdout)).toMatchObject({ code: 0, stdout: `OK ${keys}\n` });
    const cut = await quorumlab(['restore'], stdout.slice(0, -30));
    expect(cut).toMatchObject({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining('Nothing was restored'),
    });
  });

  test('[K11] a pipe by name is written to and read like a file, and is there afterwards', async () => {
    const pipe = join(folder, 'pipe');
    execFileSync('mkfifo', [pipe]);
    await quorumlab(['set', 'piped', 'through']);
    const [backup, restore] = await Promise.all([program(['backup', pipe]), program(['restore', pipe])]);
    expect(backup).toMatchObject({ code: 0 });
    expect(restore).toMatchObject({ code: 0, stdout: expect.stringMatching(/^OK [1-9]/) });
    expect((await stat(pipe)).isFIFO()).toBe(true);
  });

  test('a restore that is interrupted leaves nothing in the temporary folder', async () => {
    const temporary = await mkdtemp(join(folder, 'tmp-'));
    const pipe = join(folder, 'silent-pipe');
    execFileSync('mkfifo', [pipe]);
    const restore = await startCli(['restore', pipe], { env: { TMPDIR: temporary } });
    await eventually('it has a folder', async () => (await readdir(temporary))[0]);
    restore.signal('SIGTERM');
    expect(await restore.exited()).toMatchObject({ signal: 'SIGTERM' });
    expect(await readdir(temporary)).toEqual([]);
  });

  test('a restore whose first step has no answer advises what can be done', async () => {
    const silent = new ScriptedNode(leads(1, () => undefined));
    await silent.start();
    onTestFinished(() => silent.kill());
    await quorumlab(['set', 'to-restore', '1']);
    const { stdout } = await quorumlab(['backup']);
    const { stderr } = await quorumlab(['restore', '-e', silent.address, '--deadline', '1500'], stdout);
    expect(stderr).toContain('Some keys may have been restored. Run the same command again');
    expect(stderr).not.toContain('seq');
  });

  test('a restore from a pipe says when it has no place for its copy', async () => {
    const pipe = join(folder, 'uncopied-pipe');
    execFileSync('mkfifo', [pipe]);
    const ended = await runHere(['restore', pipe], { env: { TMPDIR: join(folder, 'missing') } });
    expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining('TMPDIR') });
  });

  test('bytes that are no text are refused where text is read, and never replaced', async () => {
    const latin = Buffer.from('["caf\u00e9",1]\n', 'latin1');
    for (const args of [['bulk-set'], ['txn'], ['set', 'k', '--parse']]) {
      expect(await quorumlab(args, latin)).toMatchObject({
        code: 2,
        stderr: expect.stringContaining('not valid UTF-8'),
      });
    }
    const mangled = await quorumlab(['get', 'caf\ufffd']);
    expect(mangled).toMatchObject({ code: 2, stderr: expect.stringContaining('"key_encoding":"base64"') });
  });

  test('what gzip has compressed is read like other files', async () => {
    const refused = { code: 2, stderr: expect.stringContaining('line 1: the file was not created by') };
    expect(await quorumlab(['restore'], gzipSync('{}'))).toMatchObject(refused);
  });

  test('scan --lines prints all keys unless --limit is given', async () => {
    await quorumlab(['bulk-set'], Array.from({ length: 1500 }, (_, at) => `["whole:${at}",0]`).join('\n'));
    const countLines = async (...flags: string[]) =>
      (await quorumlab(['scan', 'whole:', '--lines', ...flags])).stdout.split('\n').length - 1;
    expect([await countLines(), await countLines('--limit', '7')]).toEqual([1500, 7]);
    expect((await json(['scan', 'whole:', '--all'])).items).toHaveLength(1500);
    expect(await json(['scan', 'whole:none'])).toEqual({ items: [], cursor: null });
  });

  test('scan --json prints a page before it reads the next, and an error on a line of its own', async () => {
    const page = { status: 'ok', items: [{ key: 'a', value: '1', revision: 1 }], cursor: 'next', index: 1 };
    const error = { status: 'error', code: 'INVALID_ARGUMENT', message: 'second page' };
    const node = new ScriptedNode(leads(1, ({ cursor }) => (cursor ? error : page)));
    await node.start();
    onTestFinished(() => node.kill());
    const { code, stdout } = await quorumlab(['scan', '--all', '--json', '-e', node.address]);
    expect(code).toBe(2);
    expect(stdout).toMatch(/^\{"items":\[\{"key":"a".*\}\n\{"error":.*second page.*\n$/);
  });

  test('scan keeps an item on its line, whatever it holds', async () => {
    await quorumlab(['set', 'lines:\x1b[2J', 'two\nlines']);
    expect((await quorumlab(['scan', 'lines:'])).stdout).toBe('"lines:\\u001b[2J"\t"two\\nlines"\n');
  });

  test('put, mset and alternating keys and values', async () => {
    await quorumlab(['put', 'pair:a', '1']);
    await quorumlab(['mset', 'pair:b', 'x=y', 'pair:c', '3']);
    await quorumlab(['bulk-set', 'pair:d=4', 'pair:e=5']);
    for (const [args, error] of [
      [['pair:f', '6', 'pair:g'], '"pair:g" has no value'],
      [['pair:f', '6', process.execPath, '7'], 'is a file'],
      [['pair:f', '6', '--file', '-'], 'expected key=value'],
    ] as const) {
      const rejected = { code: 2, stderr: expect.stringContaining(error) };
      expect(await quorumlab(['bulk-set', ...args])).toMatchObject(rejected);
    }
    expect((await quorumlab(['scan', 'pair:'])).stdout).toBe(
      'pair:a\t1\npair:b\tx=y\npair:c\t3\npair:d\t4\npair:e\t5\n',
    );
  });

  test('a broken line is named, and nothing is set', async () => {
    const broken = await quorumlab(['bulk-set'], '["z:1","a"]\n{"key":1}\n');
    expect(broken).toMatchObject({ code: 2, stdout: '' });
    expect(broken.stderr).toContain('invalid item on line 2');
    expect((await quorumlab(['scan', 'z:'])).stdout).toBe('');
  });

  test('more items than a node takes are refused by the limit and its setting', async () => {
    const lines = Array.from({ length: 10_001 }, (_, i) => `["many:${i}",0]`).join('\n');
    const refused = await quorumlab(['bulk-set'], lines);
    expect(refused.code).toBe(2);
    expect(refused.stderr).toContain('bulkItemsMax');
  });
});

describe('status and errors', () => {
  test('status shows every node and the leader', async () => {
    const leader = await cluster.leader();
    const { stdout, code } = await quorumlab(['status']);
    expect(code).toBe(0);
    for (const address of cluster.addresses) expect(stdout).toContain(address);
    expect(stdout).toContain(`n${leader.id} is the leader in term`);
    const parsed = await json(['status']);
    expect(parsed.leader).toBe(leader.id);
    expect(parsed.nodes).toHaveLength(3);
    const follower = String(cluster.addresses[leader.id % 3]);
    expect(await json(['status', '-e', follower])).toMatchObject({ leader: leader.id });
  });

  test('status counts members, not endpoints', async () => {
    const withGone = await quorumlab(['status', '-e', [...cluster.addresses, '127.0.0.1:1'].join(',')]);
    expect(withGone.stdout).toContain('3 of 3 up');
    const one = await quorumlab(['status', '-e', cluster.addresses[0] ?? '']);
    expect(one.stdout).toMatch(/[12] of 3 responded; no status from: n\d/);
  });

  test('nothing is there: exit code 3, in words and in JSON', async () => {
    const dead = `127.0.0.1:${await freeBlock([0])}`;
    const words = await runHere(['get', 'k', '-e', dead, '--deadline', '200']);
    expect(words).toMatchObject({ code: 3, stdout: '' });
    expect(words.stderr).toContain(`${dead}: connection refused`);
    const line = await runHere(['set', 'k', 'v', '-e', dead, '--deadline', '200', '--json']);
    expect(line).toMatchObject({ code: 3, stderr: '' });
    expect(JSON.parse(line.stdout)).toMatchObject({
      error: { code: 'UNAVAILABLE', outcome: 'definite' },
      exitCode: 3,
    });
    expect(await runHere(['status', '-e', dead])).toMatchObject({ code: 3 });
    expect(await runHere(['watch', '-e', dead, '--deadline', '200'])).toMatchObject({ code: 3 });
  });

  test.each([
    [['frobnicate'], 'unknown command'],
    [['get'], "missing required argument 'key'"],
    [['get', 'k', '-e', 'nowhere'], 'use host:port'],
    [['get', 'k', '--deadline', '0'], 'an integer from 1'],
    [['bulk-set', 'novalue'], 'expected key=value'],
    [['member', 'promote', 'abc'], 'an integer from 1'],
    [['bench', 'everything'], 'Allowed choices are all'],
  ])('quorumlab %j is wrong usage', async (args, words) => {
    const wrong = await runHere(args);
    expect(wrong).toMatchObject({ code: 2, stdout: '' });
    expect(wrong.stderr).toContain(words);
    const line = await runHere([...args, '--json']);
    expect(line).toMatchObject({ code: 2, stderr: '' });
    expect(JSON.parse(line.stdout)).toMatchObject({ error: { code: 'USAGE' }, exitCode: 2 });
  });

  test.each([
    'cluster',
    'serve',
    'get',
    'set',
    'delete',
    'bulk-set',
    'scan',
    'status',
    'incr',
    'cas',
    'wal dump',
    'wal verify',
    'wal repair',
    'snapshot inspect',
  ])('%s --help teaches with examples', async (name) => {
    const help = await runHere([...name.split(' '), '--help']);
    expect(help).toMatchObject({ code: 0, stderr: '' });
    expect(help.stdout).toContain('Examples:');
    expect(help.stdout).toMatch(/Exit codes?/);
    expect(help.stdout).toContain('--json');
  });

  test('a member that does not catch up is added all the same, and the exit code says no', async () => {
    const nobody = `127.0.0.1:${await freeBlock([0])}`;
    const twice = await quorumlab(['member', 'add', '4', '--client', nobody, '--peer', nobody]);
    expect(twice).toMatchObject({ code: 2, stderr: expect.stringContaining('must be different') });
    const addresses = ['--client', '127.0.0.1:1', '--peer', nobody];
    const added = await quorumlab(['member', 'add', '4', ...addresses, '--wait', '--deadline', '4000']);
    expect(added).toMatchObject({ code: 1, stderr: expect.stringContaining('n4 was added but did not') });
    expect(await quorumlab(['member', 'remove', '4'])).toMatchObject({ code: 0 });
  });

  test('a move that the leader does not believe is told', async () => {
    const { leader, members } = (await json(['member', 'list'])) as {
      leader: number;
      members: MemberAddress[];
    };
    const { id, client, peer } = members.find((member) => member.id !== leader) ?? expect.unreachable();
    const move = (to: string) => quorumlab(['member', 'update', `${id}`, '--client', to, '--peer', peer]);
    expect((await move('127.0.0.1:2')).stderr).toContain(`the leader still uses ${client}`);
    expect(await move(client)).toMatchObject({ code: 0, stderr: expect.not.stringContaining('still uses') });
  });

  test('check says its verdict, also when the picture cannot be written', async () => {
    const history = join(folder, 'history.jsonl');
    const read = { process: 0, f: 'read', key: 'x' };
    const lines = [
      { ...read, type: 'invoke', value: null, time: 1 },
      { ...read, type: 'ok', value: 5, time: 2 },
    ];
    await writeFile(history, lines.map((line) => JSON.stringify(line)).join('\n'));
    const checked = await runHere(['check', history, '--html', join(folder, 'missing', 'x.html')]);
    expect(checked).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('could not write the HTML page'),
    });
    expect(checked.stdout).not.toBe('');
  });

  test('--version is the package version', async () => {
    const { version } = JSON.parse(await readFile('package.json', 'utf8'));
    expect(await runHere(['--version'])).toMatchObject({
      code: 0,
      stdout: `${version}\n`,
    });
  });
});
