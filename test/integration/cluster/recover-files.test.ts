// `quorumlab recover` on the data directories of earlier releases, intact and damaged. No node process runs.
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { markersOf } from '../../../engine/node/disk/node-owner.ts';
import { readSurvivor, replaySurvivor } from '../../../engine/node/disk/survivor.ts';
import { PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { encodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import { encodeConfiguration } from '../../../engine/protocol/operations/configuration-codec.ts';
import { claimFolder } from '../../../engine/replica/runtime/folder-owner.ts';
import { openFileLog } from '../../../engine/storage/log/file-log-store.ts';
import { openClusterFolder } from '../../../src/cluster/local/cluster-folder.ts';
import {
  ARCHIVE_SUFFIX,
  FIXTURES,
  findFixtures,
  readExpected,
  unpack,
} from '../../compatibility/fixture-files.ts';
import { runHere } from './run-here.ts';

const disk = createNodeFileSystem();
let root = '';
const at = (...names) => join(root, ...names);

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'quorumlab-recover-'));
  fs.mkdirSync(at('old'));
});
afterEach(() => {
  vi.restoreAllMocks();
  fs.rmSync(root, { recursive: true, force: true });
});

async function recover(source, ...flags) {
  const target = flags.includes('--to') ? [] : ['--to', at('new')];
  const { code, stdout } = await runHere(['recover', at(source), ...target, '--json', ...flags]);
  return { code, ...JSON.parse(stdout) };
}

async function keyspaceIn(folder) {
  const node = await readSurvivor(disk, at(folder));
  return replaySurvivor(disk, node, node.lastIndex);
}

function digestOf(folder) {
  const hash = (name) =>
    createHash('md5')
      .update(fs.readFileSync(at(folder, name)))
      .digest('hex');
  const files = fs.readdirSync(at(folder)).map((name) => `${name} ${hash(name)}`);
  return { files, modifiedAt: fs.statSync(at(folder)).mtimeMs };
}

function openLog() {
  return openFileLog({
    fs: disk,
    folder: at('old'),
    clock: PROCESS_CLOCK,
    segmentBytes: 65_536,
    onFatal: () => {},
  });
}

/** Writes five entries, each in its own batch, of which three are known to be committed. Returns the segment's path. */
async function writeLog(prefix = 'value') {
  const { store } = await openLog();
  for (let index = 1; index <= 5; index++) {
    const command = { type: 'set', key: `key${index}`, value: `${prefix}${index}`, kind: 0 };
    const entries = [{ index, term: 1, kind: 1, data: encodeProposal({ command, session: null }).data }];
    const hardState = { currentTerm: 2, votedFor: 0, commitIndex: Math.min(index - 1, 3) };
    await new Promise((resolve) => store.append({ hardState, entries }, resolve));
  }
  await store.close();
  return at('old', 'segment-000000000001.log');
}

function damage(path, text, { isTorn = false } = {}) {
  const bytes = fs.readFileSync(path);
  const offset = bytes.indexOf(text);
  bytes.fill(0, offset, isTorn ? bytes.length : offset + 1);
  fs.writeFileSync(path, bytes);
  if (isTorn) fs.rmSync(at('old', 'closing-mark'), { force: true });
}

const fixtures = findFixtures(ARCHIVE_SUFFIX).filter(({ name }) => name !== 'large-values');

test.each(fixtures)(
  '$name of $release keeps every value, revision and TTL',
  async ({ release, name, path }) => {
    const { members, contents } = readExpected(release, name);
    unpack(path, at('old'));
    // These scenarios stop n3 before most of their writes.
    const isBehind = (id) =>
      id === 3 && ['conditional-transactions', 'loaded-json', 'kept-json'].includes(name);
    for (const id of members.filter((each) => !isBehind(each))) {
      const before = digestOf(`old/n${id}`);
      expect(await recover(`old/n${id}`, '--yes')).toMatchObject({ code: 0, nodeId: id, damage: [] });
      expect(digestOf(`old/n${id}`)).toEqual(before);
      const keyspace = await keyspaceIn('new');
      expect(keyspace.status().keys).toBe(Object.keys(contents).length);
      for (const [key, { revision, expires_at, value, encoding }] of Object.entries(contents)) {
        const bytes = key.startsWith('base64:') ? Buffer.from(key.slice(7), 'base64') : Buffer.from(key);
        const record = keyspace.get(bytes.toString('latin1'));
        expect([record.revision, record.expiresAt], key).toEqual([revision, expires_at]);
        const text = Buffer.from(record.value, 'latin1').toString(encoding);
        if (value !== undefined) expect(record.kind === 1 ? JSON.parse(text) : text, key).toEqual(value);
      }
      fs.rmSync(at('new'), { recursive: true });
    }
  },
);

