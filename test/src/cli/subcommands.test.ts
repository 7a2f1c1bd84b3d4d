import { Command } from 'commander';
import { expect, test } from 'vitest';
import { createProgram } from '../../../src/cli/command-loaders.ts';
import { withReadOptions } from '../../../src/cli/common/client-options.ts';
import {
  autoplayFlag,
  COMMAND_NAMES,
  findSubcommand,
  needsCommandLine,
} from '../../../src/shared/subcommands.ts';

const program = await createProgram();

test.each([
  ['set color blue', 'set'],
  ['-e HOST set a 1', 'set'],
  ['--data-dir=d cluster', 'cluster'],
  ['lesson x.yaml', 'lesson'],
  ['sett a 1', 'sett'],
  ['rehearse x.lesson.yaml', 'rehearse'],
  ['--no-sandbox tape html x.tape.jsonl', 'tape'],
  ['--data-dir cluster', undefined],
  ['--user-data-dir profile', undefined],
  ['--remote-debugging-port 9222', undefined],
  ['.', undefined],
  ['--data-dir -h', undefined],
  ['x.yaml', undefined],
  ['x.tape.jsonl status', undefined],
  ['--inspect=0 --remote-debugging-port=0 --ephemeral', undefined],
])('the subcommand of "%s" is %s', (line, command) => {
  const args = line.split(' ');
  expect(findSubcommand(args)).toBe(command);
  expect(needsCommandLine(args)).toBe(command !== undefined);
  // Playwright launches a checkout whose directory has a command's name.
  const playwright = ['-r', 'loader.js', '--inspect=0', '--remote-debugging-port=0', '--no-sandbox', 'lab'];
  expect(findSubcommand([...playwright, ...args], true)).toBe(command);
});

test.each([
  '--help',
  '-h',
  '--version',
  '-V',
  '--ephemeral --help',
  '-e HOST sett a 1',
  '--endpoints=HOST --ttl 5s set a 1',
])('"%s" needs the command line', (line) => {
  expect(needsCommandLine(line.split(' '))).toBe(true);
});

test.each([
  ['. --ephemeral a.yaml', null],
  ['. --autoplay-policy=none', null],
  ['. --autoplay --no-sandbox', []],
  ['. --autoplay fsync a.yaml --no-sandbox b.yaml', ['fsync', 'a.yaml']],
  ['. --autoplay=fsync', ['fsync']],
])('the autoplay lessons of "%s" are %j', (line, lessons) => {
  expect(autoplayFlag(line.split(' '))).toEqual(lessons);
});

test("the names are the program's commands and aliases", () => {
  const names = program.commands.flatMap((command) => [command.name(), ...command.aliases()]);
  expect(COMMAND_NAMES.toSorted()).toEqual([...names, 'help'].sort());
  expect(names.map((name) => findSubcommand([name]))).toEqual(names);
});

test('a flag of the panel or a client hides the next argument only if it takes a value', () => {
  const panel = program.commands.find((command) => command.name() === 'panel') as Command;
  for (const { short, long, required, variadic } of [
    ...panel.options,
    ...withReadOptions(new Command()).options,
  ]) {
    for (const flag of [short, long].filter((name) => name !== undefined))
      expect(findSubcommand([flag, 'cluster', 'get']), flag).toBe(
        variadic ? undefined : required ? 'get' : 'cluster',
      );
  }
});

test.each(COMMAND_NAMES.filter((name) => name !== 'help' && name !== 'completion'))(
  '%s loads only its own module, and has the same help as in the whole program',
  async (name) => {
    const helpIn = ({ commands }: Command) =>
      commands.find((command) => [command.name(), ...command.aliases()].includes(name))?.helpInformation();
    const partial = await createProgram(name);
    expect(helpIn(partial)).toBe(helpIn(program));
    expect(partial.commands.length).toBeLessThan(program.commands.length);
  },
);
