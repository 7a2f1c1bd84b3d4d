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
  lesson: { page: 'guides/lessons.md', paragraphs: ['A lesson is', 'With --link'] },
  'what-if': { page: 'guides/what-if.md', paragraphs: ['The search simulates'] },
  playground: { page: 'guides/playground.md', paragraphs: ['The page simulates'] },
  attach: { page: 'guides/attach.md', paragraphs: ['The panel opens'] },
  'recording check': { page: 'reference/recording-checks.md', paragraphs: ['A recording has', 'Rules'] },
  'recording html': { page: 'guides/recordings.md', paragraphs: ['The page contains'] },
  serve: { page: 'operations/deploying.md', paragraphs: ['Give every', 'Once the cluster', 'Listening on'] },
  member: { page: 'operations/membership.md', paragraphs: ['A learner receives', 'To add a node'] },
  scan: { page: 'reference/guarantees.md', paragraphs: ['Keys are read in pages'] },
  watch: { page: 'reference/guarantees.md', paragraphs: ['If its node fails'] },
  backup: { page: 'operations/backup-and-recovery.md', paragraphs: ['The backup contains'] },
  restore: {
    page: 'operations/backup-and-recovery.md',
    paragraphs: ['The file is validated', 'Keys are written'],
  },
  cas: { page: 'reference/console.md', paragraphs: [] },
  txn: { page: 'reference/console.md', paragraphs: ['The text form', 'The JSON form'] },
  'bulk-set': {
    page: 'reference/bulk-input.md',
    paragraphs: ['Input formats', 'A JSON object', 'Without arguments'],
  },
  'member add': { page: 'operations/membership.md', paragraphs: ['Start the node'] },
  'member update': { page: 'operations/membership.md', paragraphs: ["A node's --peers"] },
  'wal verify': { page: 'internals/storage-format.md', paragraphs: ['This command runs'] },
  'wal repair': { page: 'operations/backup-and-recovery.md', paragraphs: ['Most damage'] },
  session: { page: 'reference/json-protocol.md', paragraphs: ['A write with'] },
  recover: {
    page: 'operations/backup-and-recovery.md',
    paragraphs: ['The command reads', 'Use this command only'],
  },
  bench: { page: 'reference/benchmarks.md', paragraphs: ['Each store runs'] },
  lab: { page: 'guides/lab.md', paragraphs: ['For the Raft labs', 'With --workload'] },
  check: { page: 'reference/history-format.md', paragraphs: ['A history has', 'The command also'] },
};

/** The page keeps the examples of these commands, because they show a format. */
const KEPT_EXAMPLES = ['session', 'completion'];

/** No guide covers these commands, so the page describes their arguments and options. The others get a synopsis. */
const DESCRIBED_COMMANDS = ['set', 'scan', 'watch', 'panel'];

/** A synopsis is followed by the descriptions of these options, because no other page has them. */
const DESCRIBED_OPTIONS: Record<string, string[]> = { cluster: ['data-dir', 'recording'] };

/** These have only shared options, and the same help as in the console, so they share one table. */
const PLAIN_KEY_COMMANDS = 'get delete incr append getrange strlen expire ttl persist'.split(' ');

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

This page lists every command with its options and exit codes. \`-h\` and \`--help\` also print each option's description and default, and examples. In a checkout, run the commands as \`npx quorumlab\`.

| Group | Commands |
|---|---|
${index.join('\n')}

\`quorumlab FILE\` opens a recording or runs a lesson. The options \`--endpoints\`, \`--deadline\`, \`--json\` and \`--stale\` can also precede the command, as in \`quorumlab -e 7001 get greeting\`. Two different values for one option are an error, unless its help marks it as repeatable or it is \`--deadline\`, whose last value applies. \`--key-file\` is another name for the client option \`--key\`, and the only one in \`watch\`. The exit codes under [quorumlab](#quorumlab) apply to every command that does not list its own.

## Shared options

${groups.map(groupSection).join('\n')}
${sectionsOf(program, groups).join('\n')}
## Other key commands

These commands work [as in the console](console.md#keys), and have only shared options.

| Command | Options |
|---|---|
${commands.flatMap((command) => (PLAIN_KEY_COMMANDS.includes(command.name()) ? rowOf(command, groups) : [])).join('\n')}

## JSON results

With \`--json\`, a command on one key prints \`key\`, a \`receipt\`, the \`revision\` of a key that exists, and the fields below. With several keys, it prints \`results\`, one for each key.

| Command | Fields |
|---|---|
| \`get\`, \`getrange\`, \`incr\` | \`value\`. For a missing key, \`get\` prints null as the value and the revision. |
| \`set\`, \`cas\` | \`success\`, and \`value\` with \`--return-previous\` or after a failed comparison |
| \`delete\`, \`expire\`, \`persist\` | \`success\` |
| \`append\`, \`strlen\` | \`length\` |
| \`ttl\` | \`exists\`, \`ttlMs\`, \`expiresAt\`, \`time\` |

\`bulk-set\` prints \`count\` and \`expired\`, \`scan\` prints \`items\` and \`cursor\`, and \`txn\` prints \`succeeded\` and \`results\`.

\`cluster\` prints only this line, once a leader is elected. With \`--as sentinel\`, it also has the \`sentinel\` address.

\`\`\`json
{"nodes":[{"id":1,"pid":4711,"client":"127.0.0.1:9001","peer":"127.0.0.1:9101"},…],"leader":1}
\`\`\`
`;
}