test.each([
  { flags: [], keys: 5, kept: true },
  { flags: ['--committed-only'], keys: 3, kept: false },
])('entries with an unknown outcome: $flags', async ({ flags, keys, kept }) => {
  await writeLog();
  const report = await recover('old', '--yes', '--bump-revision=1000000000', ...flags);
  expect(report).toMatchObject({
    committedIndex: 3,
    unknown: { from: 4, to: 5, kept },
    revision: 1_000_000_005,
  });
  expect(report.unknown.entries[0].description).toBe('set "key4" = "value4"');
  expect((await keyspaceIn('new')).status()).toMatchObject({ keys, revision: 1_000_000_005 });
});

test.each([
  ['192.0.2.1', [], '--tls-cert n1.pem --tls-key n1.key --tls-ca ca.pem'],
  ['192.0.2.1', ['--allow-plaintext'], '--allow-plaintext'],
  ['127.0.0.1', [], '127.0.0.1:7001'],
])('the serve command for %s with %j ends with %s', async (host, flags, end) => {
  await writeLog();
  const { commands } = await recover('old', '--yes', `--peers=1=${host}:7101/${host}:7001`, ...flags);
  expect(commands[0].slice(-end.length)).toBe(end);
});

test('an uncommitted joint configuration is replaced by the single voter', async () => {
  const { store } = await openLog();
  const data = encodeConfiguration({
    voters: [2, 3, 4],
    votersOutgoing: [1, 2, 3],
    learners: [5],
    former: [6],
  });
  const batch = {
    hardState: { currentTerm: 1, votedFor: 0, commitIndex: 0 },
    entries: [{ index: 1, term: 1, kind: 3, data }],
  };
  await new Promise((resolve) => store.append(batch, resolve));
  await store.close();
  const { stdout } = await runHere(['recover', at('old'), '--to', at('new'), '--id', '5', '--yes']);
  expect(stdout).toContain('a membership change was in progress');
  expect((await readSurvivor(disk, at('new'))).configuration).toEqual({
    voters: [5],
    votersOutgoing: [],
    learners: [],
  });
});

test('a torn write is ignored', async () => {
  damage(await writeLog(), 'value5', { isTorn: true });
  expect(await recover('old', '--yes')).toMatchObject({
    keys: 4,
    missing: null,
    damage: [{ kind: 'tornTail' }],
  });
});

test('corruption ends the log, and the commit index no longer vouches for older terms', async () => {
  damage(await writeLog(), 'value3');
  expect(await recover('old', '--yes')).toMatchObject({
    keys: 2,
    committedIndex: 0,
    missing: { from: 3, to: 5 },
    damage: [{ kind: 'corruption' }],
  });
});

test('a corrupt snapshot is replaced by the log, and stays in place', async () => {
  unpack(join(FIXTURES, '1de9600c', `values-and-ttls${ARCHIVE_SUFFIX}`), at('old'));
  const intact = await recover('old/n2', '--dry-run');
  damage(
    at(
      'old/n2',
      fs.readdirSync(at('old/n2')).findLast((name) => name.endsWith('.snap')),
    ),
    'QLKEYS',
  );
  const before = digestOf('old/n2');
  expect(await recover('old/n2', '--yes')).toMatchObject({
    keys: intact.keys,
    damage: [{ kind: 'snapshotCorrupt' }],
  });
  expect(digestOf('old/n2')).toEqual(before);
});

test('the directory of the app yields a local cluster from its most complete node', async () => {
  const app = await openClusterFolder({ path: at('old/cluster'), wayOut: '' });
  unpack(join(FIXTURES, '1de9600c', `values-and-ttls${ARCHIVE_SUFFIX}`), at('old/cluster'));
  fs.rmSync(at('old/cluster/n2'), { recursive: true });
  damage(at('old/cluster/n1/segment-000000000001.log'), 'after-snapshot');
  expect((await recover('old', '--yes')).error.message).toContain('in use');
  await app.close();
  const report = await recover('old', '--yes');
  expect(report).toMatchObject({ source: at('old/cluster/n3'), layout: 'cluster', nodeId: 1 });
  expect(report.sources[0]).toMatchObject({ path: at('old/cluster/n1'), damage: [{ kind: 'corruption' }] });
  const folder = await openClusterFolder({ path: at('new'), wayOut: '' });
  await folder.close();
  expect(folder).toMatchObject({ clusterId: report.clusterId, nodes: [{ nodeId: 1 }] });
});

test('directories of any name are merged if they belong to one cluster', async () => {
  await writeLog();
  const own = (name, nodeId, origin) =>
    markersOf(at(name)).writeOwner({ clusterId: 'quorumlab', nodeId, founders: [1, 2], origin });
  fs.cpSync(at('old'), at('other'), { recursive: true });
  damage(at('old/segment-000000000001.log'), 'value2');
  damage(at('other/segment-000000000001.log'), 'value4');
  own('old', 1, 7);
  expect((await recover('.', '--dry-run')).error.message).toContain('other has no cluster UID');
  expect(await recover('old', at('other'), '--dry-run')).toMatchObject({ keys: 5, missing: null });
  own('other', 2, 8);
  expect((await recover('old', at('other'), '--yes')).error.message).toContain('different clusters');
  own('other', 2, 7);
  expect((await recover('old', at('absent'), '--yes')).error.message).toContain('absent does not exist');
  expect((await recover('.', '--to', at('other/new'), '--yes')).error.message).toContain('inside the source');
  expect(await recover('.', '--yes')).toMatchObject({ keys: 5, layout: 'node', written: true });
  fs.renameSync(at('old'), at('n1'));
  own('other', 2, 8);
  expect(await recover('.', '--dry-run', '--to', at('../unwritten'))).toMatchObject({
    sourceNodeId: 1,
    layout: 'cluster',
    skipped: [at('new'), at('other')],
  });
});

