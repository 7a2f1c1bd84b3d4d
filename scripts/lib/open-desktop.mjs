// Runs the desktop app, and distinguishes a failure of Electron from every intended end.
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { unlink, writeFile } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { damageRemedy, electronEnvironment } from '../electron-runtime.mjs';
import { projectRoot } from './paths.mjs';
import { killGroup, runInForeground } from './processes.mjs';
import { dim, say } from './terminal.mjs';

const STOP_SIGNALS = /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT']);
const WINDOWS_CTRL_C_CODE = 0xc000013a;
const STOP_CODES = [WINDOWS_CTRL_C_CODE, ...STOP_SIGNALS.map((name) => 128 + constants.signals[name])];

/**
 * Returns the app's exit code, or the reason why Electron gave no window.
 * @param {import('../electron-runtime.mjs').ElectronRuntime} runtime
 * @param {string[]} args
 * @returns {Promise<{ code: number } | { reason: string }>}
 */
export async function openDesktop(runtime, args) {
  const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
  if (isRoot) say(dim('  running as root: the window starts without the Chromium sandbox'));
  // Chromium reads its own options only before the app's path.
  const all = [...(isRoot ? ['--no-sandbox'] : []), ...runtime.args, projectRoot, ...args];
  // The app removes this file (src/main/start-signal.ts). If it cannot be created, the app still starts.
  const pendingFile = join(tmpdir(), `quorumlab-start-${randomUUID()}`);
  await writeFile(pendingFile, '').catch(() => {});
  const env = { ...electronEnvironment(), QUORUMLAB_START_PENDING_FILE: pendingFile };
  let wasStopped = false;
  for (const signal of STOP_SIGNALS) process.once(signal, () => (wasStopped = true));
  /** @type {number | undefined} */
  let pid;
  const onSpawn = (/** @type {number | undefined} */ spawned) => (pid = spawned);
  try {
    const options = { cwd: projectRoot, env, ownSession: true, onSpawn };
    const code = await runInForeground(runtime.executable, all, options);
    if (!existsSync(pendingFile) || STOP_CODES.includes(code)) return { code };
    // The nodes start before the window, and lock their data directories.
    if (pid !== undefined) await killGroup(pid);
    if (wasStopped) return { code };
    return { reason: `Electron exited with code ${code} before its window loaded. ${damageRemedy(runtime)}` };
  } catch (error) {
    const cause = error instanceof Error ? error.message : String(error);
    return { reason: `Electron could not be started (${cause}). ${damageRemedy(runtime)}` };
  } finally {
    await unlink(pendingFile).catch(() => {});
  }
}
