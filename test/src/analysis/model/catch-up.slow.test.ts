// Compares the forecast of a catch-up with what production nodes on the memory host then do.
import { expect, test } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import { WIPED } from '../../../../engine/protocol/control/process-view.ts';
import { predictRecovery } from '../../../../engine/replica/runtime/predict-recovery.ts';
import { forecastCatchUp } from '../../../../src/analysis/model/catch-up.ts';
import { createMemoryHost } from '../../../../src/sandbox/memory/memory-host.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { dataDirOf, MemoryCluster } from '../../sandbox/memory/memory-cluster.ts';

async function runCase(seed: number) {
  const { next } = new Random(seed);
  const below = (limit: number) => Math.floor(next() * limit);
  const pick = <T>(list: readonly T[]) => list[below(list.length)];
  const snapshotTrailingBytes = pick([0, 300, 100_000]);
  const host = createMemoryHost({
    seed,
    configure: (config) => ({ ...config, logSegmentBytes: 1024, snapshotTrailingBytes }),
  });
  const cluster = await new MemoryCluster(host).start();
  await host.advance(1000);
  const kill = (id: number) => {
    cluster.node(id).process.kill();
    return host.idle();
  };
  const write = async (count: number) => {
    for (let done = 0; done < count; done++) await cluster.command(cluster.leader, `SET k${below(9)} value`);
  };
  const act = (id: number, action: object) => cluster.ask(id, { type: 'act', action });
  const shuffle = async (ids: number[]) => {
    for (let moves = below(6); moves > 0; moves--) {
      const move = pick(['write', 'write', 'snapshot', 'compact', 'compact', 'restart']);
      const id = pick([cluster.leader, pick(ids)]);
      if (move === 'write') await write(1 + below(5));
      else if (move !== 'restart') await act(id, { kind: 'snapshot', compact: move === 'compact' });
      else await kill(id).then(() => cluster.start(id));
      await host.advance(move === 'restart' ? 2000 : pick([0, 20, 300]));
    }
  };

  await shuffle(cluster.ids);
  const fate = pick(['killed', 'killed', 'killed', 'uncommitted', 'corrupt', 'wiped']);
  const id = fate === 'uncommitted' ? cluster.leader : pick(cluster.ids);
  const others = cluster.ids.filter((each) => each !== id);
  if (fate === 'uncommitted') for (const other of others) await kill(other);
  await write(below(2) * (1 + below(8)));
  await host.advance(pick([0, 120]));
  await kill(id);
  if (fate === 'uncommitted') await cluster.start(...others);
  if (fate === 'wiped') host.removeDirectory(dataDirOf(id));
  if (fate === 'corrupt') {
    const fs = host.fileSystemOf(dataDirOf(id));
    const path = pick(fs.paths().filter((each) => /\.(log|snap)$/.test(each)));
    const bytes = fs.contentOf(path);
    bytes[below(Math.min(400, bytes.length))] ^= 1;
    fs.plant(path, bytes);
  }
  await host.advance(2000);
  await shuffle(others);
  await host.advance(1000);

  const nodes = cluster.ids.map((nodeId) => {
    const { status } = cluster.node(nodeId);
    if (nodeId !== id) return { process: { nodeId, state: 'running', exit: null }, status, lastWords: null };
    const exit = { reason: fate === 'wiped' ? WIPED : 'killed' };
    const damage = fate === 'corrupt' ? { cause: 'corruption' } : undefined;
    const lastWords = fate === 'wiped' ? null : status;
    return { process: { nodeId, state: 'crashed', exit, damage }, status: null, lastWords };
  });
  const request = { folder: dataDirOf(id), clusterId: 'memory', nodeId: id, wasMember: true };
  const files =
    fate === 'wiped' ? null : await predictRecovery(host.fileSystemOf(dataDirOf(id)), request, null);
  const fromFiles = forecastCatchUp({ nodes }, id, files)?.source;
  const fromReports = forecastCatchUp({ nodes }, id)?.source;

  await cluster.start(id);
  await host.advance(3000);
  const { events, status } = cluster.node(id);
  expect(status.raft.commitIndex, `seed ${seed}`).toBe(cluster.node(cluster.leader).status.raft.commitIndex);
  const actual = events.some(({ type }) => type === 'snapshotInstalled') ? 'snapshot' : 'log';
  await host.close();
  return { fate, fromFiles, fromReports, actual };
}

test('[S7] a node catches up as forecast, and reports alone never give a wrong forecast', async () => {
  const seen = new Set<string>();
  const seeds = seedsFrom(SEED, 60 * VOLUME);
  let decided = 0;
  for (const seed of seeds) {
    const { fate, fromFiles, fromReports, actual } = await runCase(seed);
    expect(fromFiles, `seed ${seed}, ${fate}`).toBe(actual);
    expect([actual, 'unknown'], `seed ${seed}, ${fate}`).toContain(fromReports);
    if (fromReports === actual) decided++;
    seen.add(`${fate} ${actual}`);
  }
  expect(seen.size).toBe(8);
  expect(decided / seeds.length).toBeGreaterThan(0.8);
});
