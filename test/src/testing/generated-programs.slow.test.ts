// A sweep passes generated correct programs with timers, races, polls and random IDs, and strikes all of their certain writes.
import assert from 'node:assert/strict';
import { expect, test } from 'vitest';
import { Random } from '../../../engine/platform/random.ts';
import { SWEEP_POINTS } from '../../../engine/protocol/control/sweep.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { sleep, sweepInMemory } from './memory-runs.ts';

const pause = (random) => sleep(60 * random());
const randomId = (random) => String(random()).slice(2, 9);

/** Each part has the texts of the writes that it makes in every run. Its keys and values contain `tag`. */
const PARTS = {
  leaseWithTimer: (tag) => ({
    always: [`set "lease${tag}"`, `delete "lease${tag}"`],
    async run(connect, random) {
      const [client, key] = [connect(), `lease${tag}`];
      const ifMine = (operation) =>
        client.txn({ compare: [{ key, value: 'me' }], success: [{ key, ...operation }] });
      await client.set(key, 'me', { onlyIf: 'absent', ttlMs: 600_000 });
      const renewals = [];
      const timer = setInterval(
        () => renewals.length < 2 && renewals.push(ifMine({ command: 'expire', ttlMs: 600_000 })),
        25,
      );
      await pause(random);
      clearInterval(timer);
      await Promise.all(renewals);
      assert.ok((await ifMine({ command: 'delete' })).succeeded);
    },
  }),
  competingWorkers: (tag) => ({
    always: [`set "claim${tag}"`, `incr "billed${tag}"`],
    async run(connect, random) {
      const work = async (name) => {
        const client = connect(name);
        await pause(random);
        if ((await client.set(`claim${tag}`, name, { onlyIf: 'absent' })).written)
          await client.incr(`billed${tag}`);
      };
      await Promise.all(['w1', 'w2', 'w3'].map(work));
      assert.equal(Number((await connect().get(`billed${tag}`)).value), 1);
    },
  }),
  poller: (tag) => ({
    always: [`set "ready${tag}"`, `cas "ready${tag}"`],
    async run(connect, random) {
      const [poller, other] = [connect(`poller${tag}`), connect()];
      const prepared = pause(random).then(() => other.set(`ready${tag}`, 'yes'));
      while (!(await poller.cas(`ready${tag}`, 'yes', 'taken')).swapped) await sleep(15);
      await prepared;
    },
  }),
  randomOrder: (tag) => ({
    always: [`append "book${tag}"`],
    async run(connect, random) {
      const [client, key] = [connect(`shop-${randomId(random)}`), `order:${randomId(random)}`];
      await pause(random);
      await client.run({ command: 'append', key, value: `book${tag}` });
      assert.equal(String((await client.get(key)).value), `book${tag}`);
    },
  }),
};

test.each(seedsFrom(SEED, 4 * VOLUME))('seed %i', { timeout: 300_000 }, async (seed) => {
  const random = new Random(seed);
  const makers = Object.values(PARTS);
  const first = seed % makers.length;
  const second = (first + 1 + random.below(makers.length - 1)) % makers.length;
  const parts = [first, second].map((at) => makers[at](at));
  const sharedName = random.chance(0.5) ? 'app' : undefined;
  const body = (cluster) =>
    Promise.all(parts.map(({ run }) => run((name = sharedName) => cluster.client({ name }), cluster.random)));
  const { runs, missed } = await sweepInMemory(body, { seed, points: SWEEP_POINTS });
  const withoutPlace = missed.filter(({ reason }) => reason.startsWith('no later write'));
  for (const point of SWEEP_POINTS) {
    const covered = [...runs, ...withoutPlace].filter((run) => run.point === point && !run.unchanged);
    for (const write of parts.flatMap(({ always }) => always))
      expect(covered.map(({ text }) => text).join('\n'), point).toContain(write);
  }
});
