// Maps the commands to their modules, so that a command loads only its own code.
import type { Command } from 'commander';

type AddCommands = (program: Command) => void;

/** The names and aliases of the commands that each function adds. */
const LOADERS: readonly (readonly [names: readonly string[], load: () => Promise<AddCommands>])[] = [
  [['cluster'], async () => (await import('./cluster/cluster-command.ts')).addCluster],
  [['serve'], async () => (await import('./cluster/serve-command.ts')).addServe],
  [['status'], async () => (await import('./cluster/status-command.ts')).addStatus],
  [['member'], async () => (await import('./cluster/member-command.ts')).addMember],
  [
    [
      'get',
      'set',
      'put',
      'delete',
      'del',
      'cas',
      'incr',
      'append',
      'getrange',
      'strlen',
      'expire',
      'ttl',
      'persist',
    ],
    async () => (await import('./keys/key-commands.ts')).addKeyCommands,
  ],
  [['txn'], async () => (await import('./keys/txn-command.ts')).addTxn],
  [['session'], async () => (await import('./keys/session-command.ts')).addSession],
  [['bulk-set', 'bulk_set', 'mset'], async () => (await import('./keys/bulk-set-command.ts')).addBulkSet],
  [['scan'], async () => (await import('./keys/scan-command.ts')).addScan],
  [['backup'], async () => (await import('./keys/backup-command.ts')).addBackup],
  [['restore'], async () => (await import('./keys/backup-command.ts')).addRestore],
  [['watch'], async () => (await import('./keys/watch-command.ts')).addWatch],
  [['recording', 'check'], async () => (await import('./recordings/tape-command.ts')).addTape],
  [['testbed'], async () => (await import('./cluster/testbed-command.ts')).addTestbed],
  [['bench'], async () => (await import('./cluster/bench-command.ts')).addBench],
  [['recover'], async () => (await import('./cluster/recover-command.ts')).addRecover],
  [['wal'], async () => (await import('./storage/wal-command.ts')).addWal],
  [['snapshot'], async () => (await import('./storage/snapshot-command.ts')).addSnapshot],
  [['panel'], async () => (await import('./panel/panel-command.ts')).addPanel],
  [['attach'], async () => (await import('./panel/attach-command.ts')).addAttach],
  [['lesson'], async () => (await import('./panel/rehearse-command.ts')).addRehearse],
  [['what-if'], async () => (await import('./panel/what-if-command.ts')).addWhatIf],
  [['playground'], async () => (await import('./panel/playground-command.ts')).addPlayground],
  [['recording', 'check'], async () => (await import('./recordings/tape-page-command.ts')).addTapePages],
  [['lab'], async () => (await import('./lab/lab-command.ts')).addLab],
  // The completion script describes all commands.
  [[], async () => (await import('./completion-command.ts')).addCompletion],
];

/**
 * Loads the commands that a command line with this first argument needs. Any other argument gets all commands, for the
 * help and for suggestions.
 */
export function loadCommands(firstArgument: string): Promise<AddCommands[]> {
  if (firstArgument === '-V' || firstArgument === '--version') return Promise.resolve([]);
  const needed = LOADERS.filter(([names]) => names.includes(firstArgument));
  return Promise.all((needed.length > 0 ? needed : LOADERS).map(([, load]) => load()));
}
