import { expect, it } from 'vitest';
import { Script } from './message-script.ts';

/** A number applies that index on A, `sN` applies a snapshot, and `restart` restarts A. */
function findingsOf(steps: (number | string)[]) {
  const script = new Script();
  for (const step of steps) {
    if (step === 'restart') script.restart('A');
    else if (typeof step === 'string')
      script.add({ n: 'A', apply: { index: Number(step.slice(1)), isSnapshot: true } });
    else script.add({ n: 'A', apply: { index: step, command: `c${step}` } });
  }
  return script.judge().findings.map(({ rule, message }) => `${rule}: ${message}`);
}

it.each([
  ['a placeholder at index 0', [0, 1, 2]],
  ['a replay after a restart', [1, 2, 'restart', 1, 2, 3]],
  ['a restart from a snapshot on disk', [1, 2, 3, 'restart', 3, 4]],
  ['a repeated placeholder at index 0', [0, 0, 1, 0, 2]],
  ['an installed snapshot', [1, 's5', 6]],
  ['a refused snapshot', [1, 's5', 2, 3]],
  ['an entry that a snapshot overtook', [1, 's5', 2, 6]],
])('accepts %s', (_name, steps) => {
  expect(findingsOf(steps)).toEqual([]);
});

it.each([
  [[2], 'applyOutOfOrder: A applied index 2 first'],
  [[1, 3, 2], 'applyOutOfOrder: A applied index 3 directly after index 1'],
  [[1, 's5', 7], 'applyOutOfOrder: A applied index 7 directly after a snapshot up to index 5'],
  [[1, 2, 1], 'applyRepeated: A applied index 1 again after index 2'],
])('reports the applies %j', (steps, finding) => {
  expect(findingsOf(steps)).toEqual([finding]);
});

it('reports two commands at one index, also across a restart', () => {
  const apply = (command: string) => ({ n: 'A', apply: { index: 1, command } });
  const { findings } = new Script().add(apply('x')).restart('A').add(apply('y')).judge();
  expect(findings).toMatchObject([{ rule: 'appliesDiffer', index: 1, witnesses: [2, 5] }]);
});