test('a diverged history is reported, and without a majority each choice gets its command', async () => {
  fs.mkdirSync(at('all'));
  for (const nodeId of [1, 2, 3]) {
    await writeLog(nodeId === 3 ? 'other' : 'value');
    markersOf(at('old')).writeOwner({ clusterId: 'quorumlab', nodeId, founders: [1, 2, 3], origin: 7 });
    fs.renameSync(at('old'), at(`all/n${nodeId}`));
    fs.mkdirSync(at('old'));
  }
  fs.writeFileSync(at('all/n1/diverged-from-3'), '');
  expect((await recover('all', '--dry-run')).discarded).toEqual([{ path: at('all/n3'), from: 1, to: 5 }]);
  const { stdout } = await runHere(['recover', at('all'), '--dry-run']);
  expect(stdout).toContain(`Diverged   entries 1 to 5 of ${at('all/n3')}: DISCARDED`);
  expect(stdout).toContain(`${at('all/n1')} is fenced against n3`);

  fs.rmSync(at('all/n2'), { recursive: true });
  const { code, error } = await recover('all', '--yes');
  expect([code, fs.existsSync(at('new'))]).toEqual([2, false]);
  const commands = error.message.replaceAll('NEW_DIR', at('new')).match(/(?<=^ {2}quorumlab ).*/gm);
  expect(commands).toHaveLength(2);
  expect(await runHere([...commands[1].split(' '), '--yes'])).toMatchObject({ code: 0 });
  expect((await keyspaceIn('new/n1')).get('key5').value).toBe('other5');
  const folder = await openClusterFolder({ path: at('new'), wayOut: '' });
  await folder.close();
  expect(folder).toMatchObject({ isNew: false, nodes: [{ nodeId: 1 }] });
});

test('old and new directories without node.json cannot be started in the other cluster', async () => {
  await writeLog();
  const { clusterId } = await recover('old', '--yes');
  fs.writeFileSync(at('old/legacy-log-5-1'), '');
  const config = { clusterId, nodeId: 2, dataDir: at('old'), peers: [] };
  expect(() => claimFolder(markersOf(at('old')), config, null)).toThrow('holds data from before');
  fs.rmSync(at('new/node.json'));
  const recovered = { ...config, dataDir: at('new') };
  expect(() => claimFolder(markersOf(at('new')), { ...recovered, clusterId: 'quorumlab' }, null)).toThrow(
    `belongs to cluster ${clusterId}`,
  );
  expect(() => claimFolder(markersOf(at('new')), recovered, null)).not.toThrow();
});

test('unusable sources and targets, a dry run and a missing --yes write nothing', async () => {
  const rejects = async (args, message) => {
    const { code, stderr } = await runHere(['recover', ...args]);
    expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining(message) });
  };
  await rejects([at('absent'), '--dry-run'], 'does not exist');
  await rejects([at('old'), '--dry-run'], 'contains no log or snapshot');
  const segment = await writeLog();
  const before = digestOf('old');
  fs.symlinkSync(at('old'), at('link'), 'junction');
  await rejects([segment, '--dry-run'], 'is a file');
  await rejects([at('old'), '--yes'], 'Pass --to');
  await rejects([at('old'), '--to', at('new')], 'Pass --yes');
  await rejects([at('old'), '--to', root, '--yes'], 'already exists');
  await rejects([at('old'), '--to', at('old'), '--yes'], 'inside the source');
  await rejects([at('old'), '--to', at('link/deep/new'), '--yes'], 'inside the source');
  expect(await recover('old', '--dry-run', '--yes')).toMatchObject({ code: 0, written: false, keys: 5 });
  expect(fs.readdirSync(root).sort()).toEqual(['link', 'old']);
  expect(digestOf('old')).toEqual(before);
});

test('a disk that fills at any write leaves no directory', async () => {
  await writeLog();
  const write = fs.write;
  let failures = 0;
  for (; ; failures++) {
    let left = failures;
    vi.spyOn(fs, 'write').mockImplementation((...args) =>
      left-- > 0 ? write(...args) : args.at(-1)(Object.assign(new Error('full'), { code: 'ENOSPC' })),
    );
    const { code, error } = await recover('old', '--yes');
    vi.restoreAllMocks();
    if (code === 0) break;
    expect({ code, message: error.message }).toEqual({
      code: 3,
      message: expect.stringContaining('disk is full'),
    });
    expect(fs.readdirSync(root)).toEqual(['old']);
  }
  expect(failures).toBeGreaterThan(3);
});
