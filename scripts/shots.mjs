// `npm run shots [-- FOLDER [NAME]]`: records the README's images, `failover`, `disk` and `what-if`, in both themes.
// Runs under a virtual display where there is none.
/// <reference lib="dom" />
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { _electron as electron } from '@playwright/test';
import { resolveElectronRuntime } from './electron-runtime.mjs';
import { animatedPng } from './lib/animated-png.mjs';
import { inProject, projectRoot } from './lib/paths.mjs';
import { prepare } from './lib/prepare.mjs';
import { runInForeground } from './lib/processes.mjs';
import { runMain, step } from './lib/terminal.mjs';

const LIMIT_MS = 60_000;
const SIZE = { width: 1440, height: 900 };
const FRAME_MS = 200;
const MOTION_FRAME_MS = 80;
const READING_MS = 2000;
const EDITED_RULE = 'lastLogIndex >= myLastIndex';
const LAST_FRAME_MS = 2500;
/** The charts fill up before the recording starts. */
const WARM_UP_MS = 12_000;

/** @typedef {import('@playwright/test').Page} Page */

/** @typedef {{ png: Buffer, durationMs: number }} Shot */

/** Appends screenshots until `isDone` returns true. @param {Page} page @param {Shot[]} shots @param {number} frameMs @param {() => boolean} isDone */
async function recordUntil(page, shots, frameMs, isDone) {
  while (!isDone()) {
    const startedAt = Date.now();
    const png = await page.screenshot();
    await page.waitForTimeout(Math.max(0, startedAt + frameMs - Date.now()));
    shots.push({ png, durationMs: Date.now() - startedAt });
  }
}

/** Edits the election restriction, and records the search and its counterexample. @param {Page} page */
async function filmWhatIf(page) {
  /** @type {Shot[]} */
  const shots = [];
  const hold = async (/** @type {number} */ durationMs) =>
    shots.push({ png: await page.screenshot(), durationMs });
  await page.getByRole('button', { name: 'What if?' }).click();
  const editor = page.getByTestId('what-if').getByRole('textbox');
  await editor.click();
  await hold(READING_MS);
  await editor.selectText();
  await hold(READING_MS / 4);
  await editor.fill(EDITED_RULE);
  await hold(READING_MS);
  await page.getByRole('button', { name: 'Try to break it' }).click();
  await page.mouse.move(SIZE.width / 4, 2);
  let isOver = false;
  const over = page
    .getByText(/deleted its conflicting/)
    .first()
    .waitFor({ timeout: LIMIT_MS })
    .finally(() => {
      isOver = true;
    });
  await Promise.all([over, recordUntil(page, shots, MOTION_FRAME_MS, () => isOver)]);
  await page.waitForTimeout(READING_MS);
  await hold(READING_MS);
  await hold(LAST_FRAME_MS);
  return shots;
}

/** Kills the leader, waits while the election is drawn, and restarts the node. @param {Page} page */
async function filmFailover(page) {
  /** @type {Shot[]} */
  const shots = [];
  const record = (/** @type {number} */ durationMs) => {
    const end = Date.now() + durationMs;
    return recordUntil(page, shots, FRAME_MS, () => Date.now() >= end);
  };
  const click = async (/** @type {RegExp} */ name) => {
    await page.getByRole('button', { name }).first().click();
    await page.mouse.move(SIZE.width / 4, 2);
  };
  await page.getByTestId('health').and(page.locator('[data-level="good"]')).waitFor({ timeout: LIMIT_MS });
  await page.waitForTimeout(WARM_UP_MS);
  await record(600);
  await click(/^Kill leader/);
  await record(10_000);
  await click(/^Restart n/);
  await record(4500);
  return shots;
}

/** Corrupts a follower's record, and takes one picture of it in the Disk tab. @param {Page} page */
async function filmDisk(page) {
  const submit = async (/** @type {string} */ line) => {
    await page.getByTestId('console-input').fill(line);
    await page.keyboard.press('Enter');
  };
  await page.getByTestId('health').and(page.locator('[data-level="good"]')).waitFor({ timeout: LIMIT_MS });
  await page.waitForTimeout(WARM_UP_MS);
  await submit('corrupt follower');
  await page.getByTestId('flipped-bit').waitFor();
  await page.mouse.move(SIZE.width / 4, 2);
  await page.waitForTimeout(READING_MS);
  return [{ png: await page.screenshot(), durationMs: LAST_FRAME_MS }];
}

