// Starts the backend of a test cluster, and serves its window. It is the app's own backend, so it records the cluster.
import { createTlsDial } from '../../engine/client/tcp-dial.ts';
import { BROWSER_PROGRAM, createBrowserHost } from '../backend/browser-backend.ts';
import { createPanelHost, type PanelHost } from '../backend/local-backend.ts';
import type { LocalTlsSettings } from '../cluster/local/cluster-tls.ts';
import type { NodeLauncher } from '../cluster/local/node-launcher.ts';
import { builtFiles } from './built-files.ts';
import { clientTlsOf } from './running-tls.ts';

/** A test waits for these reports, so they are more frequent than the window needs. */
const STATUS_INTERVAL_MS = 20;
/** A node fills two segments with zeros at its first start, and reads them at each restart. */
const SEGMENT_BYTES = 256 * 1024;
const FOLLOW_MS_MAX = 60_000;

/** Resolves when all nodes are running and know the leader. */
export async function startBackend(
  nodes: number,
  tls: LocalTlsSettings | undefined,
  launcher: NodeLauncher,
): Promise<PanelHost> {
  const { lessonsDir } = builtFiles();
  const backend = await createPanelHost({
    ...BROWSER_PROGRAM,
    launcher,
    dataDir: null,
    nodes,
    ports: 'any',
    lessonsDir,
    startsIdle: true,
    startsEmpty: true,
    nodeSettings: { statusIntervalMs: STATUS_INTERVAL_MS, logSegmentBytes: SEGMENT_BYTES, ...tls },
    dial: tls && createTlsDial(clientTlsOf(tls)),
  });
  try {
    await backend.started;
    const { cluster } = backend.processes.supervisor;
    const failed = cluster.nodes.find(({ alive }) => !alive);
    if (failed) throw new Error(`${failed.name} exited during startup: ${failed.view.exit?.reason}.`);
    await cluster.untilLeader();
    // A node that has not heard from the leader would not notice its death.
    const isKnown = (): boolean =>
      cluster.nodes.every(({ alive, status }) => !alive || status?.raft.leaderId);
    await cluster.until('all nodes to know the leader', isKnown, FOLLOW_MS_MAX);
    return backend;
  } catch (error) {
    await stopBackend(backend);
    throw error;
  }
}

/** Kills the nodes and deletes their data. */
export async function stopBackend(backend: PanelHost): Promise<void> {
  backend.killNow();
  await backend.close();
}

export interface ServedWindow {
  url: string;
  /** Also closes the backend, and any cluster that the window has attached to. */
  close(): Promise<void>;
}

export async function serveWindow(backend: PanelHost): Promise<ServedWindow> {
  const files = builtFiles();
  const host = createBrowserHost(backend, files);
  // Most tests open no window, and do not need the WebSocket server.
  const { startPanelServer } = await import('../backend/web/panel-server.ts');
  const server = await startPanelServer({ host, rendererDir: files.rendererDir, port: 0 });
  return {
    url: server.url,
    close() {
      server.close();
      return host.close();
    },
  };
}
