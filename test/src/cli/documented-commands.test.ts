// Every command that a document or a help text shows is one that the program takes.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { createProgram } from '../../../src/cli/command-loaders.ts';

function everyCommand(command: Command): Command[] {
  return [command, ...command.commands.flatMap(everyCommand)];
}

function helpOf(command: Command): string {
  let text = '';
  command.configureOutput({ writeOut: (part) => (text += part) }).outputHelp();
  return text;
}

const pages = readdirSync('docs', { recursive: true, encoding: 'utf8' }).map((name) => join('docs', name));
// The CLI reference repeats the help texts, which are read below.
const documents = ['README.md', 'CHANGELOG.md', ...pages].filter(
  (name) => name.endsWith('.md') && !name.endsWith('cli.md'),
);
const texts = [
  ...documents.map((name) => readFileSync(name, 'utf8')),
  ...everyCommand(await createProgram()).map(helpOf),
];

/** The value that the deployment page assigns to the shell variable PEERS. */
const peers = /^\s*PEERS=(\S+)$/m.exec(texts.join('\n'))?.[1] ?? '';

/** What a shell would hand over: `quorumlab` at the beginning of a line or behind a pipe, up to a remark or a pipe. */
function commandsIn(text: string): string[] {
  const plain = text
    .replaceAll(/\\\n */g, '')
    .replaceAll(/\$\([^)]*\)/g, 'printed')
    .replaceAll('$PEERS', peers);
  const lines = plain.matchAll(/(?:^\s*|\| )(?:npx )?quorumlab (?!<)([^\n`…]+)/gm);
  return Array.from(lines, ([, rest = '']) => rest.split(/ {3,}| +# | [|<>] | &&/)[0]?.trim() ?? '');
}

function words(command: string): string[] {
  return Array.from(command.matchAll(/(['"])(.*?)\1|\S+/g), ([word, , quoted]) => quoted ?? word);
}

test.each([...new Set(texts.flatMap(commandsIn))])('quorumlab %s', async (command) => {
  const program = await createProgram();
  for (const each of everyCommand(program)) {
    each.exitOverride().configureOutput({ writeOut: () => {}, writeErr: () => {} });
    if (each.commands.length === 0) each.action(() => {});
  }
  const parsed = program.parseAsync(words(command), { from: 'user' });
  await parsed.catch((error: Error) => expect(error.message).toBe('(outputHelp)'));
});
