// panel: the window and a cluster of its own, for a browser. The code for it is loaded only when the command is used.
import { type Command, Option } from 'commander';
import { programFiles } from '../../backend/program-files.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { directoryPath, integer } from '../common/client-options.ts';
import { engineOption } from '../common/engine-option.ts';
import type { PanelFlags } from './serve.ts';

// Found here and not in serve.ts, because the build puts files that are loaded later into another folder.
const files = programFiles(import.meta.dirname);

export function addPanel(program: Command): void {
  program
    .command('panel')
    .description('start a local cluster and open its UI, the panel, in a browser (default command)')
    .option(
      '--port <port>',
      'HTTP port of the panel; 0 selects a free port (default: 7080 if it is free)',
      integer(0, 65_535),
    )
    .option(
      '--data-dir <dir>',
      'data directory (default: QUORUMLAB_DATA_DIR, or a per-user directory)',
      directoryPath,
    )
    .option('--ephemeral', 'use a temporary data directory and delete it on exit')
    .addOption(engineOption())
    .addOption(
      new Option(
        '--autoplay [lessons...]',
        'play lessons (names or files) in a loop on temporary clusters (default: tour)',
      ).conflicts(['dataDir', 'engine']),
    )
    .option('--history <minutes>', 'retention period of the timeline', integer(1), 120)
    .option('--history-mib <n>', 'maximum disk space for the timeline, in MiB', integer(16), 256)
    .option('--no-open', 'print the URL without opening a browser')
    .option('--json', 'print one line of JSON: {"url", "pid", "dataDir"}')
    .addHelpText(
      'after',
      `
A new cluster has three nodes. The panel accepts connections only from this machine, at the URL that the command
prints. Press Ctrl-C to stop the nodes gracefully, and press it again to kill them.

Examples:
  quorumlab panel --ephemeral
  quorumlab panel --engine etcd                    run three etcd members in a separate data directory
  quorumlab panel --data-dir ./quorumlab-data      open the data of a stopped "quorumlab cluster"`,
    )
    .action(async (flags: PanelFlags) => {
      if (flags.ephemeral && flags.dataDir !== undefined) {
        throw new UsageError('--ephemeral and --data-dir cannot be used together. Remove one of them.');
      }
      const { servePanel } = await import('./serve.ts');
      await servePanel(flags, files);
    });
}
