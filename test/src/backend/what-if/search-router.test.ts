import { expect, test, vi } from 'vitest';
import { DEFAULT_RULES } from '../../../../engine/protocol/control/stepping.ts';
import type { WindowHost } from '../../../../src/backend/backend.ts';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import type { StartSearch } from '../../../../src/backend/what-if/search-router.ts';
import { openSandbox } from '../steps/sandbox.ts';

const REQUEST = { rules: DEFAULT_RULES, edits: {} };

async function startSearching() {
  const terminate = vi.fn();
  const startSearch = vi.fn<StartSearch>(() => terminate);
  const host = createSwitchableHost({ own: (await openSandbox()).host, attach: vi.fn(), startSearch });
  const result = host.call('whatIf:search', REQUEST);
  const [, send] = await vi.waitUntil(() => startSearch.mock.lastCall, { interval: 1, timeout: 60_000 });
  return { host, result, send, terminate };
}

test.each<[string, (host: WindowHost) => unknown]>([
  ['Cancel', (host) => host.call('whatIf:cancel', undefined)],
  ['another search', (host) => host.call('whatIf:search', REQUEST)],
  ['a switch of clusters', (host) => host.call('console:execute', { line: 'sandbox' })],
  ['quitting', (host) => host.close()],
])('%s terminates the search, whose later messages are ignored', async (_name, act) => {
  const { host, result, send, terminate } = await startSearching();
  act(host);
  expect(await result).toBeNull();
  send({ error: 'late' });
  expect(terminate).toHaveBeenCalledOnce();
});

test('a search reports its progress until it fails', async () => {
  const { host, result, send } = await startSearching();
  send({ progress: { phase: 'shrinking', moves: 7, budgetMoves: 9 } });
  expect(await host.call('whatIf:progress', undefined)).toMatchObject({ moves: 7 });
  send({ error: 'out of memory' });
  await expect(result).rejects.toThrow('out of memory');
  expect(await host.call('whatIf:progress', undefined)).toBeNull();
});

test('a search is rejected during a challenge', async () => {
  const { host } = await startSearching();
  const text = `
title: Elect
sandbox: paper
steps:
  - goal: Elect n1.
    expect: n1 leads
    solution: [timeout n1, settle]`;
  const promptKind = async () => (await host.call('cluster:view', undefined)).lesson?.stop?.prompt?.kind;
  await host.call('lesson:start', { text });
  await expect.poll(promptKind).toBe('note');
  await host.call('lesson:next', {});
  await expect.poll(promptKind).toBe('challenge');
  await expect(host.call('whatIf:search', REQUEST)).rejects.toThrow('during a challenge');
});

test('a page without solutions rejects a search', async () => {
  const { host: own } = await openSandbox();
  own.info.isSearchDisabled = true;
  const host = createSwitchableHost({ own, attach: vi.fn(), startSearch: vi.fn() });
  await expect(host.call('whatIf:search', REQUEST)).rejects.toThrow('has no search');
});
