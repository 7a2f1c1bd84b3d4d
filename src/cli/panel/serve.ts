// The browser host: serves the panel to a browser on this machine, over a cluster of its own or one that somebody else has
// started. For machines without a display or without Electron.

import { resolve } from 'node:path';
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import { secretsOf } from '../../../engine/protocol/control/secrets.ts';
import { clusterDirIn, defaultDataDir, wantedPorts } from '../../backend/app-paths.ts';
import { createAttachedHost } from '../../backend/attached-backend.ts';
import { createLocalAutoplay } from '../../backend/autoplay/local-autoplay.ts';
import type { WindowHost } from '../../backend/backend.ts';
import { BROWSER_PROGRAM, createBrowserHost } from '../../backend/browser-backend.ts';
import { createPanelHost } from '../../backend/local-backend.ts';
import type { programFiles } from '../../backend/program-files.ts';
import { type PanelServer, startPanelServer } from '../../backend/web/panel-server.ts';
import { createChildProcessLauncher } from '../../cluster/local/child-process-launcher.ts';
import type { AttachRequest } from '../../shared/contract.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { UnavailableError } from '../common/exit-code.ts';
import { openBrowser } from '../common/open-browser.ts';
import { whenAskedToStop, whenNpmEnds } from '../common/stop-signals.ts';
import { printJson, printLine, remark } from '../common/terminal.ts';

const EXIT_FAILED = 1;

export interface PageFlags {
  port?: number;
  open: boolean;
  json?: true;
}

export interface PanelFlags extends PageFlags {
  dataDir?: string;
  ephemeral?: true;
  engine?: ClusterEngine;
  /** True if the flag names no lesson. */
  autoplay?: string[] | true;
  /** Minutes. */
  history: number;
  historyMib: number;
}

type ProgramFiles = ReturnType<typeof programFiles>;

/** Called before the start has finished, so that Ctrl-C during the start also stops the nodes and deletes temporary data. */
function stopOnSignals(starting: Promise<WindowHost>, serving: { server: PanelServer | null }): void {
  let isAsked = false;
  let host: WindowHost | null = null;
  starting.then(
    (started) => {
      host = started;
    },
    () => {},
  );
  const stop = async (signal: string) => {
    if (isAsked) return;
    isAsked = true;
    if (signal === 'SIGINT' && host?.info.attached == null) process.stderr.write('\nStopping the nodes …\n');
    serving.server?.close();
    // If the host could not start, `main` reports that.
    await starting.then((started) => started.close()).catch(() => {});
    process.exit(0);
  };
  whenAskedToStop(
    (signal) => void stop(signal),
    () => process.exit(EXIT_FAILED),
  );
  whenNpmEnds(() => void stop('SIGTERM'));
  // The nodes must end with this process. They also watch for its end themselves.
  process.on('exit', () => host?.killNow());
}

/** Resolves when the panel can be opened. Signals end the process, and its nodes with it. */
export async function servePanel(flags: PanelFlags, files: ProgramFiles): Promise<void> {
  const options = {
    launcher: createChildProcessLauncher({ entryPath: files.nodeEntry }),
    secrets: secretsOf(process.env),
    ...BROWSER_PROGRAM,
    engine: flags.engine,
    ports: wantedPorts(),
    printNote: remark,
    lessonsDir: files.lessonsDir,
    history: { durationMs: flags.history * 60_000, bytes: flags.historyMib * 1024 * 1024 },
  };
  if (flags.autoplay !== undefined) {
    const lessons = flags.autoplay === true ? [] : flags.autoplay;
    // The exit key stops the nodes in the same way as a signal.
    const exit = (): void => void process.emit('SIGTERM', 'SIGTERM');
    return serveHost(createLocalAutoplay(options, lessons, exit), flags, files);
  }
  const dataDir = flags.ephemeral
    ? null
    : clusterDirIn(resolve(flags.dataDir ?? defaultDataDir()), flags.engine);
  const starting = createPanelHost({ ...options, dataDir });
  await serveHost(
    starting.then((own) => createBrowserHost(own, files)),
    flags,
    files,
  );
}

/** The same over a cluster that somebody else has started. */
export async function serveAttached(
  flags: PageFlags,
  request: AttachRequest,
  files: ProgramFiles,
): Promise<void> {
  const starting = createAttachedHost({ request, program: BROWSER_PROGRAM, canDetach: false });
  await serveHost(
    starting.then((own) => createBrowserHost(own, files)),
    flags,
    files,
  );
}

async function serveHost(
  starting: Promise<WindowHost>,
  flags: PageFlags,
  files: ProgramFiles,
): Promise<void> {
  const serving: { server: PanelServer | null } = { server: null };
  stopOnSignals(starting, serving);
  const host = await starting.catch(cannotServe);
  try {
    const server = await startPanelServer({
      ...{ host, rendererDir: files.rendererDir, port: flags.port ?? null },
    });
    serving.server = server;
    const { dataDir, ephemeral, attached } = host.info;
    if (flags.json) {
      printJson({ url: server.url, pid: process.pid, ...(attached === null ? { dataDir } : { attached }) });
      return;
    }
    printLine(`Quorumlab panel: ${server.url}`);
    const what =
      attached === null
        ? `Data: ${dataDir}${ephemeral ? ' (deleted on exit)' : ''} · Press Ctrl-C to stop`
        : `Attached to ${attached.target} (read-only) · Press Ctrl-C to exit`;
    printLine(what);
    if (flags.open) openBrowser(server.createLaunchUrl());
  } catch (error) {
    await host.close();
    cannotServe(error);
  }
}

function cannotServe(error: unknown): never {
  if (error instanceof UsageError) throw error;
  throw new UnavailableError(error instanceof Error ? error.message : String(error), { cause: error });
}
