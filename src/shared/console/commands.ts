// Lists all console commands, in the order of `help`.

import { type CommandHelp, findHelp } from './command-help.ts';
import { CLIENT_FAULT_COMMANDS } from './commands/client-faults.ts';
import { CLUSTER_COMMANDS } from './commands/cluster.ts';
import type { CommandDefinition, CommandOf, Variant } from './commands/definition.ts';
import { FAULT_COMMANDS } from './commands/faults.ts';
import { NODE_COMMANDS } from './commands/nodes.ts';
import { SANDBOX_COMMANDS } from './commands/sandbox.ts';
import { STEP_COMMANDS } from './commands/steps.ts';
import { KEY_COMMANDS } from './key-commands.ts';

const GROUPS = {
  cluster: CLUSTER_COMMANDS,
  nodes: NODE_COMMANDS,
  faults: [...FAULT_COMMANDS, ...CLIENT_FAULT_COMMANDS],
  steps: [...STEP_COMMANDS, ...SANDBOX_COMMANDS],
};

type Group = keyof typeof GROUPS;

/** The parsed commands of a group. By default, all that are not about keys. */
export type DefinedCommand<Name extends Group = Group> = CommandOf<(typeof GROUPS)[Name][number]>;

export const DEFINITIONS: readonly CommandDefinition<DefinedCommand>[] = Object.values(GROUPS).flat();

export const VARIANTS: ReadonlyMap<string, Variant<DefinedCommand>> = new Map(
  DEFINITIONS.flatMap(({ variants }) => variants.map((variant) => [variant.type, variant])),
);

export const COMMAND_HELP: readonly CommandHelp[] = [
  ...KEY_COMMANDS,
  ...(Object.keys(GROUPS) as Group[]).flatMap((group) =>
    GROUPS[group].map(({ help }) => ({ ...help, group })),
  ),
];

export function findCommand(name: string): CommandHelp | null {
  return findHelp(COMMAND_HELP, name);
}
