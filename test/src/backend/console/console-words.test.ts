// What the console answers when a cluster, or one of its nodes, does not do what was asked.

import { afterEach, expect, test, vi } from 'vitest';
import type { Client } from '../../../../engine/client/client.ts';
import { ClientError } from '../../../../engine/client/client-error.ts';
import type { ConsoleLine } from '../../../../src/analysis/model/console-line.ts';
import { initialView } from '../../../../src/analysis/reducer/reduce.ts';
import { type ConsoleOptions, PanelConsole } from '../../../../src/backend/console/console.ts';
import { ConsoleWatches } from '../../../../src/backend/console/console-watches.ts';
import { modeOf } from '../../../../src/shared/mode.ts';
import { sampleProcess } from '../sample-values.ts';

afterEach(() => {
  vi.useRealTimers();
});

const view = () =>
  initialView({ clusterId: 'c', at: 0, processes: [1, 2, 3].map((id) => sampleProcess(id)) });

test('a watch that no node serves is answered all the same, and tells when it begins', async () => {
  vi.useFakeTimers();
  let start = (_from: number): void => {};
  const started = new Promise<number>((resolve) => {
    start = resolve;
  });
  const watch = {
    started,
    close: () => {},
    [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }),
  };
  const told: ConsoleLine[] = [];
  const watches = new ConsoleWatches({
    client: () => ({ watch: () => watch }) as unknown as Client,
    onLines: (_id, lines) => told.push(...lines),
  });
  const answer = watches.begin({ type: 'watch', prefix: 'a', key: null, fromRevision: null });
  await vi.advanceTimersByTimeAsync(2000);
  expect(await answer).toEqual({ watchId: 1, from: null });
  start(7);
  await vi.advanceTimersByTimeAsync(0);
  expect(told.map(({ text }) => text)).toEqual(['Watching from revision 7']);
});

test('errors name nodes that are there, and no address of one that has left', async () => {
  const message = 'no leader was found. Nodes: 127.0.0.1:7009 refused, 127.0.0.1:7001 no answer.';
  const details = {
    code: 'UNAVAILABLE',
    outcome: 'definite',
    attempts: 3,
    elapsedMs: 9,
    node: null,
  } as const;
  const client = { run: () => Promise.reject(new ClientError(message, { ...details, session: null })) };
  const options = { client: () => client, view, mode: () => modeOf(null, null) } as unknown as ConsoleOptions;
  const { ok, lines } = await new PanelConsole(options).execute('get a');
  expect(ok).toBe(false);
  expect(lines[0]?.text).toBe('UNAVAILABLE: no leader was found. Nodes: n1 running, n2 running, n3 running.');
});
