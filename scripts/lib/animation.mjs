// Records a page as an animated PNG file.
/// <reference lib="dom" />
import { animatedPng } from './animated-png.mjs';

/** @typedef {import('@playwright/test').Page} Page */

/** @typedef {{ png: Buffer, durationMs: number }} Shot */

/** Appends screenshots until `isDone` returns true. @param {Page} page @param {Shot[]} shots @param {number} frameMs @param {() => boolean} isDone */
export async function recordUntil(page, shots, frameMs, isDone) {
  while (!isDone()) {
    const startedAt = Date.now();
    const png = await page.screenshot();
    await page.waitForTimeout(Math.max(0, startedAt + frameMs - Date.now()));
    shots.push({ png, durationMs: Date.now() - startedAt });
  }
}

/** Stores each frame as its difference from the previous one. @param {Page} page @param {Shot[]} shots */
export async function encodeAnimation(page, shots) {
  await page.evaluate(() => Reflect.deleteProperty(globalThis, 'before'));
  /** @type {import('./animated-png.mjs').Frame[]} */
  const frames = [];
  for (const { png, durationMs } of shots) {
    const frame = await page.evaluate(changesIn, png.toString('base64'));
    const previous = frames.at(-1);
    if (frame !== null) frames.push({ ...frame, png: Buffer.from(frame.png, 'base64'), durationMs });
    else if (previous !== undefined) previous.durationMs += durationMs;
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
