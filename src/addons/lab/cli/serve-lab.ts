// Runs a user's Maelstrom programs with the window open on them.

import { VERSION } from '../../../../engine/protocol/control/version.ts';
import type { programFiles } from '../../../backend/program-files.ts';
import { type PanelServer, startPanelServer } from '../../../backend/web/panel-server.ts';
import { UnavailableError } from '../../../cli/common/exit-code.ts';
import { openBrowser } from '../../../cli/common/open-browser.ts';
import { whenAskedToStop, whenNpmEnds } from '../../../cli/common/stop-signals.ts';
import { printLine } from '../../../cli/common/terminal.ts';
import { createLabHost } from '../backend/lab-backend.ts';
import type { MaelstromCluster } from '../maelstrom/cluster.ts';

export interface ServeLabOptions {
  /** The command of the nodes, for display. */
  command: readonly string[];
  /** Operations per second; 0 starts without load. */
  rate: number;
  port?: number | undefined;
  open: boolean;
  files: ReturnType<typeof programFiles>;
}

/** The rate of the window's load switch if the command started without load. */
const FALLBACK_RATE = 10;

/** Starts the cluster. Resolves after a stop signal, when the cluster is closed. */
export async function serveLab(cluster: MaelstromCluster, options: ServeLabOptions): Promise<void> {
  const { command, rate, port = null, open, files } = options;
  const host = createLabHost(cluster, {
    program: {
      host: 'browser',
      version: VERSION,
      runtime: `Node.js ${process.versions.node}`,
    },
    lab: { command: command.join(' '), ratePerSecond: rate || FALLBACK_RATE },
  });
  process.on('exit', () => host.killNow());
  const stopped = new Promise<'stopped'>((resolve) => {
    whenAskedToStop(() => resolve('stopped'));
    whenNpmEnds(() => resolve('stopped'));
  });
  let server: PanelServer | null = null;
  try {
    server = await startPanelServer({ host, rendererDir: files.rendererDir, port }).catch((error: Error) => {
      throw new UnavailableError(error.message);
    });
    if ((await Promise.race([cluster.start(), stopped])) === 'stopped') return;
    if (rate > 0) await host.call('command', { command: { type: 'loadDemo' } });
    printLine(`Quorumlab panel: ${server.url}`);
    printLine('Press Ctrl-C to stop the nodes and see the verdict.');
    if (open) openBrowser(server.createLaunchUrl());
    await stopped;
  } finally {
    server?.close();
    await host.close();
  }
}
