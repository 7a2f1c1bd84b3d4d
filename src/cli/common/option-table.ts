// Gives a command the options that the console has too.
import { type Command, InvalidArgumentError, Option } from 'commander';
import { flagOf, type OptionTable, type ValuesOf } from '../../shared/console/options.ts';

/** Their values have the names of the table. `short`: one letter for one of them. */
export function withOptions(
  command: Command,
  table: OptionTable,
  short: Record<string, string> = {},
): Command {
  for (const [name, { takes, choices, about, expects, read }] of Object.entries(table)) {
    const letter = short[name] === undefined ? '' : `-${short[name]}, `;
    const option = new Option(`${letter}${flagOf(name)}${takes === undefined ? '' : ` <${takes}>`}`, about);
    if (choices !== undefined) option.choices(choices);
    else if (takes !== undefined) {
      option.argParser((text) => {
        const value = read(text);
        if (value === null) throw new InvalidArgumentError(`Expected ${expects}.`);
        return value;
      });
    }
    command.addOption(option);
  }
  return command;
}

/** Those of the table among all flags of a command. */
export function optionsIn<Table extends OptionTable>(table: Table, flags: ValuesOf<Table>): ValuesOf<Table> {
  return Object.fromEntries(Object.entries(flags).filter(([name]) => name in table)) as ValuesOf<Table>;
}
