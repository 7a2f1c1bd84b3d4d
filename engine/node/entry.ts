// The program out/main/engine-node.js. It runs the bundle of main.ts with V8's code cache.
import { join } from 'node:path';
import { loadBundle } from './disk/code-cache.ts';

/** Many nodes of tests live for less than a second. After two, a node has usually seen an election and applied entries. */
const SAVE_CACHE_AFTER_MS = [0, 200, 2000];

const bundle = loadBundle(join(import.meta.dirname, 'engine-node.cjs'));
void (bundle.exports as typeof import('./main.ts')).started.then(() =>
  bundle.saveCacheAfter(SAVE_CACHE_AFTER_MS),
);
