// The count of writes and the kill at the nth agree with a model, whichever nodes lead in between.
import { expect, onTestFinished, test } from 'vitest';
import { ClusterClient } from '../../../../engine/client/cluster-client.ts';
import { Random } from '../../../../engine/platform/random.ts';
import { memoryPlatform } from '../../../../src/backend/local/platform.ts';
import { openMemoryCluster } from '../../../../src/cluster/local/memory-cluster.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { supervise } from './supervised-cluster.ts';

const KEYS = ['a', 'a:1', 'a:2', 'b', 'quorumlab:x', 'queue'];
const SELECTIONS = [
  [{}, (key) => key !== 'quorumlab:x'],
  [{ key: 'a' }, (key) => key === 'a'],
  [{ prefix: 'a:' }, (key) => key === 'a:1' || key === 'a:2'],
  [{ prefix: 'q' }, (key) => key === 'queue'],
  [{ prefix: 'quorumlab:' }, (key) => key === 'quorumlab:x'],
];

async function start(seed) {
  const host = openMemoryCluster({ nodes: 3, isSandbox: false, seed });
  const { dial } = memoryPlatform(host.connect);
  const { supervisor, remarks } = await supervise(host, dial);
  const client = new ClusterClient({ addresses: supervisor.cluster.addresses }, dial);
  onTestFinished(() => client.close());
  const moveLeader = async () => {
    const { nodeId } = await supervisor.cluster.untilLeader();
    await supervisor.restart(nodeId);
    await supervisor.cluster.untilWhole(30_000);
    // A read finds the new leader, so that no write is sent twice.
    await client.get('a');
  };
  return { killPoints: supervisor.killPoints, client, remarks, moveLeader };
}

test.each(seedsFrom(SEED, SELECTIONS.length * VOLUME))('seed %i', async (seed) => {
  const { next } = new Random(seed);
  const pick = (items) => items[Math.floor(next() * items.length)];
  const [selection, isSelected] = SELECTIONS[seed % SELECTIONS.length];
  const { killPoints, client, moveLeader } = await start(seed);
  // Each write has its step's number as its value.
  const steps = [...KEYS, ...KEYS, ...KEYS].map((_, value) => {
    const [key, other] = [value < KEYS.length ? KEYS[value] : pick(KEYS), pick(KEYS)];
    const text = `v${value}.`;
    const transaction = { success: [key, other].map((each) => ({ command: 'set', key: each, value: text })) };
    return pick([
      { text, keys: [key], run: () => client.get(key).then(() => client.set(key, text)) },
      { text, keys: [key], run: () => client.cas(key, 'no such value', text) },
      { text, keys: [key, other], run: () => client.txn(transaction) },
    ]);
  });
  const expected = steps.filter(({ keys }) => keys.some(isSelected));
  const runAll = async (movesAt) => {
    for (const step of steps) {
      if (step === movesAt) await moveLeader();
      await step.run();
    }
  };

  const counting = await killPoints.arm({ ...selection, point: 'after-commit', nth: 1000 });
  await runAll(pick(steps));
  killPoints.disarm('the test ended');
  expect(await counting.outcome).toMatchObject({ hasFired: false, count: expected.length });

  const nth = 1 + Math.floor(next() * expected.length);
  const point = pick(['before-replication', 'after-commit']);
  const { outcome } = await killPoints.arm({ ...selection, point, nth });
  await runAll(expected[nth - 1]);
  const write = { nth, text: expect.stringContaining(expected[nth - 1].text) };
  expect(await outcome).toMatchObject({ hasFired: true, write });
});

test('a kill that never fires lists the writes in its error, and keeps them out of the recording', async () => {
  const { killPoints, client, remarks } = await start(SEED);
  const { killed } = await killPoints.arm({ point: 'after-commit', prefix: 'job:', nth: 13 });
  await client.set('jobs', 'secret');
  await client.set('quorumlab:load', 'x');
  for (let job = 1; job <= 12; job++) await client.set(`job:${job}`, 'x');
  killPoints.disarm('the cluster was healed');
  const summary =
    'The kill never fired, and was disarmed because the cluster was healed. It waited to kill the leader after it commits write 13 of a key that starts with job:. Matching writes: 12';
  expect((await killed.catch((error) => error.message)).split('\n')).toEqual([
    summary,
    ...Array.from({ length: 10 }, (_, at) => `  ${at + 1}. set "job:${at + 1}" = "x"`),
    '  and 2 more',
    'Other writes include:',
    '  set "jobs" = "secret"',
  ]);
  expect(remarks.at(-1)).toBe(summary);
});
