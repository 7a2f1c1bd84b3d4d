// A copy that the CLI makes is exact and complete, or its exit code reports that it is not.
import { execFileSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { leads, ScriptedNode } from '../../engine/client/scripted-node.ts';
import { DEADLINE_MS, program, TestCluster } from './harness.ts';
import { runHere } from './run-here.ts';

const directory = mkdtempSync(join(tmpdir(), 'quorumlab-copies-'));
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 1 });
});

afterAll(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true, force: true });
});

const connection = () => ['-e', cluster.addresses.join(','), '--deadline', String(DEADLINE_MS)];
const run = (args: string[], input: string | Uint8Array = '') =>
  runHere([...args, ...connection()], { input });

test.each([
  ['\xff\xd8', '\xff\xd8'],
  ['a\0b', 'a\0b'],
  ['text', 'text\n'],
])('get writes %j to a file as %j, and to a pipe with a line feed', async (value, inFile) => {
  await run(['set', 'copy'], Buffer.from(value, 'latin1'));
  const args = [await program('cli.js'), 'get', 'copy', ...connection()];
  const path = join(directory, 'value');
  const file = openSync(path, 'w');
  execFileSync(process.execPath, args, { stdio: ['ignore', file, 'inherit'] });
  closeSync(file);
  expect(readFileSync(path, 'latin1')).toBe(inFile);
  expect(execFileSync(process.execPath, args, { encoding: 'latin1' })).toBe(`${value}\n`);
});

test.each([
  ['', 0],
  ['["other",1]', 1],
])('bulk-set skips an expired item and keeps the live key, beside %j', async (others, count) => {
  await run(['set', 'ticket', 'new']);
  const { stdout } = await run(
    ['bulk-set', '--json'],
    `{"key":"ticket","value":"old","expires_at":1e12}\n${others}`,
  );
  expect(JSON.parse(stdout)).toMatchObject({ count, expired: 1 });
  expect((await run(['get', 'ticket'])).stdout).toBe('new\n');
});

test.each([
  ['bulk-set', -1],
  ['bulk-set', 1],
  ['restore', -1],
  ['restore', 1],
])("%s uses the cluster's clock if the local one is off by %d day", async (command, days) => {
  const [now, hourMs] = [Date.now(), 3_600_000];
  await run(['bulk-set', 'expired=new', 'unexpired=new']);
  const items = `{"key":"expired","value":"old","expires_at":${now - hourMs}}
{"key":"unexpired","value":"old","expires_at":${now + hourMs}}`;
  const backup = `{"format":"quorumlab-backup","version":1}\n${items}\n{"end":true,"keys":2}\n`;
  const clock = vi.spyOn(Date, 'now').mockReturnValue(now + days * 24 * hourMs);
  onTestFinished(() => clock.mockRestore());
  await run([command], command === 'restore' ? backup : items);
  expect((await run(['get', 'expired'])).stdout).toBe('new\n');
  expect((await run(['get', 'unexpired'])).stdout).toBe('old\n');
});

test.each([[[]], [['--batches']]])(
  'bulk-set %j stores every file, or none if one has an item over a limit',
  async (flags) => {
    const prefix = `files${flags.length}:`;
    const [a, b, large] = ['a.csv', 'b.env', 'large.csv'].map((name) => join(directory, name));
    writeFileSync(a, `key,value\n${prefix}1,a\n${prefix}2,a\n`);
    writeFileSync(b, `${prefix}2=b\n`);
    writeFileSync(large, `key,value\nsmall,1\n${'k'.repeat(70_000)},1\n`);
    const rejected = await run(['bulk-set', '-f', a, '-f', large, '-f', b, ...flags]);
    expect(rejected.code).toBe(2);
    expect(rejected.stderr).toMatch(
      /large\.csv: line 3: the name of the key "k+…" takes 70000 bytes.*keyBytesMax/,
    );
    expect((await run(['scan', prefix])).stdout).toBe('');
    const { stderr } = await run(['bulk-set', '-f', a, '-f', b, ...flags]);
    expect(stderr).toContain('a.csv: line 1: the first row was skipped as a header');
    expect((await run(['scan', prefix])).stdout).toBe(`${prefix}1\ta\n${prefix}2\tb\n`);
  },
);

test.each([[[]], [['--batches']]])('bulk-set %j reports each first CSV row with --json', async (flags) => {
  const [header, env, item] = ['header.csv', 'rows.env', 'item.csv'].map((name) => join(directory, name));
  writeFileSync(header, '# prices\nkey,value\nrow:1,a\n');
  writeFileSync(env, 'ROW=b\n');
  writeFileSync(item, 'row:2,c\n');
  const { stdout } = await run(['bulk-set', '--json', '-f', header, '-f', env, '-f', item, ...flags]);
  expect(JSON.parse(stdout).first_rows).toEqual([
    { file: header, line: 2, stored: false },
    { file: item, line: 1, stored: true },
  ]);
});

test('restore exits with 1 if the cluster rejects a key', async () => {
  const rejection = { status: 'error', code: 'TOO_LARGE', message: 'etcdserver: request is too large' };
  const script = leads(1, () => rejection);
  const etcd = new ScriptedNode((request, connection) => ({
    ...script(request, connection),
    engine: 'etcd',
  }));
  await etcd.start();
  onTestFinished(() => etcd.kill());
  const input = '{"format":"quorumlab-backup","version":1}\n["picture","p"]\n{"end":true,"keys":1}\n';
  expect(await runHere(['restore', '-e', etcd.address], { input })).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining('error: 1 key could not be restored, starting with picture'),
  });
});
