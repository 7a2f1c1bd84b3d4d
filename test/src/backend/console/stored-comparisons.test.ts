// Typed commands compare JSON by value. Links and lessons keep the results that they had in 0.12.0.
import { expect, onTestFinished, test } from 'vitest';
import { encodeSandbox } from '../../../../src/shared/link-format.ts';
import { openMemoryBackend } from '../memory-launches.ts';
import { openSandbox } from '../steps/sandbox.ts';

const WRITE = 'bulk-set {"k":{"a":1e1,"b":2}}';
const CONDITION = 'txn if k = {"b":2,"a":10} then set branch then1 else set branch else1';

async function openCluster() {
  const host = await openMemoryBackend();
  onTestFinished(() => host.close());
  await host.started;
  const run = async (line) => (await host.call('console:execute', { line })).lines[0].text;
  return { host, run };
}

test('a typed command compares JSON by value, unless a JSON request asks for its text', async () => {
  const { run } = await openCluster();
  await run(WRITE);
  expect(await run(CONDITION)).toMatch(/^then/);
  const cas = '{"command":"cas","key":"k","expected":{"a":10,"b":2},"value":1';
  expect(await run(`${cas},"by_text":true}`)).toMatch(/^Not applied/);
  expect(await run(`${cas}}`)).toBe('OK');
});

test('a link compares JSON by its text', async () => {
  const { host, run } = await openSandbox();
  const lines = ['timeout n1', 'settle', WRITE, 'settle', CONDITION, 'settle', 'timeout n1', 'settle'];
  const link = encodeSandbox({ kind: 'paper', nodes: 3, moves: lines.map((line) => ({ line, ok: true })) });
  await host.call('sandbox:load', { link });
  await run('messages');
  expect(
    JSON.stringify((await host.call('cluster:view', undefined)).nodes[0].status.keyspace.preview),
  ).toContain('else1');
});

test('a lesson on a running cluster compares JSON by its text', async () => {
  const { host, run } = await openCluster();
  const text = JSON.stringify({
    title: 'Old',
    format: 2,
    steps: [{ do: [WRITE, CONDITION] }, { say: 'Done.' }],
  });
  await host.call('lesson:start', { text, onOwnCluster: true });
  await host.call('lesson:next', {});
  await expect.poll(() => run('get branch'), { timeout: 20_000 }).not.toBe('(nil)');
  expect(await run('get branch')).toBe('"else1"');
});
