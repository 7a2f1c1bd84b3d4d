// What the console answers when a cluster, or one of its nodes, does not do what was asked.
import { afterEach, expect, test, vi } from 'vitest';
import type { ConsoleLine } from '../../../../engine/analysis/model/console-line.ts';
import { initialView } from '../../../../engine/analysis/reducer/reduce.ts';
import type { Client } from '../../../../engine/client/client.ts';
import { ClientError } from '../../../../engine/client/client-error.ts';
import {
  ClusterCommands,
  type ClusterCommandsOptions,
} from '../../../../src/backend/console/cluster-commands.ts';
import { type ConsoleOptions, PanelConsole } from '../../../../src/backend/console/console.ts';
import { ConsoleWatches } from '../../../../src/backend/console/console-watches.ts';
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
  const options = { client: () => client, view } as unknown as ConsoleOptions;
  const { ok, lines } = await new PanelConsole(options).execute('get a');
  expect(ok).toBe(false);
  expect(lines[0]?.text).toBe('UNAVAILABLE: no leader was found. Nodes: n1 running, n2 running, n3 running.');
});

test('a link that loses messages is told as faulty', async () => {
  const applied: unknown[] = [];
  const supervisor = { applyLink: async (...what: unknown[]) => void applied.push(what) };
  const commands = new ClusterCommands({
    supervisor,
    view,
    engine: 'quorumlab',
  } as unknown as ClusterCommandsOptions);
  const perform = (command: Parameters<ClusterCommands['perform']>[0]) => commands.perform(command);
  const options = { perform, view } as unknown as ConsoleOptions;
  const { lines } = await new PanelConsole(options).execute('lose n1 n3 50');
  expect(lines.map(({ text }) => text)).toEqual([
    'Applied a fault to the link n1 – n3. Run "heal" to remove it',
  ]);
  expect(applied).toHaveLength(1);
});
