import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { createLabHost } from '../../../src/addons/lab/backend/lab-backend.ts';
import { MaelstromCluster } from '../../../src/addons/lab/maelstrom/cluster.ts';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { Playback } from '../../../src/playback/playback.ts';

const NODE = fileURLToPath(new URL('./lab-maelstrom-fixture/unelected-node.mjs', import.meta.url));

it("controls a user's programs, reports their violations and records their past", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-lab-'));
  const cluster = new MaelstromCluster({ command: [process.execPath, NODE], nodes: 3, directory });
  const host = createLabHost(cluster, {
    program: { host: 'browser', version: 'test', runtime: 'test' },
    lab: { command: 'node', ratePerSecond: 1 },
  });
  onTestFinished(async () => {
    await host.close();
    rmSync(directory, { recursive: true, force: true });
  });
  await cluster.start();
  const view = () => host.call('cluster:view', undefined);
  const run = async (line) => (await host.call('console:execute', { line })).lines[0].text;
  const eventually = (read) => expect.poll(async () => read(await view()), { timeout: 20_000 });

  await run('restart n2');
  await run('hold n1 n2');
  expect((await view()).step.holds.next).toEqual([{ from: 1, to: 2, type: 'AppendEntries' }]);
  expect(await run('at n1 set 0 3')).toBe('OK');
  expect(await run('duplicate 1')).toBe('Message 2 is a copy of message 1');
  expect((await view()).step).toMatchObject({ held: [{ from: 1, to: 2 }, { id: 2 }], holds: { next: [] } });
  await run('drop 2');
  await host.call('command', { command: { type: 'deliver', messages: { id: 1 } } });
  expect((await view()).step).toBeUndefined();
  expect(await run('at n1 get 0')).toBe('3');
  expect(await run('at n3 get 0')).toBe('(nil)');
  await eventually(({ judgement }) => judgement?.findings.map(({ rule }) => rule)).toEqual(
    expect.arrayContaining(['leaderWithoutMajority', 'linearizable']),
  );

  expect((await view()).judgement.findings[0].sentences.at(-1)).toMatch(/lost its disk/);

  await run('partition n1');
  const partitioned = await view();
  expect(partitioned.nodes[0].links.map(({ peer }) => peer)).toEqual([2, 3]);
  for (const { id } of partitioned.nodes[0].links) await run(`fault n1 clear ${id}`);
  expect((await view()).nodes.flatMap(({ links }) => links)).toEqual([]);
  for (const line of ['partition n1', 'partition n2 --replace', 'heal n2 n3']) await run(line);
  expect((await view()).nodes.map(({ links }) => links.map(({ peer }) => peer))).toEqual([[2], [1], []]);
  await run('heal links');

  await run('kill n3');
  await run('heal');
  await eventually(({ nodes }) => nodes.map(({ process }) => process.state)).toEqual([
    'running',
    'running',
    'crashed',
  ]);
  const past = new Playback(readTape((await host.call('tape:chunk', { at: 0 })).text));
  expect(past.viewAt(past.to).nodes[2].process.state).toBe('crashed');
  expect(past.viewAt(past.to).nodes[0].status.raft).toMatchObject({ role: 'leader', currentTerm: 1 });
  expect(past.viewAt(past.from).nodes[0].status).toBeNull();

  expect(await run('timeout n1')).toMatch(/timers cannot be stopped/);
  expect(await run('set 0 1 --ttl 5s')).toMatch(/without options/);
  await expect(
    host.call('command', {
      command: { type: 'restart', target: { kind: 'node', nodeId: 3 }, command: ['other'] },
    }),
  ).rejects.toThrow(/Invalid argument/);
  await expect(host.call('lesson:start', { name: 'election' })).rejects.toThrow(/needs Quorumlab nodes/);
});
