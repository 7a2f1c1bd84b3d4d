// Finds the built program of a node: beside the program that runs, or in out/main when this runs from the sources.
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Throws when it is not built. */
export function findNodeEntry(): string {
  // Jest 29 does not provide `import.meta.dirname`.
  const here = dirname(fileURLToPath(import.meta.url));
  const places = [here, resolve(here, '..'), resolve(here, '../../../out/main')];
  const script = process.argv[1];
  if (script !== undefined && existsSync(script)) places.push(dirname(realpathSync(script)));
  for (const place of places) {
    const entry = join(place, 'engine-node.js');
    if (existsSync(entry)) return entry;
  }
  throw new Error('the node executable engine-node.js was not found. Run `npm run build` first');
}
