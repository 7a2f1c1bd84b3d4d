import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ClusterEngine } from '../../../../engine/protocol/control/engine-profile.ts';
import { findClusterIn, openClusterFolder } from '../../../../src/cluster/local/cluster-folder.ts';

test('panel and command line find the clusters of each other, by what their nodes are', async () => {
  const path = await mkdtemp(join(tmpdir(), 'quorumlab-folder-'));
  onTestFinished(() => rm(path, { recursive: true, force: true }));
  const make = async (place: string, engine: ClusterEngine) => {
    const folder = await openClusterFolder({ path: join(path, place), engine, wayOut: 'elsewhere' });
    await folder.close();
  };
  await make('cluster', 'quorumlab');
  expect(findClusterIn(path, 'etcd')).toBeNull();
  await make('etcd/cluster', 'etcd');
  expect(findClusterIn(path, 'etcd')).toBe(join(path, 'etcd/cluster'));
  expect(findClusterIn(path)).toBe(join(path, 'cluster'));
  await make('', 'etcd');
  expect(findClusterIn(path, 'etcd')).toBe(path);
  expect(findClusterIn(path, 'quorumlab')).toBe(join(path, 'cluster'));
});
