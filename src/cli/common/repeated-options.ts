// Defines what a repeated option means. Commander alone would keep the last value and drop the others.
import { type Command, Option } from 'commander';

/** An option whose value is the list of all its occurrences, in order. */
export class ListOption<Item = string> extends Option {
  constructor(flags: string, description: string, parse?: (text: string) => Item) {
    super(flags, `${description}; repeatable`);
    this.argParser((text, earlier: readonly unknown[] = []) => [...earlier, parse ? parse(text) : text]);
  }
}

/** A limit whose last occurrence applies, so that a caller can override the value of an alias or a script. */
export class OverridableOption extends Option {}

/**
 * Makes `command` fail if two arguments set one option differently, as `--to a --to b` and `--header --no-header` do.
 * Variadic options and the two kinds above are exempt.
 */
export function rejectRepeatedOptions(command: Command): void {
  const given = new Map<string, string>();
  for (const option of command.options) {
    if (option.variadic || option instanceof ListOption || option instanceof OverridableOption) continue;
    command.on(`option:${option.name()}`, (value?: string | null) => {
      const written = typeof value === 'string' ? `${option.long} ${value}` : `${option.long}`;
      const earlier = given.get(option.attributeName()) ?? written;
      if (earlier !== written)
        command.error(`error: "${earlier}" and "${written}" cannot be used together. Remove one of them.`);
      given.set(option.attributeName(), written);
    });
  }
}
