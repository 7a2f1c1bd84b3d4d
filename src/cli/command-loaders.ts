// Maps the commands to their modules, so that a command loads only its own code.
import type { Command } from 'commander';
import { ADDON_LOADERS } from './addons.ts';
import { CLIENT_LOADERS, type CommandLoader, selectLoaders } from './client-loaders.ts';
import { assembleProgram } from './program.ts';

const LOADERS: readonly CommandLoader[] = [
  [['cluster'], async () => (await import('./cluster/cluster-command.ts')).addCluster],
  [['serve'], async () => (await import('./cluster/serve-command.ts')).addServe],
  ...CLIENT_LOADERS,
  [['recording', 'check'], async () => (await import('./recordings/tape-command.ts')).addTape],
  [['testbed'], async () => (await import('./cluster/testbed-command.ts')).addTestbed],
  [['recover'], async () => (await import('./cluster/recover-command.ts')).addRecover],
  [['wal'], async () => (await import('./storage/wal-command.ts')).addWal],
  [['snapshot'], async () => (await import('./storage/snapshot-command.ts')).addSnapshot],
  [['panel'], async () => (await import('./panel/panel-command.ts')).addPanel],
  [['attach'], async () => (await import('./panel/attach-command.ts')).addAttach],
  [['lesson'], async () => (await import('./panel/rehearse-command.ts')).addRehearse],
  [['what-if'], async () => (await import('./panel/what-if-command.ts')).addWhatIf],
  [['playground'], async () => (await import('./panel/playground-command.ts')).addPlayground],
  [['recording', 'check'], async () => (await import('./recordings/tape-page-command.ts')).addTapePages],
  ...ADDON_LOADERS,
  // The completion script describes all commands.
  [[], async () => (await import('./completion-command.ts')).addCompletion],
];

/**
 * Creates the program with the commands that a command line with this first argument needs. Any other argument gets all
 * commands, for the help and for suggestions.
 */
export function createProgram(firstArgument: string = 'help'): Promise<Command> {
  return assembleProgram(selectLoaders(LOADERS, firstArgument) ?? LOADERS);
}
