// The names in documented-names.txt still exist. The list is fixed, because the generated references follow the code.
import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { z } from 'zod';
import * as client from '../../engine/client/public.ts';
import { nodeConfigSchema } from '../../engine/protocol/control/node-config.ts';
import { RESP_COMMANDS } from '../../engine/protocol/redis/command-table.ts';
import { createProgram } from '../../src/cli/command-loaders.ts';
import * as playwright from '../../src/testing/playwright/playwright.ts';
import * as testing from '../../src/testing/testing.ts';

const CONNECTION = '--ca --cert --deadline --endpoints --json --key --key-file -d -e';

/** Returns the flags of the command and of its subcommands, under each name and alias. */
function flagsOf(command: Command, parents: string[] = []): [string, string[]][] {
  const flags = command.options.flatMap(({ short, long }) => [short ?? [], long ?? []].flat());
  return [command.name(), ...command.aliases()].flatMap((name) => [
    [[...parents, name].join(' '), flags],
    ...command.commands.flatMap((subcommand) => flagsOf(subcommand, [...parents, name])),
  ]);
}

function keysOf({ properties = {}, items }: { properties?: object; items?: object }, path = ''): string[] {
  if (items !== undefined) return keysOf(items, `${path}[]`);
  return Object.entries(properties).flatMap(([key, value]) => {
    const name = path === '' ? key : `${path}.${key}`;
    return [name, ...keysOf(value, name)];
  });
}

const current = new Map([
  ...flagsOf(await createProgram()),
  ['settings', keysOf(z.toJSONSchema(nodeConfigSchema, { io: 'input', unrepresentable: 'any' }))],
  ['exports of quorumlab', Object.keys(client)],
  ['exports of quorumlab/testing', Object.keys(testing)],
  ['exports of quorumlab/playwright', Object.keys(playwright)],
  ['Redis commands', [...RESP_COMMANDS.values()].map(({ name }) => name.toUpperCase())],
]);

const documented = readFileSync(new URL('documented-names.txt', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'))
  .map((line) => line.replace('CONNECTION', CONNECTION).split(':'));

test.each(documented)('%s keeps its documented names', (subject, names) => {
  expect(current.get(subject)).toEqual(expect.arrayContaining(names.match(/\S+/g) ?? []));
});
