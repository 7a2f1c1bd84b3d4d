// Which cluster a folder has, also without its cluster.json.

import fs, { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { writeNodeOwner } from '../../../../engine/node/disk/node-owner.ts';
import { openClusterFolder } from '../../../../src/cluster/local/cluster-folder.ts';
import { findForeignFile } from '../../../../src/cluster/local/foreign-files.ts';
import { LocalCluster } from '../../../../src/cluster/local/local-cluster.ts';

let path: string;

beforeEach(async () => {
  path = await mkdtemp(join(tmpdir(), 'quorumlab-folder-'));
});

afterEach(() => rm(path, { recursive: true, force: true }));

async function newClusterId(): Promise<string> {
  const folder = await openClusterFolder({ path, wayOut: 'elsewhere' });
  await folder.close();
  for (const name of ['cluster.json', 'cluster.copy.json']) rmSync(join(path, name));
  return folder.clusterId;
}

function note(nodeId: number, clusterId: string, founders: readonly number[]): void {
  mkdirSync(join(path, `n${nodeId}`), { recursive: true });
  writeNodeOwner(join(path, `n${nodeId}`), { nodeId, clusterId, founders, promiseMs: 0 });
}

afterEach(() => void vi.restoreAllMocks());

function makeBusy(operation: 'unlinkSync' | 'rmdirSync', busyPath: string): void {
  const original = fs[operation];
  vi.spyOn(fs, operation).mockImplementation((target: fs.PathLike) => {
    if (target === busyPath) throw Object.assign(new Error('busy'), { code: 'EBUSY' });
    original(target);
  });
}

test.each([
  { command: 'reset', blocked: [1, 2, 3] },
  { command: 'wipe n2', blocked: [2] },
])(
  'a failed $command keeps its nodes down across a relaunch, until it succeeds',
  async ({ command, blocked }) => {
    let folder = await openClusterFolder({ path, wayOut: 'elsewhere' });
    const run = () => (command === 'reset' ? folder.reset() : folder.wipe(2));
    for (const nodeId of [1, 2, 3]) note(nodeId, folder.clusterId, [1, 2, 3]);
    const file = join(path, 'n2', 'busy');
    writeFileSync(file, '');
    makeBusy('unlinkSync', file);
    expect(run).toThrow(`Cannot delete ${file} (EBUSY). Other data that could be deleted is already gone.`);
    expect(run).toThrow(`Run "${command}" again`);
    expect(fs.readdirSync(join(path, 'n2'))).toEqual(['busy']);
    await folder.close();

    folder = await openClusterFolder({ path, wayOut: 'elsewhere' });
    const launch = (): never => {
      throw new Error('launched');
    };
    const cluster = new LocalCluster({
      folder,
      ports: folder.nodes,
      choosePorts: async () => [],
      launcher: { launch, runTask: launch },
    });
    for (const node of cluster.nodes) {
      const expected = blocked.includes(node.nodeId) ? `cannot start: "${command}"` : 'launched';
      await expect(cluster.start(node)).rejects.toThrow(expected);
    }
    vi.restoreAllMocks();
    run();
    for (const node of cluster.nodes) await expect(cluster.start(node)).rejects.toThrow('launched');
    await folder.close();
  },
);

test('an emptied directory that cannot be removed counts as deleted', async () => {
  const folder = await openClusterFolder({ path, wayOut: 'elsewhere' });
  const { clusterId } = folder;
  note(2, clusterId, [1, 2, 3]);
  makeBusy('rmdirSync', join(path, 'n2'));
  folder.reset();
  expect(fs.readdirSync(join(path, 'n2'))).toEqual([]);
  expect(folder.clusterId).not.toBe(clusterId);
  await folder.close();
});

test('the nodes still know which cluster they are', async () => {
  for (const id of [1, 2, 3]) note(id, 'ours', [1, 2, 3]);
  expect(await newClusterId()).toBe('ours');
});

test('a cluster.json that names another cluster than all nodes do is not believed, and the way out is told', async () => {
  await (await openClusterFolder({ path, wayOut: 'elsewhere' })).close();
  for (const id of [1, 2, 3]) note(id, 'ours', [1, 2, 3]);
  await expect(openClusterFolder({ path, wayOut: 'elsewhere' })).rejects.toThrow(
    /different clusters.*move it aside/,
  );
});

test('a flipped bit in cluster.json does not make other nodes the voters', async () => {
  await (await openClusterFolder({ path, wayOut: 'elsewhere' })).close();
  const file = join(path, 'cluster.json');
  const sound = readFileSync(file, 'utf8');
  for (const damaged of [sound.replace('"nodeId": 3', '"nodeId": 7'), sound.replace('"nodes"', '"oodes"')]) {
    writeFileSync(file, damaged);
    await expect(openClusterFolder({ path, wayOut: 'elsewhere' })).rejects.toThrow('is corrupt');
  }
});

test.each(['damaged', 'gone'])('its copy stands in for a file that is %s', async (how) => {
  const first = await openClusterFolder({ path, wayOut: 'elsewhere' });
  note(3, first.clusterId, [1, 2, 3]);
  first.noteMember(3);
  first.retire(1, 'delete');
  await first.close();
  if (how === 'gone') rmSync(join(path, 'cluster.json'));
  else writeFileSync(join(path, 'cluster.json'), '{');
  const again = await openClusterFolder({ path, wayOut: 'elsewhere' });
  await again.close();
  expect([again.clusterId, again.nodes, again.isMember(3)]).toEqual([first.clusterId, first.nodes, true]);
});

test('without both, an empty folder is not taken for a new node, and added nodes are not left out', async () => {
  note(1, 'ours', [1, 2, 3]);
  note(4, 'ours', []);
  await expect(newClusterId()).rejects.toThrow('nodes were added');
  rmSync(join(path, 'n4'), { recursive: true });
  const folder = await openClusterFolder({ path, wayOut: 'elsewhere' });
  await folder.close();
  expect(folder.isMember(3)).toBe(true);
});

test('without the file, the nodes know with how many the cluster began', async () => {
  note(1, 'alone', [1]);
  const folder = await openClusterFolder({ path, wayOut: 'elsewhere' });
  await folder.close();
  expect([folder.clusterId, folder.nodes.length]).toEqual(['alone', 1]);
});

test('nodes of different clusters are not taken for one', async () => {
  note(1, 'ours', [1, 2, 3]);
  note(2, 'other', [1, 2, 3]);
  expect(['ours', 'other']).not.toContain(await newClusterId());
});

test.each([false, true])(
  'with all folders empty, another id begins if members were changed: %s',
  async (told) => {
    const first = await openClusterFolder({ path, wayOut: 'elsewhere' });
    first.noteMember(1);
    for (const node of first.nodes) first.recordNode({ ...node, told });
    await first.close();
    const second = await openClusterFolder({ path, wayOut: 'elsewhere' });
    await second.close();
    expect([second.clusterId === first.clusterId, second.isMember(1)]).toEqual([!told, false]);
  },
);

test('a node directory that holds only the files of a file manager has lost its data', async () => {
  const folder = await openClusterFolder({ path, wayOut: 'elsewhere' });
  for (const id of [1, 2]) {
    folder.noteMember(id);
    mkdirSync(folder.nodeDir(id), { recursive: true });
    writeFileSync(join(folder.nodeDir(id), '.DS_Store'), '');
  }
  note(2, folder.clusterId, [1, 2, 3]);
  expect([folder.hasMemory(1), folder.hasMemory(2)]).toEqual([false, true]);
  await folder.close();
});

test('a node has no memory after a wipe, or while its directory is marked', async () => {
  const folder = await openClusterFolder({ path, wayOut: '' });
  const write = (name: string) => {
    mkdirSync(folder.nodeDir(1), { recursive: true });
    writeFileSync(join(folder.nodeDir(1), name), 'x');
    return folder.hasMemory(1);
  };
  const results = [write('segment-000000000001.log')];
  folder.wipe(1);
  results.push(folder.hasMemory(1), write('memory-lost'));
  await folder.close();
  expect(results).toEqual([true, false, false]);
});

test("a relative link's target is resolved from the real directory", async () => {
  for (const name of ['volume/cluster', 'volume/disk']) mkdirSync(join(path, name), { recursive: true });
  fs.symlinkSync(join(path, 'volume/cluster'), join(path, 'link'));
  const folder = await openClusterFolder({ path: join(path, 'link'), wayOut: 'elsewhere' });
  fs.symlinkSync('../disk', folder.nodeDir(2));
  expect(folder.describeUnlink?.(2)).toContain(`remains in ${fs.realpathSync(join(path, 'volume/disk'))}`);
  await folder.close();
});

test('a wipe, a reset and a removal delete a link and keep its target', async () => {
  const folder = await openClusterFolder({ path, wayOut: 'elsewhere' });
  const target = join(path, 'other-disk');
  mkdirSync(target);
  writeFileSync(join(target, 'data'), '');
  for (const run of [
    () => folder.wipe(2),
    () => folder.reset(),
    () => folder.retire(2, 'delete'),
    () => expect(folder.retire(2, 'setAside')).toBeNull(),
  ]) {
    fs.symlinkSync(target, join(path, 'n2'), 'junction');
    expect(folder.describeUnlink?.(2)).toContain(`the data remains in ${target}`);
    run();
    expect(fs.existsSync(join(path, 'n2'))).toBe(false);
    expect(fs.readdirSync(target)).toEqual(['data']);
  }
  fs.symlinkSync(join(path, 'absent'), join(path, 'n2'), 'junction');
  expect(folder.describeUnlink?.(2)).toMatch(/absent.? was not found/);
  await folder.close();
});

test('the copy of cluster.json is used although one node.json cannot be read', async () => {
  const first = await openClusterFolder({ path, wayOut: 'elsewhere' });
  await first.close();
  mkdirSync(join(path, 'n1', 'node.json'), { recursive: true });
  note(2, first.clusterId, [1, 2, 3]);
  writeFileSync(join(path, 'cluster.json'), 'x');
  const second = await openClusterFolder({ path, wayOut: 'elsewhere' });
  await second.close();
  expect(second.clusterId).toBe(first.clusterId);
});

test.each(['n1/deployment.yaml', 'n4/notes.txt', 'n2', 'removed/draft.md'])(
  'no cluster is created where a reset would delete %s',
  async (name) => {
    const file = join(path, name);
    mkdirSync(join(file, '..'), { recursive: true });
    writeFileSync(file, 'mine');
    await expect(openClusterFolder({ path, wayOut: 'elsewhere' })).rejects.toThrow(`${file} is not a node's`);
    expect(fs.readdirSync(path)).toEqual([name.split('/')[0]]);
    expect(readFileSync(file, 'utf8')).toBe('mine');
  },
);

test("a new cluster accepts empty node directories, and the user's files beside them", async () => {
  mkdirSync(join(path, 'n1'));
  for (const name of ['n1/.DS_Store', 'notes.txt']) writeFileSync(join(path, name), 'mine');
  const folder = await openClusterFolder({ path, wayOut: 'elsewhere' });
  folder.reset();
  await folder.close();
  expect(readFileSync(join(path, 'notes.txt'), 'utf8')).toBe('mine');
});

test('no documented file of a data directory counts as foreign', () => {
  const [, section] = readFileSync('docs/internals/storage-format.md', 'utf8').split('\n## ');
  const names = Array.from(section.matchAll(/^\| `(.+?)` \|/gm), ([, name]) =>
    name.replace(/^\*(\.snap)?/, 'snapshot-1-1.snap').replace(/[A-Z]+|\*/g, '1'),
  );
  expect(names).toContain('term-and-vote');
  mkdirSync(join(path, 'n1'));
  for (const name of names) writeFileSync(join(path, 'n1', name), '');
  expect(findForeignFile(path, 'quorumlab')).toBeNull();
});
