// Describes how a command is written. The parser, completion, hints and `help` use these descriptions.

export interface ArgumentHelp {
  name: string;
  kind: 'text' | 'number' | 'node' | 'target' | 'targetOrAll' | 'nodeOrAll' | 'choice';
  /** The words of a `choice`, or the values of an option. */
  choices?: readonly string[];
  optional?: true;
  /** It may be given several times. Only for the last argument before the options. */
  repeated?: true;
  /** The text that help shows for an argument with a grammar of its own. */
  syntax?: string;
}

export interface CommandHelp {
  name: string;
  aliases: readonly string[];
  group: 'keys' | 'cluster' | 'nodes' | 'faults' | 'steps';
  arguments: readonly ArgumentHelp[];
  summary: string;
  examples: readonly string[];
}

export const TARGET: ArgumentHelp = { name: 'node', kind: 'target' };
export const TARGET_OR_ALL: ArgumentHelp = { name: 'node|all', kind: 'targetOrAll' };
export const ON_OR_OFF: ArgumentHelp = { name: 'on|off', kind: 'choice', choices: ['on', 'off'] };

export function optionalWord(name: string): ArgumentHelp {
  return { name, kind: 'choice', choices: [name], optional: true };
}

/** Finds a command by its name or an alias, in upper or lower case. */
export function findHelp(commands: readonly CommandHelp[], name: string): CommandHelp | null {
  const wanted = name.toLowerCase();
  return commands.find((help) => help.name === wanted || help.aliases.includes(wanted)) ?? null;
}

/** `set <key> <value>`, `scan [prefix] [--limit n]`, `delete <key> …` */
export function signatureOf(help: CommandHelp): string {
  return [help.name, ...help.arguments.map(argumentText)].join(' ');
}

export function argumentText(argument: ArgumentHelp): string {
  if (argument.syntax !== undefined) return argument.syntax;
  const text = argument.optional ? `[${argument.name}]` : `<${argument.name}>`;
  return argument.repeated ? `${text} …` : text;
}
