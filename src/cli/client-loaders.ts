// Maps the commands that talk to a running cluster to their modules. They are also built as one bundle: see client-main.ts.
import type { Command } from 'commander';
import { OTHER_KEY_COMMANDS } from '../shared/subcommands.ts';

type AddCommands = (program: Command) => void;

/** The names and aliases of the commands that a function adds, and the import of that function. */
export type CommandLoader = readonly [names: readonly string[], load: () => Promise<AddCommands>];

const KEY_COMMANDS = ['get', 'set', 'put', 'delete', 'del', 'cas', ...OTHER_KEY_COMMANDS];

export const CLIENT_LOADERS: readonly CommandLoader[] = [
  [['status'], async () => (await import('./cluster/status-command.ts')).addStatus],
  [['member'], async () => (await import('./cluster/member-command.ts')).addMember],
  [KEY_COMMANDS, async () => (await import('./keys/key-commands.ts')).addKeyCommands],
  [['txn'], async () => (await import('./keys/txn-command.ts')).addTxn],
  [['session'], async () => (await import('./keys/session-command.ts')).addSession],
  [['bulk-set', 'bulk_set', 'mset'], async () => (await import('./keys/bulk-set-command.ts')).addBulkSet],
  [['scan'], async () => (await import('./keys/scan-command.ts')).addScan],
  [['backup'], async () => (await import('./keys/backup-command.ts')).addBackup],
  [['restore'], async () => (await import('./keys/backup-command.ts')).addRestore],
  [['watch'], async () => (await import('./keys/watch-command.ts')).addWatch],
];

/** Returns the loaders that a command line with this first argument needs, or null if it names none of their commands. */
export function selectLoaders(
  loaders: readonly CommandLoader[],
  firstArgument: string,
): CommandLoader[] | null {
  if (firstArgument === '-V' || firstArgument === '--version') return [];
  const needed = loaders.filter(([names]) => names.includes(firstArgument));
  return needed.length > 0 ? needed : null;
}
