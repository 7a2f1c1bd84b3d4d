import { join } from 'node:path';

/** Paths of the built files. `entryDir` is the folder of the program that is running, out/main. */
export function programFiles(entryDir: string) {
  return {
    nodeEntry: join(entryDir, 'engine-node.js'),
    searchEntry: join(entryDir, 'search.js'),
    preload: join(entryDir, '../preload/index.cjs'),
    rendererDir: join(entryDir, '../renderer'),
    lessonsDir: join(entryDir, '../../lessons'),
  };
}
