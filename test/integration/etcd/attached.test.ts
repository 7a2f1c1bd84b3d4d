// The window's host over an etcd cluster that somebody else has started, with certificates that the test makes.
import { stripVTControlCharacters } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { checkBackup, itemsOf, takeBackup } from '../../../engine/client/backup-file.ts';
import { loadItems } from '../../../engine/client/bulk-loader.ts';
import { createClient } from '../../../engine/client/client.ts';
import type { ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import { leaderOf } from '../../../src/analysis/model/leader.ts';
import { reduceBatch } from '../../../src/analysis/reducer/reduce.ts';
import { createAttachedHost } from '../../../src/backend/attached-backend.ts';
import type { WindowHost } from '../../../src/backend/backend.ts';
import { PositionFile } from '../../../src/cli/keys/position-file.ts';
import { membersTable } from '../../../src/cli/panel/members-table.ts';
import { openAttached } from '../../../src/cluster/attach/open-attached.ts';
import { startCluster } from '../../engine/node/in-process-cluster.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { type EtcdCluster, startEtcdCluster } from './etcd-cluster.ts';

describe('attached to etcd', () => {
  let etcd: EtcdCluster;
  let host: WindowHost;
  let view: ClusterView;

  beforeAll(async () => {
    etcd = await startEtcdCluster();
    await waitUntil('etcd answers', () => attempt(() => etcd.etcdctl('endpoint', 'health')));
    const { strangerCa: _, ...files } = etcd.files;
    const program = { host: 'browser', version: '0.0.0', runtime: 'test' } as const;
    const request = { target: etcd.urls[1] ?? '', ...files };
    host = await createAttachedHost({ request, program, canDetach: false });
    view = await host.call('cluster:view', undefined);
    host.onBatch((batch) => {
      view = reduceBatch(view, batch);
    });
  });

  afterAll(async () => {
    await host?.close();
    await etcd?.close();
  });

  const run = async (line: string, isPermitted = false) => {
    const permitted = isPermitted ? host.info.attached?.id : undefined;
    const { lines } = await host.call('console:execute', { line, permitted });
    return lines.map(({ text }) => text).join('\n');
  };

  test('one endpoint finds all members, by their names', async () => {
    await waitUntil('all have answered', () => view.nodes.every(({ status }) => status !== null));
    expect(view.nodes.map(({ process }) => process.name)).toEqual(['infra0', 'infra1', 'infra2']);
    expect(view.nodes.map(({ status }) => status?.etcd?.version)).toEqual(
      Array(3).fill(expect.stringMatching(/^3\./)),
    );
    const leader = leaderOf(view)?.process;
    const table = stripVTControlCharacters(membersTable(view));
    expect(table).toContain(`${leader?.name} is the leader. Fault tolerance: 1 of 3 voters`);
  });

  test('keys are read and, once permitted, written as etcd has them', async () => {
    etcd.etcdctl('put', 'greeting', 'hello');
    expect(await run('get greeting')).toBe('"hello"');
    await expect(run('set greeting bye')).rejects.toThrow('requires confirmation');
    expect(await run('set greeting bye', true)).toBe('OK');
    expect(etcd.etcdctl('get', 'greeting', '--print-value-only')).toBe('bye\n');
    const page = await host.call('keys:list', { filter: 'greet', after: null, limit: 10 });
    expect(page.rows).toMatchObject([{ key: 'greeting', preview: 'bye' }]);
    expect(await host.call('keys:list', { filter: '*eting', after: null, limit: 10 })).toEqual(page);
    expect(await host.call('keys:read', { key: 'greeting', nodeId: 3 })).toMatchObject({ bytes: 'bye' });
  });

  test('a member is let lead, and the gap is measured', async () => {
    const next = view.nodes.find((node) => node !== leaderOf(view))?.process.nodeId ?? 0;
    await host.call('node:lead', { nodeId: next, probeKey: 'probe', permitted: host.info.attached?.id });
    await waitUntil('it leads', () => leaderOf(view)?.process.nodeId === next && view.failovers.length === 1);
    expect(view.failovers[0]?.gapMs).toBeGreaterThan(0);
    expect(etcd.etcdctl('get', 'probe')).toBe('');
  });

  test('every key of ours goes over to etcd and back, and what cannot is named', async () => {
    const ours = await startCluster(1);
    const own = createClient({ addresses: [ours.nodes[0]?.node.clientAddress ?? ''] });
    const { strangerCa: _, ...files } = etcd.files;
    const attached = await openAttached({ target: etcd.urls[0] ?? '', ...files });
    const theirs = attached.connect();
    try {
      const many = Array.from({ length: 300 }, (_, at) => [`many:${at}`, `value ${at}`] as const);
      await own.bulkSet([...many, ['json', { n: [1, 2] }], ['bytes', new Uint8Array([0, 255])]]);
      await own.set('lease', 'ends', { ttlMs: 3_600_000 });
      await own.set('', 'no name');
      await own.set('large', 'x'.repeat(2_500_000));
      const over = await copyKeys(own, theirs);
      expect(over).toMatchObject({ keys: 303, replaced: 0, leftOut: { keys: 2, first: '' } });
      expect(over.leftOut?.why).toContain('key is not provided');
      expect(etcd.etcdctl('get', 'many:', '--prefix', '--keys-only').match(/many:/g)).toHaveLength(300);
      expect(etcd.etcdctl('get', 'json', '--print-value-only')).toBe('{"n":[1,2]}\n');
      const { ttlMs } = await theirs.ttl('lease');
      expect(ttlMs).toBeGreaterThan(3_500_000);
      const past = { expiresAt: 1_000, returnPrevious: true } as const;
      expect((await theirs.set('json', 'late', past)).previous).toBe('{"n":[1,2]}');
      expect(etcd.etcdctl('get', 'json')).toBe('');
      await own.bulkSet(many.map(([key]) => [key, 'changed']));
      await copyKeys(theirs, own);
      expect(await own.get('many:299')).toMatchObject({ value: 'value 299' });
      expect(await own.get('bytes')).toMatchObject({ value: new Uint8Array([0, 255]) });
      expect((await own.ttl('lease')).ttlMs).toBeGreaterThan(3_500_000);
    } finally {
      own.close();
      theirs.close();
      attached.close();
      await ours.close();
    }
  });

  test('a wrong certificate is told in a sentence', async () => {
    const [target = ''] = etcd.urls;
    const { ca, certificate, key, strangerCa } = etcd.files;
    const trusted = { target, certificate, key };
    await expect(openAttached({ ...trusted, ca: strangerCa })).rejects.toThrow(
      'the server certificate is not trusted',
    );
    await expect(openAttached({ target, ca })).rejects.toThrow('a client certificate is required');
    await expect(openAttached({ ...trusted, ca: 'nowhere.pem' })).rejects.toThrow(
      'nowhere.pem: no such file',
    );
    await expect(openAttached({ target, ca, certificate, key: certificate })).rejects.toThrow(
      'contains no valid private key',
    );
    const named = target.replace('//', '//root:secret@');
    await expect(openAttached({ target: named, ca })).rejects.toThrow('separately from the address');
    const plain = target.replace('https:', 'http:');
    await expect(openAttached({ target: plain })).rejects.toThrow(`the server uses TLS; use ${target}`);
  });

  test('where etcd has users, one is asked for', async () => {
    etcd.etcdctl('user', 'add', 'root:secret');
    etcd.etcdctl('user', 'grant-role', 'root', 'root');
    etcd.etcdctl('auth', 'enable');
    const { strangerCa: _, ...files } = etcd.files;
    const request = { target: etcd.urls[0] ?? '', ...files };
    try {
      expect(await run('get greeting')).toMatch(/^REFUSED: .*permission denied/);
      expect(await run('watch greeting')).toMatch(/permission denied/);
      const wrong = openAttached({ ...request, user: 'root', password: 'guess' });
      await expect(wrong).rejects.toThrow('invalid user ID or password');
      const attached = await openAttached({ ...request, user: 'root', password: 'secret' });
      const client = attached.connect();
      expect(await client.get('greeting')).toMatchObject({ value: 'bye' });
      client.close();
      attached.close();
    } finally {
      etcd.etcdctl('--user', 'root:secret', 'auth', 'disable');
    }
  });

  test('a member that dies is out of reach, and the rest goes on', async () => {
    // While it had users, late versions of etcd told nobody else who leads.
    await waitUntil('somebody leads', () => leaderOf(view) !== null);
    const leader = leaderOf(view)?.process.nodeId ?? 0;
    etcd.kill(leader - 1);
    const lost = () => view.nodes[leader - 1]?.process;
    await waitUntil('it does not answer', () => lost()?.state === 'unreachable');
    expect(lost()?.exit?.reason).toMatch(/^(connection refused|the connection was lost)$/);
    await waitUntil('another one leads', () => (leaderOf(view)?.process.nodeId ?? leader) !== leader);
    expect(await run('get greeting')).toBe('"bye"');
  });
});

async function copyKeys(from, to) {
  const checked = await checkBackup(linesOf(takeBackup(from)), new PositionFile());
  return loadItems(to, itemsOf(linesOf(takeBackup(from))), checked);
}

async function* linesOf(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<string[]> {
  for await (const piece of pieces) yield Buffer.from(piece).toString().split('\n').slice(0, -1);
}

function attempt(work: () => unknown): boolean {
  try {
    work();
    return true;
  } catch {
    return false;
  }
}
