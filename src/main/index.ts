// The program out/main/index.js. It runs the bundle of app.ts with V8's code cache.
import { join } from 'node:path';
import { loadBundle } from '../../engine/node/disk/code-cache.ts';
import { printableLines } from '../../engine/protocol/bytes/printable.ts';
import type { launch } from './app.ts';
import { cancelBrowserFallback } from './start-signal.ts';

/** By this time, the window usually shows a leader. */
const SAVE_CACHE_AFTER_MS = [4000];

try {
  const bundle = loadBundle(join(import.meta.dirname, 'app.cjs'));
  bundle.saveCacheAfter(SAVE_CACHE_AFTER_MS);
  // Electron becomes ready only after this module has been evaluated.
  await (bundle.exports as { launch: typeof launch }).launch();
} catch (thrown) {
  // After an uncaught error, Electron would keep running without a window.
  const error = thrown instanceof Error ? thrown : new Error(String(thrown));
  console.error(`Quorumlab cannot start: ${printableLines(error.message)}`);
  cancelBrowserFallback();
  // The bundle has its own copy of the class, so `instanceof` cannot recognize it.
  process.exit(error.name === 'UsageError' ? 2 : 1);
}
