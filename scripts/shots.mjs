// `npm run shots [-- FOLDER [NAME...]]`: records the manual's pictures, or only the named ones.
// Runs under a virtual display where there is none.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { _electron as electron } from '@playwright/test';
import { resolveElectronRuntime } from './electron-runtime.mjs';
import { inProject, projectRoot } from './lib/paths.mjs';
import { prepare } from './lib/prepare.mjs';
import { runInForeground } from './lib/processes.mjs';
import { SCENES, SIZE } from './lib/scenes.mjs';
import { runMain, step } from './lib/terminal.mjs';

const LIMIT_MS = 60_000;

/** @typedef {import('./lib/scenes.mjs').Scene} Scene */
/** @typedef {import('./lib/scenes.mjs').Save} Save */

/** @param {Scene} scene @param {string} dataDir @param {Save} save */
async function takeShots({ colorScheme, record }, dataDir, save) {
  const runtime = await resolveElectronRuntime();
  const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
  const inherited = /** @type {Record<string, string>} */ (process.env);
  const app = await electron.launch({
    executablePath: runtime.executable,
    args: [...(isRoot ? ['--no-sandbox'] : []), ...runtime.args, projectRoot],
    env: { ...inherited, QUORUMLAB_DATA_DIR: dataDir },
  });
  try {
    const window = await app.firstWindow();
    await app.evaluate(({ BrowserWindow }, { width, height }) => {
      BrowserWindow.getAllWindows()[0]?.setContentSize(width, height);
    }, SIZE);
    await window.emulateMedia({ colorScheme });
    await window.getByTestId('health').waitFor({ timeout: LIMIT_MS });
    // A clicked button passes the focus on, and its outline would distract.
    await window.addStyleTag({ content: '* { outline: none !important }' });
    await record(window, save);
  } finally {
    await app.close();
  }
}

runMain(async () => {
  const known = SCENES.flatMap(({ names }) => names);
  const wanted = process.argv.length > 3 ? process.argv.slice(3) : known;
  const unknown = wanted.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`Unknown picture "${unknown}". Use one of: ${known.join(', ')}.`);
  if (process.platform === 'linux' && !process.env.DISPLAY && !process.env.WAYLAND_DISPLAY) {
    const again = [process.execPath, ...process.argv.slice(1)];
    return await runInForeground('xvfb-run', ['-a', '-s', '-screen 0 1600x1000x24', ...again], {
      cwd: projectRoot,
    });
  }
  await prepare();
  const folder = resolve(process.argv[2] ?? inProject('docs', 'images'));
  const dataDir = await mkdtemp(join(tmpdir(), 'quorumlab-shots-'));
  await mkdir(folder, { recursive: true });
  /** @type {Save} */
  const save = async (name, png) => {
    if (wanted.includes(name)) await writeFile(join(folder, `${name}.png`), png);
  };
  try {
    for (const [position, scene] of SCENES.entries()) {
      const names = scene.names.filter((name) => wanted.includes(name));
      if (names.length === 0) continue;
      await step(`recording ${names.join(', ')}`, () =>
        takeShots(scene, join(dataDir, String(position)), save),
      );
    }
  } finally {
    await rm(dataDir, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
  }
  return 0;
});
