// Every command that a document or a help text shows is one that the program takes.
import { readdirSync, readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { addAttach } from '../../../src/cli/panel/attach-command.ts';
import { addPanel } from '../../../src/cli/panel/panel-command.ts';
import { addRehearse } from '../../../src/cli/panel/rehearse-command.ts';
import { createProgram } from '../../../src/cli/program.ts';
import { addTapePages } from '../../../src/cli/recordings/tape-page-command.ts';

/** In src/cli/main.ts too. */
const MORE = [addPanel, addAttach, addRehearse, addTapePages];

function everyCommand(command: Command): Command[] {
  return [command, ...command.commands.flatMap(everyCommand)];
}

function helpOf(command: Command): string {
  let text = '';
  command.configureOutput({ writeOut: (part) => (text += part) }).outputHelp();
  return text;
}

const documents = ['README.md', 'CHANGELOG.md', ...readdirSync('docs').map((name) => `docs/${name}`)].filter(
  (name) => name.endsWith('.md'),
);
const texts = [
  ...documents.map((name) => readFileSync(name, 'utf8')),
  ...everyCommand(createProgram(MORE)).map(helpOf),
];

/** What a shell would hand over: `quorumlab` at the beginning of a line or behind a pipe, up to a remark or a pipe. */
function commandsIn(text: string): string[] {
  const plain = text.replaceAll(/\$\([^)]*\)/g, 'printed');
  const lines = plain.matchAll(/(?:^\s*|\| )(?:npx )?quorumlab (?!<)([^\n`…]+)/gm);
  return Array.from(lines, ([, rest = '']) => rest.split(/ {3,}| +# | [|<>] /)[0]?.trim() ?? '');
}

function words(command: string): string[] {
  return Array.from(command.matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word);
}

test.each([...new Set(texts.flatMap(commandsIn))])('quorumlab %s', async (command) => {
  const program = createProgram(MORE);
  for (const each of everyCommand(program)) {
    each.exitOverride().configureOutput({ writeOut: () => {}, writeErr: () => {} });
    if (each.commands.length === 0) each.action(() => {});
  }
  const parsed = program.parseAsync(words(command), { from: 'user' });
  await parsed.catch((error: Error) => expect(error.message).toBe('(outputHelp)'));
});
