import { expect, test } from 'vitest';
import { COMMAND_HELP } from '../../../../src/shared/console/commands.ts';
import { DIALECT_HELP } from '../../../../src/shared/console/dialects.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { parseTypedLine } from '../../../../src/shared/console/guards/typed-line.ts';

const SAMPLES = ['2', '2s', '150-300', 'on', 'absent', 'after-commit'];

/** Each option with a value that the help mentions, with a valid line that ends with it. */
const CASES = [...COMMAND_HELP, ...DIALECT_HELP].flatMap((help) =>
  help.arguments
    .flatMap(({ name, syntax }) => Array.from((syntax ?? name).matchAll(/(--[a-z-]+) /g), ([, flag]) => flag))
    .map((flag) => {
      const starts = help.examples.filter((example) => !example.includes(flag));
      const lines = starts.flatMap((start) => SAMPLES.map((value) => [`${start} ${flag} ${value}`, value]));
      return [help.name, flag, ...(lines.find(([line]) => parseTypedLine(line).ok) ?? [])];
    }),
);

test.each(CASES)('%s rejects a second %s', (_name, flag, line, value) => {
  expect(line).toBeDefined();
  for (const again of [`${flag} ${value}`, `${flag.toUpperCase()}=${value}`])
    expect(parseTypedLine(`${line} ${again}`).message).toMatch(
      new RegExp(`${flag} (is given twice|once)`, 'i'),
    );
});

test.each([
  ['scan --match a* --match b*', 'scan --match b*'],
  ['at n1 scan 0 MATCH a* COUNT 5 match b*', 'at n1 scan 0 MATCH b* COUNT 5'],
  ['SET k v EX 1 EX 2', 'SET k v EX 2'],
  ['getex k PX 1 "PX" 2', 'getex k PX 2'],
  ['txn get a; set k v --ttl 1 h --ttl 2s', 'txn get a; set k v --ttl 2s'],
])('%s is rejected when typed, and keeps its meaning when stored', (line, meaning) => {
  expect(parseTypedLine(line).message).toContain('is given twice');
  expect(parseConsoleLine(line)).toEqual(parseTypedLine(meaning));
});

test.each([
  'set --ttl v --ttl 5s',
  'set ex ex EX 5',
  'scan --match --match',
  'scan "--limit" --limit 3',
  'scan match --start match --end match',
  'scan 0 MATCH match',
  'txn set a 1 --ttl 1s; set b 2 --ttl 2s',
])('%s repeats no option', (line) => {
  expect(parseTypedLine(line)).toMatchObject({ ok: true });
});
