// Arranges the commands of the top-level help in groups.
import { type Command, Help } from 'commander';
import { COMMAND_GROUPS } from '../shared/subcommands.ts';

const OTHER = 'Other:';

/** Sets the heading and order of each command. Commands that are not in a group come last. */
export function groupCommands(program: Command): void {
  const order = Object.values(COMMAND_GROUPS).flat();
  const position = (command: Command) => {
    const index = order.indexOf(command.name());
    return index === -1 ? order.length : index;
  };
  const heading = (command: Command) =>
    Object.entries(COMMAND_GROUPS).find(([, names]) => names.includes(command.name()))?.[0] ?? OTHER;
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
