import { expect, onTestFinished, test } from 'vitest';
import { openMemoryBackend } from '../memory-launches.ts';

test('reads the last written key from each running node, also without a quorum', async () => {
  const backend = await openMemoryBackend();
  onTestFinished(() => backend.close());
  const run = (line: string) => backend.call('console:execute', { line });
  const values = async () => {
    const written = await backend.call('keys:copies', { key: null });
    return written?.copies.map(({ nodeId, record }) => `n${nodeId} ${written.key}=${record?.bytes}`);
  };
  expect(await values()).toBeUndefined();
  await run('mset color blue size 1');
  await run('get size');
  await expect.poll(values).toEqual(['n1 color=blue', 'n2 color=blue', 'n3 color=blue']);

  await run('partition n1');
  await run('set color red');
  await expect.poll(values).toEqual(['n1 color=blue', 'n2 color=red', 'n3 color=red']);
  const { lines } = await run('at n1 get color');
  expect(lines.map(({ text }) => text).join(' ')).toMatch(
    /n1 has no leader that can reach a majority.*stale read/,
  );

  await run('kill n2');
  await expect.poll(values).toEqual(['n1 color=blue', 'n3 color=red']);
  await backend.call('console:execute', { line: 'reset', confirmed: true });
  expect(await values()).toBeUndefined();
}, 30_000);

test('follows only keys that were written', async () => {
  const backend = await openMemoryBackend();
  onTestFinished(() => backend.close());
  const shownKey = async () => (await backend.call('keys:copies', { key: null }))?.key;
  for (const [line, key] of [
    ['set first 1', 'first'],
    ['txn if first = 2 then set winner a else set loser b', 'loser'],
    ['txn if first = 2 then set winner a', 'loser'],
    ['txn if first = 1 then get first else set other b', 'loser'],
    [`set ${'k'.repeat(70_000)} 1`, 'loser'],
    ['txn if first = 1 then set winner a else set loser b', 'winner'],
  ]) {
    await backend.call('console:execute', { line });
    expect(await shownKey()).toBe(key);
  }
  await backend.call('keys:write', { key: 'first', value: null, revision: 999 });
  expect(await shownKey()).toBe('winner');
});