/** Stores each frame as its difference from the previous one. @param {Page} page @param {Shot[]} shots */
async function encode(page, shots) {
  await page.evaluate(() => Reflect.deleteProperty(globalThis, 'before'));
  /** @type {import('./lib/animated-png.mjs').Frame[]} */
  const frames = [];
  for (const [position, { png, durationMs }] of shots.entries()) {
    const frame = await page.evaluate(changesIn, png.toString('base64'));
    const previous = frames.at(-1);
    const shownMs = position === shots.length - 1 ? LAST_FRAME_MS : durationMs;
    if (frame !== null) frames.push({ ...frame, png: Buffer.from(frame.png, 'base64'), durationMs: shownMs });
    else if (previous !== undefined) previous.durationMs += shownMs;
  }
  return animatedPng(frames);
}

/** Runs in the page, which can read and write pictures: what is new since the picture before. @param {string} png */
async function changesIn(png) {
  const page = /** @type {{ before?: Uint32Array }} */ (/** @type {unknown} */ (globalThis));
  const bitmap = await createImageBitmap(new Blob([Uint8Array.from(atob(png), (c) => c.charCodeAt(0))]));
  const { width, height } = bitmap;
  const canvas = new OffscreenCanvas(width, height);
  const brush = canvas.getContext('2d', { willReadFrequently: true });
  if (brush === null) throw new Error('no canvas');
  brush.drawImage(bitmap, 0, 0);
  const image = brush.getImageData(0, 0, width, height);
  const pixels = new Uint32Array(image.data.buffer);
  const before = page.before ?? new Uint32Array(pixels.length);
  page.before = pixels.slice();
  let [left, top, right, bottom] = [width, height, 0, 0];
  for (let at = 0; at < pixels.length; at += 1) {
    if (pixels[at] === before[at]) {
      pixels[at] = 0;
      continue;
    }
    const [x, y] = [at % width, Math.floor(at / width)];
    [left, right] = [Math.min(left, x), Math.max(right, x + 1)];
    [top, bottom] = [Math.min(top, y), Math.max(bottom, y + 1)];
  }
  if (right === 0) return null;
  const part = new OffscreenCanvas(right - left, bottom - top);
  part.getContext('2d')?.putImageData(image, -left, -top);
  const bytes = new Uint8Array(await (await part.convertToBlob()).arrayBuffer());
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return { png: btoa(text), x: left, y: top };
}

const wanted = process.argv[3];
const films = Object.entries({ failover: filmFailover, disk: filmDisk, 'what-if': filmWhatIf }).filter(
  ([name]) => name === (wanted ?? name),
);

/** @param {string} file @param {(page: Page) => Promise<Shot[]>} film @param {string} dataDir @param {'dark' | 'light'} colorScheme */
async function takeShots(file, film, dataDir, colorScheme) {
  const runtime = await resolveElectronRuntime();
  const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
  const inherited = /** @type {Record<string, string>} */ (process.env);
  const app = await electron.launch({
    executablePath: runtime.executable,
    args: [...(isRoot ? ['--no-sandbox'] : []), projectRoot],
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
    await writeFile(file, await encode(window, await film(window)));
  } finally {
    await app.close();
  }
}

runMain(async () => {
  if (films.length === 0) throw new Error(`Unknown image "${wanted}". Use failover, disk or what-if.`);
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
  try {
    for (const theme of /** @type {const} */ (['dark', 'light'])) {
      for (const [name, film] of films) {
        const file = join(folder, `${name}-${theme}.png`);
        await step(`recording ${file}`, () =>
          takeShots(file, film, join(dataDir, `${name}-${theme}`), theme),
        );
      }
    }
  } finally {
    await rm(dataDir, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
  }
  return 0;
});
