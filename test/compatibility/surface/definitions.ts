// Lists the CLI commands, Redis commands and configuration keys from their definitions in the source.
import type { Command } from 'commander';
import { z } from 'zod';
import { nodeConfigSchema } from '../../../engine/protocol/control/node-config.ts';
import { RESP_COMMANDS } from '../../../engine/protocol/redis/command-table.ts';
import { PANEL_COMMANDS } from '../../../src/cli/panel-commands.ts';
import { createProgram } from '../../../src/cli/program.ts';

/** Includes hidden commands and flags, which `--help` omits. */
export function cliEntries(): string[] {
  return commandEntries(createProgram(PANEL_COMMANDS), 'cli');
}

/** Lists the flags, arguments and subcommands under the command's name and under each alias. */
function commandEntries(command: Command, parent: string): string[] {
  return [command.name(), ...command.aliases()].flatMap((name) => entriesAt(`${parent} ${name}`, command));
}

function entriesAt(path: string, command: Command): string[] {
  const flags = command.options.flatMap(({ short, long, required, argChoices = [] }) => [
    ...[short, long].flatMap((flag) => (flag === undefined ? [] : [required ? `${flag} <value>` : flag])),
    ...argChoices.map((choice) => `${long} = ${choice}`),
  ]);
  const positionals = command.registeredArguments.flatMap(({ variadic, required, argChoices = [] }, at) => {
    const traits = [...(variadic ? ['repeats'] : []), ...(required ? [] : ['is optional'])];
    const name = `(argument ${at + 1})`;
    return [
      name,
      ...[...traits, ...argChoices.map((choice) => `= ${choice}`)].map((each) => `${name} ${each}`),
    ];
  });
  return [
    path,
    ...[...flags, ...positionals].map((entry) => `${path} ${entry}`),
    ...command.commands.flatMap((subcommand) => commandEntries(subcommand, path)),
  ];
}

export function redisCommandEntries(): string[] {
  return [...RESP_COMMANDS.values()]
    .flatMap((spec) => [spec, ...spec.subcommands])
    .map(({ name }) => `redis-command ${name.replace('|', ' ').toUpperCase()}`);
}

export function configEntries(): string[] {
  return schemaKeys(z.toJSONSchema(nodeConfigSchema, { io: 'input', unrepresentable: 'any' }), 'config ');
}

function schemaKeys(schema: unknown, path: string): string[] {
  const { properties = {}, items } = schema as { properties?: object; items?: object };
  if (items !== undefined) return schemaKeys(items, `${path}[]`);
  return Object.entries(properties).flatMap(([key, value]) => [
    `${path}.${key}`,
    ...schemaKeys(value, `${path}.${key}`),
  ]);
}
