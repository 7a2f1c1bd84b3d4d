// Arranges the commands of the top-level help in groups.
import { type Command, Help } from 'commander';

/** The headings and their commands, in the order of the help. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Visualize and learn:': ['panel', 'lesson', 'what-if', 'playground', 'attach', 'recording'],
  'Run a cluster:': ['cluster', 'serve', 'status', 'member', 'bench'],
  'Read and write keys:': [
    'get',
    'set',
    'delete',
    'scan',
    'watch',
    'incr',
    'append',
    'getrange',
    'strlen',
    'expire',
    'ttl',
    'persist',
  ],
  'Transactions and retries:': ['cas', 'txn', 'bulk-set', 'session'],
  'Back up and repair:': ['backup', 'restore', 'recover', 'wal', 'snapshot'],
  'Test your software:': ['lab', 'testbed', 'check'],
};
const OTHER = 'Other:';

/** Sets the heading and order of each command. Commands that are not in a group come last. */
export function groupCommands(program: Command): void {
  const order = Object.values(GROUPS).flat();
  const position = (command: Command) => {
    const index = order.indexOf(command.name());
    return index === -1 ? order.length : index;
  };
  const heading = (command: Command) =>
    Object.entries(GROUPS).find(([, names]) => names.includes(command.name()))?.[0] ?? OTHER;
  for (const command of program.commands) command.helpGroup(heading(command));
  program.commandsGroup(OTHER).helpCommand('help [command]', 'show help for a command');
  program.configureHelp({
    visibleCommands: (command) =>
      new Help().visibleCommands(command).sort((a, b) => position(a) - position(b)),
    // Commander would order the groups by when their first command was added.
    groupItems: (_all, visible, groupOf) => new Help().groupItems(visible, visible, groupOf),
    // Without arguments and options, the descriptions fit in 80 columns.
    subcommandTerm: (command) => [command.name(), ...command.aliases()].join(', '),
  });
}