function describeOption(option: Option): string {
  // In watch, --key has another meaning.
  return `- \`${option.flags.replace('--key-file', '--key')}\`: ${new Help().optionDescription(option)}`;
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
  const anchor = PLAIN_KEY_COMMANDS.includes(command.name())
    ? 'other-key-commands'
    : pathOf(command).join('-');
  return `[${command.name()}](#${anchor})`;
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

function withoutSections(help: string, titles: RegExp): string {
  return help
    .split('\n\n')
    .filter((paragraph) => !titles.test(paragraph))
    .join('\n\n');
}

/** Replaces the descriptions of the arguments and options with their names and choices. */
function withSynopsis(help: string, command: Command): string {
  const terms = command
    .createHelp()
    .visibleOptions(command)
    .map(({ flags, argChoices }) => {
      const names = flags.replace(', ', '|');
      return `[${argChoices ? names.replace(/(?<= [<[])\w+/, argChoices.join('|')) : names}]`;
    });
  const lines = terms.join('\0').match(new RegExp(`.{1,${HELP_COLUMNS - 4}}(\0|$)`, 'g')) ?? [];
  const options = lines.map((line) => `\n    ${line.replaceAll('\0', ' ').trim()}`).join('');
  const descriptions = command.options
    .filter((option) => DESCRIBED_OPTIONS[command.name()]?.includes(option.name()))
    .map((option) => `\n  ${option.long}: ${option.description}`)
    .join('');
  const synopsis = (usage: string) =>
    usage.replace(' [options]', '') + options + (descriptions && `\n${descriptions}`);
  return withoutSections(help, /^(Arguments|Options):/).replace(/^Usage: .*/, synopsis);
}

function groupsOf(command: Command, groups: OptionGroup[]): OptionGroup[] {
  const own = command.createHelp().visibleOptions(command).map(describeOption);
  return groups.filter(({ options }) => options.every((option) => own.includes(describeOption(option))));
}

function groupLinks(groups: OptionGroup[]): string {
  return groups.map(({ name }) => `[${name}](#${name.toLowerCase()}-options)`).join(', ');
}

function rowOf(command: Command, groups: OptionGroup[]): string {
  const taken = groupsOf(command, groups);
  expect(helpOf(command, taken), command.name()).not.toContain('Options:');
  return `| \`${command.name()} ${command.usage().replace('[options] ', '')}\` | ${groupLinks(taken)} |`;
}

function sectionsOf(command: Command, groups: OptionGroup[]): string[] {
  const path = pathOf(command);
  const subcommands = subcommandsOf(command).filter((each) => !PLAIN_KEY_COMMANDS.includes(each.name()));
  const taken = groupsOf(command, groups);
  const summary = SUMMARIES[path.slice(1).join(' ')];
  const notes = [
    taken.length > 0 ? `Shared options: ${groupLinks(taken)}.\n\n` : '',
    summary ? `See [docs/${summary.page}](../${summary.page}).\n\n` : '',
  ];
  const whole = withoutParagraphs(helpOf(command, taken), summary?.paragraphs ?? []);
  const text = KEPT_EXAMPLES.includes(command.name())
    ? whole
    : withoutSections(
        whole,
        /^(Examples?:|Getting started:|Then, in another terminal:|Run "quorumlab <command>)/,
      );
  const isDescribed = command.parent === null || DESCRIBED_COMMANDS.includes(command.name());
  const help = isDescribed ? text : withSynopsis(text, command);
  const heading = `${path.length > 2 ? '###' : '##'} ${path.join(' ')}`;
  // The usage and description of a group only list its subcommands.
  const isPlainGroup = subcommands.length > 0 && help.split('\n\n').length <= 2;
  const block = isPlainGroup ? '' : `\`\`\`text\n${help}\n\`\`\`\n`;
  return [
    `${`${heading}\n\n${notes.join('')}${block}`.trimEnd()}\n`,
    ...subcommands.flatMap((each) => sectionsOf(each, groups)),
  ];
}

test('the CLI reference is up to date (npm run docs:cli)', async () => {
  await expect(cliReference()).toMatchFileSnapshot('../../../docs/reference/cli.md');
});
