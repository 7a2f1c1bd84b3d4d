// Launches the desktop app without Playwright, which keeps every page visible and cannot act before the app is ready.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { resolveElectronRuntime } from '../electron-runtime.mjs';
import { inProject } from './paths.mjs';

const LEADER_LIMIT_MS = 60_000;

/** @typedef {Awaited<ReturnType<typeof launchPlainApp>>} PlainApp */

/**
 * @param {string} root a built checkout
 * @param {Record<string, string>} env
 * @param {{ args?: string[], before?: string }} [options] `before` is code that the main process runs before the app
 */
export async function launchPlainApp(root, env, { args = [], before = '' } = {}) {
  const runtime = await resolveElectronRuntime();
  const remote = inProject('scripts', 'lib', 'plain-app-remote.cjs');
  const child = spawn(runtime.executable, ['--no-sandbox', ...runtime.args, '-r', remote, root, ...args], {
    env: { ...process.env, QUORUMLAB_PORTS: 'any', ...env, QUORUMLAB_BEFORE_APP: before },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  let errors = '';
  child.stderr?.on('data', (chunk) => {
    errors += chunk;
  });
  const exited = once(child, 'exit').then(([code, signal]) => code ?? signal);

  /** Evaluates code in the main process, where `electron` and `window` are defined. Calls must not overlap. @param {string} code */
  async function inMain(code) {
    child.send(code);
    const gone = exited.then((end) => [{ error: `The app exited with ${end}.\n${errors}` }]);
    const [{ value, error }] = await Promise.race([once(child, 'message'), gone]);
    if (error !== undefined) throw new Error(error);
    return value;
  }

  /** @param {string} code */
  const inPage = (code) => inMain(`window?.webContents.executeJavaScript(${JSON.stringify(code)})`);

  return {
    child,
    exited,
    errors: () => errors,
    inMain,
    inPage,
    /** @returns {Promise<import('../../src/analysis/model/cluster-view.ts').ClusterView>} */
    view: () => inPage("quorumlab.call('cluster:view')"),
    /** @param {string} line */
    execute: (line) => inPage(`quorumlab.call('console:execute', ${JSON.stringify({ line })})`),
    async awaitLeader() {
      const deadline = Date.now() + LEADER_LIMIT_MS;
      while (!(await inPage("document.querySelector('[data-role=leader]') !== null"))) {
        if (Date.now() > deadline) throw new Error(`The window shows no leader.\n${errors}`);
        await sleep(100);
      }
    },
  };
}
