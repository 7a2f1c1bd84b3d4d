// `npm start`: from a bare checkout to the running panel. Opens the desktop app, or, where that cannot be, serves the
// same panel to a browser and says why. `--browser` asks for the browser; other arguments go to the app.
import { findDesktop } from './lib/find-desktop.mjs';
import { inProject, projectRoot } from './lib/paths.mjs';
import { prepare } from './lib/prepare.mjs';
import { runInForeground } from './lib/processes.mjs';
import { dim, runMain, say, yellow } from './lib/terminal.mjs';

/** @param {string[]} args */
function serveToBrowser(args) {
  return runInForeground(process.execPath, [inProject('out', 'main', 'cli.js'), 'panel', ...args], {
    cwd: projectRoot,
  });
}

/** @param {import('./electron-runtime.mjs').ElectronRuntime} runtime @param {string[]} args */
function openDesktop(runtime, args) {
  const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
  if (isRoot) say(dim('  running as root: the window starts without the Chromium sandbox'));
  const env = { ...process.env };
  delete env.ELECTRON_RUN_AS_NODE;
  // Chromium reads its own options only before the app's path.
  const all = [...(isRoot ? ['--no-sandbox'] : []), ...runtime.args, projectRoot, ...args];
  return runInForeground(runtime.executable, all, { cwd: projectRoot, env, ownSession: true });
}

runMain(async () => {
  const args = process.argv.slice(2);
  const wantsBrowser = args.includes('--browser');
  const forwarded = args.filter((arg) => arg !== '--browser');
  await prepare();
  if (wantsBrowser) return await serveToBrowser(forwarded);
  const desktop = await findDesktop();
  if ('executable' in desktop) return await openDesktop(desktop, forwarded);
  say(yellow(`Cannot open the desktop app: ${desktop.reason}`));
  say('Serving the window to a browser on this machine instead.');
  return await serveToBrowser(forwarded);
});
