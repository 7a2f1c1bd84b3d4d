import fc from 'fast-check';
import { expect, test } from 'vitest';
import { logsLine } from '../../../../src/shared/console/commands/logs.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { property } from '../../../support/property.ts';

const RUNS = { runs: 300 };

test('the line of a logs command parses to the same command', () => {
  const term = fc.integer({ min: 1, max: 20 });
  const logs = fc.array(fc.array(term, { maxLength: 20 }), { minLength: 3, maxLength: 7 });
  property(
    fc.record({ type: fc.constant('logs' as const), logs, lastTerm: fc.option(term) }),
    (command) => {
      expect(parseConsoleLine(logsLine(command))).toEqual({ ok: true, command });
    },
    RUNS,
  );
});

test('any text after logs gives an error or terms within the limits', () => {
  const piece = fc.oneof(
    fc.constantFrom('1', '2', ' ', '|', ',', '-', '0', '1e1', '.', '--last-term'),
    fc.string({ maxLength: 2 }),
  );
  property(
    fc.array(piece, { maxLength: 5 }),
    (pieces) => {
      const parsed = parseConsoleLine(`logs 1|1|${pieces.join('')}`);
      if (!parsed.ok) return;
      const terms = parsed.command?.type === 'logs' ? parsed.command.logs.flat() : null;
      expect(terms?.filter((term) => !Number.isInteger(term) || term < 1 || term > 20)).toEqual([]);
    },
    RUNS,
  );
});

test.each([
  ['1 | 1', '3 to 7 logs'],
  ['1 | 1 x | 1', '"x" at index 2 of n2'],
  [`1 | 1 | ${'1 '.repeat(21)}`, 'n3 has 21 entries'],
  ['1 | 1 | 1 --last-term', 'after --last-term'],
])('rejects logs %s', (text, message) => {
  expect(parseConsoleLine(`logs ${text}`)).toMatchObject({ message: expect.stringContaining(message) });
});
