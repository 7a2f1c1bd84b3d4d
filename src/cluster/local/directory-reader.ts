// Reads a node's data directory on the real file system, from outside the node's process.
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { createNodeFileSystem } from '../../../engine/node/disk/node-file-system.ts';
import { installCrc32 } from '../../../engine/protocol/bytes/crc32.ts';
import { LogPager } from '../../../engine/storage/log/log-pager.ts';
import type { DirectoryReader } from './cluster-host.ts';

export function openDirectoryReader(dataDir: string): DirectoryReader {
  // Pages are verified on the supervisor's thread, for which the portable checksum is too slow.
  installCrc32((bytes, seed) => crc32(bytes, seed));
  return { log: new LogPager(createNodeFileSystem(), dataDir), readVersion: () => readVersion(dataDir) };
}

/** An unreadable file or directory is a version too. The read that follows reports the error. */
async function readVersion(dataDir: string): Promise<string> {
  const names = await readdir(dataDir).catch(() => []);
  const versions = names.sort().map(async (name) => {
    const stats = await stat(join(dataDir, name)).catch(() => null);
    return [name, stats?.size, stats?.mtimeMs, stats?.ctimeMs];
  });
  return JSON.stringify(await Promise.all(versions));
}
