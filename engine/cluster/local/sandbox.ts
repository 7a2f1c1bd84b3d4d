// Runs a local cluster as a sandbox. See docs/internals/sandbox.md.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { renameWithRetry } from '../../node/disk/retry-busy.ts';
import { SANDBOX_FILE } from '../../node/disk/sandbox-folder.ts';
import { DEFAULT_RULES, type SandboxRules } from '../../protocol/control/stepping.ts';
import { type ClusterFolder, openClusterFolder } from './cluster-folder.ts';
import type { NodeLauncher } from './node-launcher.ts';

const NODES_MIN = 3;
const NODES_MAX = 7;
/** Small segments make starts fast. Figure 2 has no snapshots. */
const SETTINGS = { logSegmentBytes: 256 * 1024, snapshotLogBytes: 0 };

/** Creates the temporary directory of a new sandbox with the default rules. */
export async function openSandboxFolder(nodes = NODES_MIN): Promise<ClusterFolder> {
  if (!Number.isInteger(nodes) || nodes < NODES_MIN || nodes > NODES_MAX)
    throw new Error(`A sandbox has ${NODES_MIN} to ${NODES_MAX} nodes.`);
  const folder = await openClusterFolder({ path: null, nodes, wayOut: 'TMPDIR=DIR' });
  try {
    writeSandboxRules(folder, DEFAULT_RULES);
  } catch (error) {
    await folder.close();
    throw error;
  }
  return folder;
}

/** Whether `openSandboxFolder` created the directory. A directory that the user has chosen is never a sandbox. */
export function isSandboxFolder(folder: ClusterFolder): boolean {
  return folder.ephemeral && existsSync(join(folder.path, SANDBOX_FILE));
}

/** Nodes read the file before each decision, so the rules apply at once to running, paused and future processes. */
export function writeSandboxRules(folder: ClusterFolder, rules: SandboxRules): void {
  const path = join(folder.path, SANDBOX_FILE);
  writeFileSync(`${path}.new`, JSON.stringify(rules), { mode: 0o600 });
  renameWithRetry(`${path}.new`, path);
}

/** Returns a launcher that starts sandbox nodes. */
export function sandboxLauncher(launcher: NodeLauncher): NodeLauncher {
  return {
    runTask: (args) => launcher.runTask(args),
    launch: (launch) =>
      launcher.launch({ ...launch, isSandbox: true, settings: { ...launch.settings, ...SETTINGS } }),
  };
}
