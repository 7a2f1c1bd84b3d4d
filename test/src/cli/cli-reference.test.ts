// Generates docs/reference/cli.md from the command definitions, and fails if it is stale. `npm run docs:cli` updates it.
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { EXIT_CODES_HELP } from '../../../src/cli/common/exit-code.ts';
import { PANEL_COMMANDS } from '../../../src/cli/panel-commands.ts';
import { createProgram } from '../../../src/cli/program.ts';

const HELP_COLUMNS = 100;

/** Returns the page: an index of the commands, followed by the help of each. */
function cliReference(): string {
  const program = createProgram(PANEL_COMMANDS);
  const commands = subcommandsOf(program);
  const index = [...new Set(commands.map((command) => command.helpGroup()))].map((group) => {
    const links = commands.filter((command) => command.helpGroup() === group).map(linkTo);
    return `| ${group.replace(/:$/, '')} | ${links.join(', ')} |`;
  });
  return `# Command line

<!-- Generated from the command definitions by "npm run docs:cli". Do not edit. -->

This page contains the \`--help\` text of every command. In a checkout, run the commands as \`npx quorumlab\`.

| Group | Commands |
|---|---|
${index.join('\n')}

\`quorumlab FILE\` opens a recording or runs a lesson. The options \`--endpoints\`, \`--deadline\`, \`--json\` and \`--stale\` can also precede the command, as in \`quorumlab -e 7001 get greeting\`. The exit codes under [quorumlab](#quorumlab) apply to every command that does not list its own.

${sectionsOf(program).join('\n')}`;
}

function subcommandsOf(command: Command): Command[] {
  return command
    .createHelp()
    .visibleCommands(command)
    .filter((each) => each.name() !== 'help');
}

function pathOf(command: Command): string[] {
  return [...(command.parent ? pathOf(command.parent) : []), command.name()];
}

function linkTo(command: Command): string {
  return `[${command.name()}](#${pathOf(command).join('-')})`;
}

function sectionsOf(command: Command): string[] {
  const path = pathOf(command);
  let help = '';
  command.configureOutput({
    writeOut: (text) => {
      help += text;
    },
    getOutHelpWidth: () => HELP_COLUMNS,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  if (command.parent) help = help.replace(`${EXIT_CODES_HELP}\n`, '');
  const heading = `${path.length > 2 ? '###' : '##'} ${path.join(' ')}`;
  return [
    `${heading}\n\n\`\`\`text\n${help.trim()}\n\`\`\`\n`,
    ...subcommandsOf(command).flatMap(sectionsOf),
  ];
}

test('the CLI reference is up to date (npm run docs:cli)', async () => {
  await expect(cliReference()).toMatchFileSnapshot('../../../docs/reference/cli.md');
});
