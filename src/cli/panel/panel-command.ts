// panel: the window and a cluster of its own, for a browser. The code for it is loaded only when the command is used.
import type { Command } from 'commander';
import { programFiles } from '../../backend/app-paths.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { integer } from '../common/client-options.ts';
import { engineOption } from '../common/engine-option.ts';
import type { PanelFlags } from './serve.ts';

// Found here and not in serve.ts, because the build puts files that are loaded later into another folder.
const files = programFiles(import.meta.dirname);

export function addPanel(program: Command): void {
  program
    .command('panel')
    .description('open the panel with a cluster of its own; so does quorumlab alone')
    .option('--port <port>', 'where the panel is; 0: anywhere (default: 7080, or free)', integer(0, 65_535))
    .option('--data-dir <dir>', "where the data lives (default: QUORUMLAB_DATA_DIR, or the user's own)")
    .option('--ephemeral', 'keep the data in a temporary folder, removed at the end')
    .addOption(engineOption())
    .option('--history <minutes>', 'how far the timeline reaches back', integer(1), 120)
    .option('--history-mib <n>', 'what that takes of the disk at most', integer(16), 256)
    .option('--no-open', 'print the address, and open no browser')
    .option('--json', 'print one line of JSON: {"url", "pid", "dataDir"}')
    .addHelpText(
      'after',
      `
Three nodes start on this machine, and the panel in the browser. It answers to this machine only, and only to the
address that it prints. Ctrl-C stops the nodes; a second Ctrl-C kills them.

Examples:
  quorumlab panel --ephemeral
  quorumlab panel --engine etcd                    three members of etcd, in a folder of their own
  quorumlab panel --data-dir ./quorumlab-data      a cluster of \`quorumlab cluster\`, once that has ended`,
    )
    .action(async (flags: PanelFlags) => {
      if (flags.ephemeral && flags.dataDir !== undefined) {
        throw new UsageError('--ephemeral and --data-dir exclude each other');
      }
      const { servePanel } = await import('./serve.ts');
      await servePanel(flags, files);
    });
}
