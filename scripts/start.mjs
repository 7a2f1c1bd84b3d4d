// `npm start`: from a bare checkout to the running panel. Opens the desktop app, or, where that cannot be, serves the
// same panel to a browser and says why. `--browser` asks for the browser; other arguments go to the app.
import { findMisspelling, splitBrowserArguments } from './lib/browser-arguments.mjs';
import { findDesktop } from './lib/find-desktop.mjs';
import { openDesktop } from './lib/open-desktop.mjs';
import { inProject, projectRoot } from './lib/paths.mjs';
import { prepare } from './lib/prepare.mjs';
import { runInForeground } from './lib/processes.mjs';
import { runMain, say, yellow } from './lib/terminal.mjs';

/** @param {string[]} args */
function serveToBrowser(args) {
  return runInForeground(process.execPath, [inProject('out', 'main', 'cli.js'), 'panel', ...args], {
    cwd: projectRoot,
  });
}

runMain(async () => {
  const args = process.argv.slice(2);
  const wantsBrowser = args.includes('--browser');
  const forwarded = args.filter((arg) => arg !== '--browser');
  await prepare();
  if (wantsBrowser) return await serveToBrowser(forwarded);
  const desktop = await findDesktop();
  const outcome = 'executable' in desktop ? await openDesktop(desktop, forwarded) : desktop;
  if ('code' in outcome) return outcome.code;
  say(yellow(`Cannot open the desktop app: ${outcome.reason}`));
  const { usable, ignored } = splitBrowserArguments(forwarded);
  const misspelling = ignored.length > 0 ? await findMisspelling(ignored) : null;
  if (misspelling !== null) {
    say(`Quorumlab cannot start: ${misspelling}`);
    return 2;
  }
  say('Serving the window to a browser on this machine instead.');
  if (ignored.length > 0) say(yellow(`Ignoring what only the desktop app can use: ${ignored.join(' ')}`));
  return await serveToBrowser(usable);
});
