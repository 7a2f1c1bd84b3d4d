// Compares the verdicts on histories with a coarse clock with those of every order that their times allow.
import { expect, test } from 'vitest';
import { checkText } from '../../../../src/checkers/linearizability/check-text.ts';
import type { OperationEntry } from '../../../../src/checkers/linearizability/history.ts';
import { historyFromEntries } from '../../../../src/checkers/linearizability/parse-history.ts';
import { SEED, VOLUME } from '../../../support/randomised.ts';
import { isLinearizableByBruteForce } from './brute-force.ts';
import { randomFrom } from './random-history.ts';

/** Returns the lines of each process. */
function generateFiles(random: () => number): OperationEntry[][] {
  const below = (limit: number): number => Math.floor(random() * limit);
  return ['a', 'b', 'c'].slice(below(2)).map((process) => {
    let time = below(3);
    return Array.from({ length: 1 + below(2) }).flatMap((): OperationEntry[] => {
      const [f, value] = random() < 0.5 ? ['write', 1 + below(2)] : ['read', below(3) || null];
      const call = { process, type: 'invoke', f, key: below(6) === 0 ? 'y' : 'x', value, time };
      time += below(3);
      const reply = { process, type: ['info', 'fail'][below(12)] ?? 'ok', value, time };
      time += below(2);
      return [call, reply];
    });
  });
}

function* ordersOf(files: OperationEntry[][]): Generator<OperationEntry[]> {
  const open = files.filter((file) => file.length > 0);
  if (open.length === 0) yield [];
  const time = Math.min(...open.map(([line]) => line.time));
  for (const file of open.filter(([line]) => line.time === time))
    for (const rest of ordersOf(open.map((each) => (each === file ? file.slice(1) : each))))
      yield [file[0], ...rest];
}

function hasLinearizableOrder(files: OperationEntry[][]): boolean {
  for (const order of ordersOf(files))
    if (isLinearizableByBruteForce(historyFromEntries(order).history.operations)) return true;
  return false;
}

/** Whether two processes each complete an operation and invoke their next one at the same time. */
function hasTwoSequentialProcesses(files: OperationEntry[][]): boolean {
  const times = files.flatMap((file) => (file[2]?.time === file[1].time ? file[1].time : []));
  return new Set(times).size < times.length;
}

test('a violation is reported only if no order of the equal times is linearizable', () => {
  const counts = { ok: 0, violation: 0, undecided: 0 };
  for (let seed = SEED; seed < SEED + 1500 * VOLUME; seed++) {
    const files = generateFiles(randomFrom(seed));
    const lines = files.flat();
    const text = lines.map((line) => JSON.stringify(line)).join('\n');
    const context = `seed ${seed}:\n${text}`;
    const { result, reason } = checkText(text);
    counts[result]++;
    if (result === 'undecided') {
      const [, ...numbers] = /lines (\d+) and (\d+)/.exec(reason);
      const [completion, invocation] = numbers.map((number) => lines[Number(number) - 1]);
      expect([completion.type, invocation.type, completion.time], context).toEqual([
        'ok',
        'invoke',
        invocation.time,
      ]);
      expect(completion.process, context).not.toBe(invocation.process);
      if (hasTwoSequentialProcesses(files)) continue;
    }
    const linearizable = ['x', 'y'].every((key) =>
      hasLinearizableOrder(files.map((file) => file.filter((_, at) => file[at - (at % 2)].key === key))),
    );
    expect(linearizable, context).toBe(result !== 'violation');
  }
  for (const count of Object.values(counts)) expect(count).toBeGreaterThan(20);
});

test('the reason names the tie on which the violation rests, not an unrelated one', () => {
  const lines = [
    ['ana', 'write', 'free', 1, 2],
    ['ana', 'write', 'sold', 4, 5],
    ['ben', 'read', 'free', 2, 3],
    ['ben', 'read', 'free', 5, 6],
  ].flatMap(([process, f, value, from, to]) => [
    JSON.stringify({ process, type: 'invoke', f, value, time: from }),
    JSON.stringify({ process, type: 'ok', value, time: to }),
  ]);
  expect(checkText(lines.join('\n'))).toMatchObject({
    result: 'undecided',
    reason: expect.stringContaining('lines 4 and 7'),
  });
});
