// Times the Keys tab of the desktop app: the list, a filter, Back up and Restore, each from the click to its result.
/// <reference lib="dom" />
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execute, view, withApp } from './desktop-cost.mjs';

const BATCH_KEYS = 1000;
const STEP_MS_MAX = 120_000;
/** @param {number} n */
const keyOf = (n) => `user:${(Math.imul(n, 2_654_435_761) >>> 0).toString(16)}:${n}`;
/** Runs in the page. Work in progress has a Stop button. @param {string} text */
const hasFinished = (text) =>
  document.body.textContent?.includes(text) &&
  !document.querySelector('.keys')?.textContent?.includes('Stop');

/** Returns the metrics by their labels. @param {string} root a built checkout @param {number} keys */
export async function measureKeys(root, keys) {
  const directory = await mkdtemp(join(tmpdir(), 'quorumlab-bench-'));
  const filePath = join(directory, 'backup.jsonl');
  return await withApp(root, { QUORUMLAB_DATA_DIR: join(directory, 'data') }, async ({ app, page }) => {
    await execute(page, 'load stop');
    const { createClient } = await import(pathToFileURL(join(root, 'out', 'main', 'client.js')).href);
    const client = createClient({ addresses: (await view(page)).nodes.map((n) => n.process.clientAddress) });
    for (let from = 0; from < keys; from += BATCH_KEYS) {
      const length = Math.min(BATCH_KEYS, keys - from);
      await client.bulkSet(Array.from({ length }, (_, n) => [keyOf(from + n), 'v'.repeat(100)]));
    }
    client.close();
    await app.evaluate(({ dialog }, path) => {
      dialog.showSaveDialog = async () => ({ canceled: false, filePath: path });
    }, filePath);
    /** @type {Map<string, number>} */
    const metrics = new Map();
    /** @param {string} name @param {() => Promise<void>} act @param {string} result the text that ends the step */
    const time = async (name, act, result) => {
      const startedAt = performance.now();
      await act();
      // A locator would poll at intervals of up to 500 ms.
      await page.waitForFunction(hasFinished, result, { timeout: STEP_MS_MAX });
      metrics.set(`${name}, ms`, performance.now() - startedAt);
    };
    /** @param {string} name */
    const choose = async (name) => {
      await page.getByRole('button', { name: 'Back up, restore or delete keys' }).click();
      await page.getByRole('menuitem', { name }).click();
    };
    await time('Open Keys', () => page.getByRole('tab', { name: 'Keys' }).click(), 'user:');
    const last = keyOf(keys - 1);
    await time('Filter by pattern', () => page.getByLabel('Filter keys').fill(`*:${keys - 1}`), last);
    await time('Back up', () => choose('Back up all keys'), 'was saved');
    page.once('filechooser', (chooser) => chooser.setFiles(filePath));
    await time('Restore: check', () => choose('Restore a backup'), 'The backup was taken');
    const confirm = page.getByRole('button', { name: 'Restore', exact: true });
    await time('Restore: write', () => confirm.click(), 'keys restored.');
    return metrics;
  }).finally(() => rm(directory, { recursive: true, force: true }));
}
