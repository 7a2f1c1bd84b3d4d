// recover: creates a new one-node cluster from the data directories of the nodes that survived the loss of a majority.
import { type Command, Option } from 'commander';
import { integer } from '../common/client-options.ts';
import { parsePeers } from './peers-option.ts';
import type { RecoverFlags } from './recover-plan.ts';
import { REVISION_MAX } from './recover-revision.ts';

export function addRecover(program: Command): void {
  program
    .command('recover')
    .description('create a new cluster after the permanent loss of a majority')
    .argument(
      '<source...>',
      'data directories of stopped nodes, their parent, or the directory of "quorumlab cluster" or of the app',
    )
    .option('--to <dir>', 'data directory to create; required except with --dry-run')
    .option('--dry-run', 'show what would be kept and lost, and write nothing')
    .option('-y, --yes', 'do not ask for confirmation; required without a terminal')
    .option('--committed-only', 'discard the entries whose outcome is unknown instead of keeping them')
    .option('--id <n>', "ID of the new node (default: the survivor's ID)", integer(1, 65_535))
    .option(
      '--peers <list>',
      'addresses to use in the printed commands: id=host:peerPort/host:clientPort,…',
      parsePeers,
    )
    .option('--tls', 'include the TLS options in the printed commands (default off loopback)')
    .addOption(
      new Option('--allow-plaintext', 'print commands that use no TLS, also off loopback').conflicts('tls'),
    )
    .option(
      '--bump-revision <n>',
      'number of revisions to skip; must exceed the number of lost entries (default: derived from the clock)',
      integer(1, REVISION_MAX),
    )
    .option('--json', 'print the report as one line of JSON; requires --yes or --dry-run')
    .addHelpText(
      'after',
      `
Use this command only if a majority of the voters can never return with their data. Writes that reached no
survivor are lost. If the old majority does return, it continues as a separate cluster.

The command reads the source without changing it, shows what is kept and lost, and asks for confirmation. It then
writes a one-node cluster with a new cluster ID, and prints the commands that start it and add members. Keys, TTLs,
revisions and sessions are preserved. It merges the logs of several nodes, which must belong to one cluster. If their
histories conflict, a majority of the voters decides; without one, it prints the command for each choice. Given the
directory of "quorumlab cluster" or of the app, it writes a directory that they can open.
See docs/operations/backup-and-recovery.md for the procedure.

Examples:
  quorumlab recover n3 --dry-run
  quorumlab recover quorumlab-n2 quorumlab-n3 --to recovered
  quorumlab recover quorumlab-data --to recovered-data --yes --json

Exit codes:
  0  the new directory was written, or the dry run succeeded
  1  the confirmation was declined
  2  the source or the target is unusable, no history has a majority, or --yes is missing
  3  a disk read or write failed`,
    )
    .action(async (sources: string[], flags: RecoverFlags) => {
      // Imported only here, because it loads the state machine and other commands start faster without it.
      const { recover } = await import('./recover.ts');
      await recover(sources, flags);
    });
}
