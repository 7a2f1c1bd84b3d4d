// Defines a cluster command as one object: its schema, traits, help, parser and printer.

import type * as z from 'zod';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { checkCount, targetOf } from '../arguments.ts';
import { type CommandHelp, TARGET } from '../command-help.ts';
import type { Word } from '../line.ts';
import type { NodeTarget } from '../node-target.ts';
import type { FieldSchemas } from './field-schemas.ts';
import type { CommandTraits } from './traits.ts';

type NoFields = Record<never, never>;

/** The parsed command that a schema describes. */
type Parsed<Type extends string, Fields extends z.ZodRawShape> = { type: Type } & (keyof Fields extends never
  ? unknown
  : z.output<z.ZodObject<Fields>>);

/** The schema, traits and printer of one type of parsed command. */
interface Properties<Command, Fields = z.ZodRawShape> {
  /** Returns the schemas of the fields besides `type`, from which the command's TypeScript type is inferred. */
  schema?(schemas: FieldSchemas): Fields;
  /** Conditions on several fields, which the schema includes. */
  checks?: readonly { message: string; holds(command: Command): boolean }[];
  traits: CommandTraits;
  /** Returns the canonical line, for links and drafted lessons. `name` resolves a target, or writes null as `all`. */
  print?(command: Command, name: (target: NodeTarget | null) => string, nodeIds: readonly NodeId[]): string;
}

export interface Variant<Command, Fields = z.ZodRawShape> extends Properties<Command, Fields> {
  type: string;
}

/** How a command is typed in the console. */
interface Syntax<Command> extends Pick<CommandHelp, 'summary' | 'examples'> {
  /** The default is the type. */
  name?: string;
  aliases?: CommandHelp['aliases'];
  arguments?: CommandHelp['arguments'];
  /** A field that the option of the same name sets to true. `parse` does not receive that option. */
  flag?: string;
  /** Set if `parse` checks the number of words itself. Otherwise, `arguments` determines it. */
  isFreeForm?: true;
  parse(help: CommandHelp, words: readonly Word[]): Command;
}

export interface CommandDefinition<Command> {
  help: Omit<CommandHelp, 'group'>;
  variants: readonly Variant<Command>[];
  /** Throws a Refusal for wrong arguments. */
  parse?(help: CommandHelp, words: readonly Word[]): Command;
}

/** The parsed commands of a definition. */
export type CommandOf<Definition> = Definition extends CommandDefinition<infer Command> ? Command : never;

type VariantOf<Other> = Other extends Variant<infer Command> ? Command : never;

/** Defines a further type that a command's parser returns, or a type that several commands share. */
export function defineVariant<const Type extends string, Fields extends z.ZodRawShape = NoFields>(
  type: Type,
  properties: Properties<NoInfer<Parsed<Type, Fields>>, Fields>,
): Variant<Parsed<Type, Fields>, Fields> {
  return { ...properties, type };
}

/** `Result` is a parameter so that the literal types in the results of `parse` are kept. */
export function defineCommand<
  const Type extends string,
  const Result extends Parsed<Type, Fields> | VariantOf<Other>,
  Fields extends z.ZodRawShape = NoFields,
  Other extends Variant<unknown> = never,
>(
  type: Type,
  command: Properties<NoInfer<Parsed<Type, Fields>>, Fields> &
    Syntax<Result> & { variants?: readonly Other[] },
): CommandDefinition<Parsed<Type, Fields> | VariantOf<Other>> {
  const { name = type, aliases = [], arguments: all = [], summary, examples, flag } = command;
  const positional = all.filter((argument) => !argument.name.startsWith('--'));
  const required = positional.filter(({ optional }) => !optional);
  return {
    help: { name, aliases, arguments: all, summary, examples },
    variants: [defineVariant(type, command), ...(command.variants ?? [])],
    parse(help, words) {
      const plain = flag ? words.filter(({ text }) => text.toLowerCase() !== `--${flag}`) : words;
      if (!command.isFreeForm) checkCount(help, plain, required.length, positional.length);
      const parsed = command.parse(help, plain);
      return flag && plain.length < words.length ? Object.assign({}, parsed, { [flag]: true }) : parsed;
    },
  };
}

/** Defines a command whose only argument is a node. */
export function defineNodeCommand<const Type extends string>(
  type: Type,
  command: Pick<Properties<never>, 'traits'> & Omit<Syntax<never>, 'parse'>,
): CommandDefinition<{ type: Type; target: NodeTarget }> {
  return defineCommand(type, {
    arguments: [TARGET],
    ...command,
    schema: ({ target }) => ({ target }),
    parse: (help, [node]) => ({ type, target: targetOf(help, node?.text) }),
    print: ({ target }, name) => `${type} ${name(target)}`,
  });
}

/** Joins the words of a printed line, without the absent ones. */
export function lineOf(...parts: readonly (string | number | false | null | undefined)[]): string {
  return parts.filter((part) => part || part === 0).join(' ');
}
