// Drafts lessons from random demonstrations, and runs each on a cluster with another seed.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { Random } from '../../../../engine/platform/random.ts';
// The backend loads these on demand, for which a run in virtual time cannot wait.
import '../../../../src/backend/lessons/check-draft.ts';
import '../../../../src/shared/lessons/draft-lesson.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { openMemoryBackend, persistentMemoryCluster } from '../memory-launches.ts';

/** A console line, or a pause in milliseconds. */
type Step = string | number;

function randomDemonstration(seed: number): Step[] {
  const { next } = new Random(seed);
  const pick = <Choice>(...choices: Choice[]): Choice => choices[Math.floor(next() * choices.length)];
  const keyCommand = () => pick('set color blue', 'get color', 'incr sold', 'redis incr sold', 'get sold');
  const keyCommands = () => Array.from({ length: pick(1, 2, 3) }, keyCommand);
  const point = () => pick('before-replication', 'after-commit');
  const fault = (): string[] =>
    pick(
      ['kill leader'],
      ['kill-leader'],
      [`kill n${pick(1, 2, 3)}`],
      [`pause n${pick(1, 2, 3)}`],
      [`partition n${pick(1, 2, 3)}`],
      ['cut n1 n2'],
      ['step-down'],
      ['restart leader'],
      ['power-cut all'],
      ['kill follower', 'kill follower'],
      ['fault leader sync-fails'],
      ['fault follower sync-delay 200'],
      [`kill leader --at ${point()} --key sold`, pick('incr sold', 'redis incr sold')],
      [`kill leader --at ${point()}`, pick('incr sold', 'redis incr sold')],
    );
  const round = () => [...fault(), ...keyCommands(), 'heal', ...keyCommands()];
  return ['set sold 0', ...round(), ...round()].flatMap((line) => [line, pick(1200, 3000)]);
}

function draftOf(seed: number, steps: Step[]): Promise<string> {
  return inVirtualTime(seed, async () => {
    const host = await persistentMemoryCluster(3, {}, seed).launch();
    await host.started;
    await sleep(2000);
    for (const line of steps)
      await (typeof line === 'number'
        ? sleep(line)
        : host.call('console:execute', { line, confirmed: true }));
    return host.call('lesson:draft', undefined).finally(() => host.close());
  });
}

/** Returns the expectations that do not hold in a run. */
function failuresOf(seed: number, text: string): Promise<string[]> {
  return inVirtualTime(seed, async () => {
    const host = await openMemoryBackend({ seed });
    await host.started;
    const failures: string[] = [];
    await host.tryOut(parseLesson(text), (event) => {
      if (event.type === 'expected' && !event.outcome.held)
        failures.push(`step ${event.step}: ${event.written}`);
    });
    await host.close();
    return failures;
  });
}

test.each(seedsFrom(SEED, 15 * VOLUME))('the draft of a random demonstration passes (%i)', async (seed) => {
  const steps = randomDemonstration(seed);
  const text = await draftOf(seed, steps);
  const context = `QUORUMLAB_SEED=${seed}: ${steps.join('; ')}\n${text}`;
  expect([...(text.match(/^# - .*/gm) ?? []), ...(await failuresOf(seed + 1000, text))], context).toEqual([]);
});
