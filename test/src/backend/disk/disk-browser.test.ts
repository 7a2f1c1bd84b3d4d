// The calls of the Disk tab: pages, durability, fault places and the recovery prediction.
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import { DiskBrowser } from '../../../../src/backend/disk/disk-browser.ts';
import { openMemoryCluster } from '../../../../src/cluster/local/memory-cluster.ts';
import { openMemoryBackend } from '../memory-launches.ts';
import { allUp, host, node, run, view, watch } from '../watch-backend.ts';

async function open(options: { nodes?: number; sandbox?: true }, script: string): Promise<void> {
  await watch(await openMemoryBackend(options));
  onTestFinished(() => host.close());
  if (!options.sandbox) await allUp();
  await play(script);
}

async function play(script: string): Promise<void> {
  for (const line of script.split(', ')) await run(line);
}

/** Returns the keys on each side of the durable mark. */
async function readKeys(nodeId: number) {
  const { page, durable } = await host.call('disk:page', { nodeId, anchor: { kind: 'newest' }, limit: 100 });
  const keys = page.batches.map(({ records }) => JSON.stringify(records).match(/key\d/g) ?? []);
  const count = durable?.batches ?? 0;
  return { ...durable, durable: keys.slice(0, count).flat(), volatile: keys.slice(count).flat() };
}

async function readFaultRecord() {
  const place = await vi.waitUntil(() => view.faultResult?.faults.at(-1)?.place, 10_000);
  return { place, detail: await host.call('disk:record', { nodeId: 1, place }) };
}

it('ends the durable part at a skipped fsync, which is where a power cut ends the log', async () => {
  await open({ nodes: 1 }, 'set key1 a, fault n1 sync-lies, set key2 b, set key3 c');
  const expected = { durable: ['key1'], volatile: ['key2', 'key3'], rest: 'skipped' };
  await expect.poll(() => readKeys(1)).toMatchObject(expected);
  await run('power-cut all --discard');
  expect(await readKeys(1)).toMatchObject({ durable: ['key1'], volatile: [] });
});

it('finds the newest record that writes a key', async () => {
  await open({ nodes: 1 }, 'set größe 1, set größe 2, get größe, set größer größe, mset a 1 b 2, rename a c');
  const find = async (key) => {
    const { page } = await host.call('disk:page', { nodeId: 1, anchor: { kind: 'key', key }, limit: 1 });
    return page.target && page.batches[0].records[0].text;
  };
  expect(await find('größe')).toMatch(/^set "größe" = "?2/);
  expect(await find('b')).toMatch(/^bulk/);
  expect(await find('c')).toMatch(/^rename/);
  expect(await find('grö')).toBeNull();
});

it('does not report a complete batch as durable if its fsync failed', async () => {
  await open(
    { sandbox: true },
    'timeout n1, settle, set key1 a, settle, fault n2 sync-fails, set key2 b, settle',
  );
  expect(await readKeys(2)).toMatchObject({ durable: ['key1'], volatile: ['key2'], rest: 'unconfirmed' });
});

it("reports a sandbox's page cache until a power cut, and follows undo", async () => {
  await open({ sandbox: true }, 'timeout n1, settle, set key1 a, settle');
  await play('rule fsync-before-reply off, set key2 b, settle, power-cut n2, kill n3');
  expect(await readKeys(2)).toMatchObject({ durable: ['key1'], cached: null });
  expect(await readKeys(3)).toMatchObject({ durable: ['key1'], cached: { first: 2, last: 2 } });
  await play('undo, undo');
  expect(await readKeys(2)).toMatchObject({ cached: { first: 2, last: 2 } });
});

it.each(['corrupt n1 2', 'fault n1 bit-flip'])('links the result of "%s" to the bit', async (fault) => {
  await open({ nodes: 1 }, 'set key1 a, set key2 b');
  await readKeys(1);
  await play(`${fault}, set key3 ${'c'.repeat(2000)}, set key4 d`);
  const { place, detail } = await readFaultRecord();
  expect(detail?.flippedBit?.offsetBytes).toBe(place.offsetBytes);
  expect(node(1).process.damage?.place).toEqual(place);
});

it('reports a flipped bit in the newest batch of a running node as corruption', async () => {
  await open({ sandbox: true }, 'timeout n1, settle, fault n2 bit-flip, set key1 a, deliver all');
  const { page } = await host.call('disk:page', { nodeId: 2, anchor: { kind: 'newest' }, limit: 100 });
  expect(page.batches.at(-1)?.damage).toBe('corrupt');
  const place = await vi.waitUntil(() => node(2).process.damage?.place, 10_000);
  const detail = await host.call('disk:record', { nodeId: 2, place });
  expect(detail?.flippedBit?.offsetBytes).toBe(place.offsetBytes);
});

it('links the result of a torn write to the batch that recovery will discard', async () => {
  await open({}, 'set key1 a, fault n1 torn-write, set key2 b');
  const { place } = await readFaultRecord();
  await expect
    .poll(() => host.call('disk:recovery', { nodeId: 1 }))
    .toMatchObject({
      steps: expect.arrayContaining([expect.objectContaining({ kind: 'discardTorn', ...place })]),
    });
});

it('predicts again after a corruption and after a wipe', async () => {
  await open({ sandbox: true }, 'timeout n1, settle, set key1 a, settle, set key2 b, settle, kill n2');
  const predict = async () => JSON.stringify(await host.call('disk:recovery', { nodeId: 2 }));
  expect(await predict()).not.toContain('discardCorrupt');
  await run('corrupt n2 1');
  expect(await predict()).toContain('discardCorrupt');
  await run('wipe n2');
  expect(await predict()).toContain('{"kind":"suspendVoting","entries":null}');
  expect(await readKeys(2)).toEqual({ durable: [], volatile: [] });
});

it('runs one prediction per version of the files, and aborts it when the node starts', async () => {
  const cluster = openMemoryCluster({ nodes: 3, isSandbox: true });
  const process = { nodeId: 1, state: 'crashed', exit: null } as ProcessView;
  let version = 'old';
  const openReader = (path: string) => ({ ...cluster.openReader(path), readVersion: async () => version });
  const runTask = vi.spyOn(cluster.launcher, 'runTask');
  const disks = new DiskBrowser({ ...cluster, openReader }, () => [process]);
  await Promise.all([disks.predictRecovery(1), disks.predictRecovery(1)]);
  expect(runTask).toHaveBeenCalledOnce();
  version = 'new';
  runTask.mockImplementation(
    (_, signal) => new Promise((_, reject) => signal?.addEventListener('abort', reject)),
  );
  const pending = disks.predictRecovery(1);
  await expect.poll(() => runTask.mock.calls.length).toBe(2);
  process.state = 'starting';
  disks.observeProcess(process);
  expect(await pending).toBeNull();
});

it('rejects an unknown node and a path outside the data directory', async () => {
  await open({ sandbox: true }, 'timeout n1');
  await expect(readKeys(9)).rejects.toThrow('n9 is not managed by this app');
  const place = { file: '../n2/segment-000000000001.log', offsetBytes: 0 };
  await expect(host.call('disk:record', { nodeId: 1, place })).rejects.toThrow('must be the name of a file');
});
