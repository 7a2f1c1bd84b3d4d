// Generates docs/reference/cli.md from the command definitions, and fails if it is stale. `npm run docs:cli` updates it.
import { type Command, Help, type Option } from 'commander';
import { expect, test } from 'vitest';
import { createProgram } from '../../../src/cli/command-loaders.ts';
import { EXIT_CODES_HELP } from '../../../src/cli/common/exit-code.ts';

const HELP_COLUMNS = 100;
const program = await createProgram();

/** Groups of options that the page describes once, each with the command that supplies the descriptions. */
const SHARED_OPTIONS = [
  { name: 'Client', source: 'set', flags: ['endpoints', 'deadline', 'json', 'ca', 'cert', 'key'] },
  { name: 'Retry', source: 'set', flags: ['session', 'client', 'seq'] },
  { name: 'Read', source: 'get', flags: ['stale'] },
  { name: 'Engine', source: 'panel', flags: ['engine'] },
  { name: 'TLS', source: 'cluster', flags: ['tls-cert', 'tls-key', 'tls-ca', 'tls-client-auth'] },
];

/** Paragraphs of a command's help that summarize another page, by their first words. A link replaces them. */
const SUMMARIES: Record<string, { page: string; paragraphs: string[] }> = {
  lesson: { page: 'reference/lesson-format.md', paragraphs: ['A lesson is'] },
  'what-if': { page: 'guides/what-if.md', paragraphs: ['The search simulates'] },
  playground: { page: 'guides/playground.md', paragraphs: ['The page simulates'] },
  attach: { page: 'guides/attach.md', paragraphs: ['The panel opens'] },
  'recording check': { page: 'reference/recording-checks.md', paragraphs: ['A recording has', 'Rules'] },
  serve: { page: 'operations/deploying.md', paragraphs: ['Give every', 'Once the cluster', 'Listening on'] },
  member: { page: 'operations/membership.md', paragraphs: ['A learner receives'] },
  txn: { page: 'reference/json-protocol.md', paragraphs: ['The JSON form'] },
  'bulk-set': { page: 'reference/bulk-input.md', paragraphs: ['Input formats', 'A JSON object'] },
  session: { page: 'reference/json-protocol.md', paragraphs: ['A write with'] },
  recover: { page: 'operations/backup-and-recovery.md', paragraphs: ['The command reads'] },
  lab: { page: 'guides/lab.md', paragraphs: ['For the Raft labs', 'With --workload'] },
  check: { page: 'reference/history-format.md', paragraphs: ['A history has', 'The command also'] },
};

interface OptionGroup {
  name: string;
  options: Option[];
}

/** Returns the page: an index of the commands, followed by the help of each. */
function cliReference(): string {
  const commands = subcommandsOf(program);
  const groups = SHARED_OPTIONS.map(({ name, source, flags }) => ({
    name,
    options: commands
      .filter((command) => command.name() === source)
      .flatMap((command) => command.options.filter((option) => flags.includes(option.name()))),
  }));
  const index = [...new Set(commands.map((command) => command.helpGroup()))].map((group) => {
    const links = commands.filter((command) => command.helpGroup() === group).map(linkTo);
    return `| ${group.replace(/:$/, '')} | ${links.join(', ')} |`;
  });
  return `# Command line

<!-- Generated from the command definitions by "npm run docs:cli". Do not edit. -->

This page contains the help of every command, which \`-h\` and \`--help\` print. Where the help summarizes another page, a link replaces the summary. In a checkout, run the commands as \`npx quorumlab\`.

| Group | Commands |
|---|---|
${index.join('\n')}

\`quorumlab FILE\` opens a recording or runs a lesson. The options \`--endpoints\`, \`--deadline\`, \`--json\` and \`--stale\` can also precede the command, as in \`quorumlab -e 7001 get greeting\`. The exit codes under [quorumlab](#quorumlab) apply to every command that does not list its own.

## Shared options

${groups.map(groupSection).join('\n')}
${sectionsOf(program, groups).join('\n')}`;
}

function describeOption(option: Option): string {
  return `- \`${option.flags}\`: ${new Help().optionDescription(option)}`;
}

function groupSection({ name, options }: OptionGroup): string {
  return `### ${name} options\n\n${options.map(describeOption).join('\n')}\n`;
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

/** Returns the help without the shared options and the subcommands, which have sections of their own. */
function helpOf(command: Command, groups: OptionGroup[]): string {
  const shared = groups.flatMap(({ options }) => options.map(describeOption));
  const original = command.createHelp();
  command.configureHelp({
    ...command.configureHelp(),
    visibleCommands: () => [],
    visibleArguments: () =>
      original.visibleArguments(command).filter(({ description }) => description !== ''),
    visibleOptions: () =>
      original
        .visibleOptions(command)
        .filter((option) => option.name() !== 'help' && !shared.includes(describeOption(option))),
  });
  let help = '';
  command.configureOutput({
    writeOut: (text) => {
      help += text;
    },
    getOutHelpWidth: () => HELP_COLUMNS,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return (command.parent ? help.replace(`${EXIT_CODES_HELP}\n`, '') : help).trim();
}

/** Removes the paragraphs that begin with one of `starts`, and fails if one is no longer in the help. */
function withoutParagraphs(help: string, starts: string[]): string {
  for (const start of starts) expect(help).toContain(`\n\n${start}`);
  return help
    .split('\n\n')
    .filter((paragraph) => !starts.some((start) => paragraph.startsWith(start)))
    .join('\n\n');
}

function sectionsOf(command: Command, groups: OptionGroup[]): string[] {
  const path = pathOf(command);
  const subcommands = subcommandsOf(command);
  const own = command.createHelp().visibleOptions(command).map(describeOption);
  const taken = groups.filter(({ options }) =>
    options.every((option) => own.includes(describeOption(option))),
  );
  const links = taken.map(({ name }) => `[${name}](#${name.toLowerCase()}-options)`);
  const summary = SUMMARIES[path.slice(1).join(' ')];
  const notes = [
    links.length > 0 ? `Shared options: ${links.join(', ')}.\n\n` : '',
    summary ? `See [docs/${summary.page}](../${summary.page}).\n\n` : '',
  ];
  const help = withoutParagraphs(helpOf(command, taken), summary?.paragraphs ?? []);
  const heading = `${path.length > 2 ? '###' : '##'} ${path.join(' ')}`;
  return [
    `${heading}\n\n${notes.join('')}\`\`\`text\n${help}\n\`\`\`\n`,
    ...subcommands.flatMap((each) => sectionsOf(each, groups)),
  ];
}

test('the CLI reference is up to date (npm run docs:cli)', async () => {
  await expect(cliReference()).toMatchFileSnapshot('../../../docs/reference/cli.md');
});
