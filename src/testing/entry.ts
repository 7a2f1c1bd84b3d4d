// The modules out/main/testing.js and testing.cjs. They run the bundle of testing.ts with V8's code cache.
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { loadBundle } from '../../engine/node/disk/code-cache.ts';
import type * as Testing from './testing.ts';

/** The first file has the start of a cluster, and the second also the faults of the first tests. */
const SAVE_CACHE_AFTER_MS = [0, 2000];

const bundle = loadBundle(join(dirname(fileURLToPath(import.meta.url)), 'test-cluster.cjs'));
const testing = bundle.exports as typeof Testing;
const saveCache = (): void => bundle.saveCacheAfter(SAVE_CACHE_AFTER_MS);

export const startCluster: typeof Testing.startCluster = (options) =>
  testing.startCluster(options).finally(saveCache);

export const everyKillPoint: typeof Testing.everyKillPoint = (body, options) =>
  testing.everyKillPoint(body, options).finally(saveCache);
