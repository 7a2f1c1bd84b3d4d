// Runs a CommonJS bundle with V8's code cache, which saves parsing and compiling it at every start. The cache is only
// an optimization: a file that cannot be read, verified or written is ignored.
import { closeSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { open, readdir, rename, rm, stat } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { makeFolder } from './make-folder.ts';

/** A cache file is a CRC-32 followed by V8's data. V8 itself does not verify the data, and can crash on damage. */
const CHECKSUM_BYTES = 4;
/** Each build and runtime has its own files. The oldest are deleted. */
export const CACHE_FILES_MAX = 16;
const CACHE_FILE_NAME = /^[0-9a-f]{8}-[0-9a-f]{8}\.v8cache(\.\w+\.tmp)?$/;

interface LoadedBundle {
  exports: unknown;
  /** Whether V8 accepted a cache file. */
  isCached: boolean;
  /** Writes the code that V8 has compiled so far. Never rejects. */
  saveCache(): Promise<void>;
}

/**
 * Runs the bundle and returns its exports. Without a usable cache file, one is written after `saveAfterMs`, so that it
 * includes the functions that the startup called.
 */
export function runBundle(path: string, saveAfterMs: number): unknown {
  const { exports, isCached, saveCache } = loadBundle(path, cacheDirectory(process.env));
  if (!isCached) setTimeout(() => void saveCache(), saveAfterMs).unref();
  return exports;
}

/** Returns null if the cache is turned off or the user has no cache directory. */
export function cacheDirectory(env: NodeJS.ProcessEnv): string | null {
  if (env.QUORUMLAB_CODE_CACHE === 'off') return null;
  try {
    const parent = env.XDG_CACHE_HOME || env.LOCALAPPDATA || join(homedir(), '.cache');
    return isAbsolute(parent) ? join(parent, 'quorumlab', 'code-cache') : null;
  } catch {
    return null;
  }
}

/** Runs the bundle, with its cache file in `directory` if there is a valid one. */
export function loadBundle(path: string, directory: string | null): LoadedBundle {
  const source = readFileSync(path);
  // V8 compares only the length of the source, so the name identifies the content.
  const name = `${hex(crc32(source))}-${hex(crc32(runtimeIdentity()))}.v8cache`;
  const cachedData = directory === null ? undefined : readCache(directory, name);
  const script = new Script(`(function (exports, require, __filename, __dirname) {${source}\n})`, {
    filename: path,
    cachedData,
  });
  const exports = {};
  script.runInThisContext()(exports, createRequire(path), path, dirname(path));
  return {
    exports,
    isCached: cachedData !== undefined && script.cachedDataRejected !== true,
    async saveCache() {
      if (directory !== null) await writeCache(directory, name, script).catch(() => undefined);
    },
  };
}

/** V8 rejects the data of another version or of other flags. Separate files keep such runtimes from replacing each other's. */
function runtimeIdentity(): string {
  // Electron can abort on data from another of its process types.
  const type = 'type' in process ? process.type : null;
  return JSON.stringify([process.execPath, process.arch, process.versions, process.execArgv, type]);
}

function hex(checksum: number): string {
  return checksum.toString(16).padStart(8, '0');
}

/** Includes the name, so that the data of another bundle is invalid. */
function checksumOf(name: string, data: Uint8Array): number {
  return crc32(data, crc32(name));
}

function readCache(directory: string, name: string): Buffer | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(join(directory, name), 'r');
    const { uid, mode } = fstatSync(descriptor);
    // The file is executable code, so no other user may have written it. Windows has no user IDs.
    if (process.geteuid !== undefined && (uid !== process.geteuid() || (mode & 0o022) !== 0))
      return undefined;
    const content = readFileSync(descriptor);
    const data = content.subarray(CHECKSUM_BYTES);
    return data.length > 0 && content.readUInt32LE() === checksumOf(name, data) ? data : undefined;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** The rename makes concurrent writers safe. There is no fsync, because the checksum detects a torn file. */
async function writeCache(directory: string, name: string, script: Script): Promise<void> {
  await makeFolder(directory);
  const temporary = join(directory, `${name}.${Math.random().toString(36).slice(2)}.tmp`);
  // Opened first, so that a read-only directory does not cost the serialization at every start.
  const file = await open(temporary, 'wx', 0o600);
  try {
    try {
      const data = script.createCachedData();
      const checksum = Buffer.alloc(CHECKSUM_BYTES);
      checksum.writeUInt32LE(checksumOf(name, data));
      await file.writeFile(Buffer.concat([checksum, data]));
    } finally {
      await file.close();
    }
    await rename(temporary, join(directory, name));
  } finally {
    await rm(temporary, { force: true });
  }
  await deleteOldest(directory);
}

async function deleteOldest(directory: string): Promise<void> {
  const names = (await readdir(directory)).filter((name) => CACHE_FILE_NAME.test(name));
  const files = await Promise.all(
    names.map(async (name) => ({ name, writtenAt: (await stat(join(directory, name))).mtimeMs })),
  );
  files.sort((left, right) => right.writtenAt - left.writtenAt);
  for (const { name } of files.slice(CACHE_FILES_MAX)) await rm(join(directory, name), { force: true });
}
