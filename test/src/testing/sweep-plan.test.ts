// The numbers and the plan of a sweep, for generated programs whose writes are known in advance.
import { expect, test } from 'vitest';
import { Random } from '../../../engine/platform/random.ts';
import { Attempts } from '../../../engine/protocol/control/sweep.ts';
import { planWrites } from '../../../src/testing/sweep-plan.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';

/** Each write has a key of its own, which is null if it is new in every run. */
function programOf(random) {
  return ['', 'a', 'b'].map((client) =>
    Array.from({ length: random.within([1, 5]) }, (_, at) => ({
      client,
      nth: at + 1,
      key: random.chance(0.3) ? null : `${client}:${at}`,
      changes: random.chance(0.7),
    })),
  );
}

/** Interleaves the clients, and repeats each write as a poll a random number of times. */
function attemptsOf(program, random) {
  const queues = program.map((writes) =>
    writes.flatMap((write) => {
      const keys = [write.key ?? `random:${random.below(2 ** 30)}`];
      const poll = { write, keys, changed: [] };
      return [...Array(random.below(3)).fill(poll), { ...poll, changed: write.changes ? keys : [] }];
    }),
  );
  const attempts = new Attempts();
  while (queues.some((queue) => queue.length > 0)) {
    const next = queues[random.below(queues.length)].shift();
    if (next === undefined) continue;
    const { write, keys, changed } = next;
    const id = String(attempts.all.length);
    const text = `${write.client}#${write.nth}`;
    attempts.add([
      { type: 'arrived', id, client: write.client, command: 'set', text, keys, isSelected: true },
      { type: 'ended', id, changed },
    ]);
  }
  return attempts.all;
}

test(`the plan has each write once, whatever the order and the polls (QUORUMLAB_SEED=${SEED})`, () => {
  for (const seed of seedsFrom(SEED, 100 * VOLUME)) {
    const random = new Random(seed);
    const program = programOf(random);
    const [first, second, third] = [1, 2, 3].map(() => attemptsOf(program, random));
    const plan = planWrites(first, second);
    expect(plan).toHaveLength(program.flat().length);
    for (const { client, nth, key, changes } of program.flat()) {
      const planned = plan.find((each) => each.text === `${client}#${nth}`);
      expect(planned).toMatchObject({ client, nth, changes: [changes, changes] });
      for (const attempt of third) {
        const isSame = attempt.text === planned.text;
        expect(attempt.client === client && attempt.nth === nth).toBe(isSame);
        if (isSame || key !== null) expect(planned.matches(attempt)).toBe(isSame);
      }
    }
  }
});

test('the plan adds a write that only the second run made, and marks only one that was never proposed', () => {
  const run = (...commands) =>
    new Attempts(
      commands.flatMap((command, id) => [
        { type: 'arrived', id, client: '', command, text: command, keys: ['k'], isSelected: true },
        {
          type: 'ended',
          id,
          ...({ invalid: { isRejected: true }, timeout: {} }[command] ?? { changed: ['k'] }),
        },
      ]),
    ).all;
  expect(planWrites(run('invalid', 'timeout'), run('invalid', 'timeout', 'del'))).toMatchObject([
    { text: 'invalid', nth: 1, isRejected: true },
    { text: 'timeout', nth: 2, isRejected: false },
    { text: 'del', nth: 3, isRejected: false },
  ]);
});
