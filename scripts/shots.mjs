// `npm run shots [-- FOLDER [NAME...]]`: records the manual's pictures, or only the named ones.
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
import { START_STEPS } from './lib/start-steps.mjs';
import { runMain, step } from './lib/terminal.mjs';

const LIMIT_MS = 60_000;
const SIZE = { width: 1440, height: 900 };
const MOTION_FRAME_MS = 80;
const READING_MS = 2000;
const EDITED_RULE = 'lastLogIndex >= myLastIndex';
const LAST_FRAME_MS = 2500;
/** The charts fill up before the recording starts. */
const WARM_UP_MS = 12_000;
/** The regions that docs/guides/window.md names, with the position of each label as a fraction of its region. */
const REGIONS = [
  { label: 'Top bar', selector: 'role=banner', x: 0.27, y: 0.5 },
  { label: 'Result', selector: '.topology-head', x: 0.75, y: 0.5 },
  { label: 'Stage', selector: '[aria-label="Topology"]', x: 0.1, y: 0.3 },
  { label: 'Panel', selector: '#tabs-panel', x: 0.5, y: 0.055 },
  { label: 'Chart', selector: 'data-testid=chart-throughput', x: 0.65, y: 0.25 },
  { label: 'Chart', selector: 'data-testid=chart-lag', x: 0.65, y: 0.25 },
  { label: 'Events or detail', selector: 'data-testid=events', x: 0.5, y: 0.85 },
  { label: 'Timeline', selector: 'section.timeline', x: 0.17, y: 0.5 },
];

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

/** Takes a screenshot with a label on each region. @param {Page} page */
async function labelledScreenshot(page) {
  for (const region of REGIONS) {
    await page
      .locator(region.selector)
      .first()
      .evaluate((element, { label, x, y }) => {
        const { left, top, width, height } = element.getBoundingClientRect();
        const tag = document.body.appendChild(document.createElement('div'));
        tag.className = 'region-label';
        tag.textContent = label;
        tag.style.cssText = `position: fixed; z-index: 999; left: ${left + x * width}px; top: ${top + y * height}px;
        translate: -50% -50%; padding: 6px 14px; border-radius: 6px; white-space: nowrap;
        font-size: 22px; font-weight: 600; line-height: 1; color: white; background: black`;
      }, region);
  }
  const png = await page.screenshot();
  await page.locator('.region-label').evaluateAll((tags) => {
    for (const tag of tags) tag.remove();
  });
  return png;
}

/** @typedef {(name: string, png: Buffer) => Promise<void>} Save */

/** Follows the start page and takes its pictures. @param {Page} page @param {Save} save */
async function recordStart(page, save) {
  const takePicture = async (/** @type {string} */ name) => {
    await page.mouse.move(SIZE.width / 4, 2);
    if (name === 'replay')
      await page.waitForFunction(() => document.querySelector('[data-role="candidate"]'), null, {
        timeout: LIMIT_MS,
      });
    else await page.waitForTimeout(name === 'window' ? WARM_UP_MS : 2 * READING_MS);
    const area = name === 'write' ? page.getByTestId('overview') : page;
    await save(name, await (name === 'window' ? labelledScreenshot(page) : area.screenshot()));
  };
  for (const follow of Object.values(START_STEPS)) await follow(page, takePicture);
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

/**
 * One launch of the app, and the pictures that it records.
 * @typedef {{ names: string[], colorScheme: 'dark' | 'light', record: (page: Page, save: Save) => Promise<void> }} Scene
 */

/** @param {Scene['colorScheme']} colorScheme @returns {Scene} */
function whatIfScene(colorScheme) {
  const name = `what-if-${colorScheme}`;
  return {
    names: [name],
    colorScheme,
    record: async (page, save) => save(name, await encode(page, await filmWhatIf(page))),
  };
}

/** @type {Scene[]} */
const SCENES = [
  {
    names: ['window', 'write', 'failover', 'replay', 'logs', 'disk', 'quorum'],
    colorScheme: 'light',
    record: recordStart,
  },
  whatIfScene('dark'),
  whatIfScene('light'),
];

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
