import { expect, test } from 'vitest';
import { dataDirFlag, engineFlag } from '../../../../src/backend/app-paths.ts';
import { createProgram } from '../../../../src/cli/command-loaders.ts';
import { rejectRepeatedOptions } from '../../../../src/cli/common/repeated-options.ts';
import { withCommand } from '../../../../src/cli/default-command.ts';
import { withSubcommands } from '../../../../src/cli/program.ts';
import { runHere } from '../../../integration/cluster/run-here.ts';

/** Values that some option's parser accepts. */
const SAMPLES = [
  ['21', '22'],
  ['1', '3'],
  ['2000', '3000'],
  ['1s', '2s'],
  ['term=a', 'term=b'],
  ['ignore=a', 'ignore=b'],
];

function accepts(option, text) {
  try {
    option.parseArg?.(text, undefined);
    return true;
  } catch {
    return false;
  }
}

const pathOf = (command) => (command.parent ? [...pathOf(command.parent), command.name()] : []);

const CASES = withSubcommands(await createProgram()).flatMap((command) =>
  command.options
    .filter((option) => (option.required || option.optional) && option.argChoices?.length !== 1)
    .map((option) => ({ path: pathOf(command), flag: option.long, option })),
);

/** Parses only the options, so that no command runs. Returns the option's value. `acceptsAnyText` replaces a parser that has no sample. */
async function parse({ path, flag, option }, values, acceptsAnyText = false) {
  const command = withSubcommands(await createProgram(path[0])).find(
    (each) => `${pathOf(each)}` === `${path}`,
  );
  if (acceptsAnyText) command.options.find(({ long }) => long === flag).argParser(String);
  rejectRepeatedOptions(command.configureOutput({ writeErr() {} }));
  command.parseOptions(values.flatMap((value) => [flag, value]));
  return command.getOptionValue(option.attributeName());
}

test('every option of every command uses both of two values or rejects them, except --deadline', async () => {
  const dropping = new Set();
  for (const each of CASES) {
    const { option, flag } = each;
    const valid =
      option.argChoices?.slice(0, 2) ?? SAMPLES.find((pair) => pair.every((text) => accepts(option, text)));
    const values = valid ?? ['a', 'b'];
    const both = await parse(each, values, valid === undefined).catch((error) => error);
    if (both instanceof Error)
      expect(both.message).toContain(`"${flag} ${values[0]}" and "${flag} ${values[1]}"`);
    else if (!Array.isArray(both) || both.length !== 2) dropping.add(flag);
  }
  expect(CASES.length).toBeGreaterThan(200);
  expect([...dropping]).toEqual(['--deadline']);
});

test.each([
  ['-e 1 delete k --endpoints=2', '"--endpoints 1" and "--endpoints 2" cannot be used together'],
  ['bulk-set a=1 -e 1 --header --no-header', '"--header" and "--no-header" cannot be used together'],
  ['get k -e tls://127.0.0.1:1 --key a --key-file b', "cannot be used with option '--key-file"],
])('quorumlab %s is a usage error', async (line, message) => {
  const { code, stderr } = await runHere(withCommand(line.split(' ')));
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

test('the same value twice drops nothing, and is accepted', async () => {
  const to = CASES.find(({ path, flag }) => path[0] === 'recover' && flag === '--to');
  expect(await parse(to, ['a', 'a'])).toBe('a');
});

test('the desktop app rejects two data directories or engines', () => {
  expect(() => dataDirFlag(['--data-dir', 'a', '--data-dir=b'])).toThrow('"--data-dir a" and "--data-dir b"');
  expect(() => engineFlag(['--engine=etcd', '--engine', 'quorumlab'])).toThrow('cannot be used together');
});
