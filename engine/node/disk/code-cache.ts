// Runs a CommonJS bundle with V8's code cache, which saves parsing and compiling it at every start. The cache is only
// an optimization: a file that cannot be read, verified or written is ignored.
import { closeSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { open, readdir, rename, rm, stat } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runInThisContext, Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { makeFolder } from './make-folder.ts';

/** A cache file is a CRC-32, its `delayMs` and V8's data. V8 itself does not verify the data, and can crash on damage. */
const CHECKSUM_BYTES = 4;
const HEADER_BYTES = 8;
/** Each installation, build and runtime has its own files. The oldest are deleted. */
export const CACHE_FILES_MAX = 16;
const CACHE_FILE_NAME = /^[0-9a-f]{8}-[0-9a-f]{8}\.v8cache(\.\w+\.tmp)?$/;

interface CacheFile {
  data: Buffer;
  /** How long after the program's start the file was written. A later file has more functions. */
  delayMs: number;
}

interface LoadedBundle {
  exports: unknown;
  /** Whether V8 accepted a cache file. */
  isCached: boolean;
  /** Writes the code that V8 has loaded or compiled so far. Never rejects. */
  saveCache(delayMs?: number): Promise<void>;
  /**
   * Saves the cache after each of the ascending delays that no earlier process has reached. V8 compiles a function at its
   * first call, so a later file is better, but a process may not live that long.
   */
  saveCacheAfter(delaysMs: readonly number[]): void;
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
export function loadBundle(path: string, directory = cacheDirectory(process.env)): LoadedBundle {
  const source = readFileSync(path);
  const code = `(function (exports, require, module, __filename, __dirname) {${source}\n})`;
  const module = { exports: {} };
  const parameters = [module.exports, createRequire(path), module, path, dirname(path)];
  if (runInThisContext('Object') !== Object) {
    // A Script would run outside the context of a test runner such as Jest, with another `process.env` and `Error`.
    new Function(`return ${code}\n//# sourceURL=${pathToFileURL(path)}`)()(...parameters);
    return { ...module, isCached: false, saveCache: async () => {}, saveCacheAfter: () => {} };
  }
  // V8 compares only the length of the source, so the name identifies the content. It also identifies the path, which V8
  // stores in the data and shows in stack traces.
  const name = `${hex(crc32(source, crc32(path)))}-${hex(crc32(runtimeIdentity()))}.v8cache`;
  const file = directory === null ? undefined : readCache(directory, name);
  const script = new Script(code, { filename: path, cachedData: file?.data });
  script.runInThisContext()(...parameters);
  const isCached = file !== undefined && script.cachedDataRejected !== true;
  let reachedMs = isCached ? file.delayMs : -1;
  const saveCache = async (delayMs = 0): Promise<void> => {
    if (directory !== null) await writeCache(directory, name, script, delayMs).catch(() => undefined);
  };
  return {
    ...module,
    isCached,
    saveCache,
    saveCacheAfter(delaysMs) {
      for (const delayMs of delaysMs.filter((each) => each > reachedMs)) {
        setTimeout(() => void saveCache(delayMs), delayMs).unref();
        reachedMs = delayMs;
      }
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
function checksumOf(name: string, content: Buffer): number {
  return crc32(content.subarray(CHECKSUM_BYTES), crc32(name));
}

function readCache(directory: string, name: string): CacheFile | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(join(directory, name), 'r');
    const { uid, mode } = fstatSync(descriptor);
    // The file is executable code, so no other user may have written it. Windows has no user IDs.
    if (process.geteuid !== undefined && (uid !== process.geteuid() || (mode & 0o022) !== 0))
      return undefined;
    const content = readFileSync(descriptor);
    if (content.length <= HEADER_BYTES || content.readUInt32LE() !== checksumOf(name, content))
      return undefined;
    return { data: content.subarray(HEADER_BYTES), delayMs: content.readUInt32LE(CHECKSUM_BYTES) };
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** The rename makes concurrent writers safe. There is no fsync, because the checksum detects a torn file. */
async function writeCache(directory: string, name: string, script: Script, delayMs: number): Promise<void> {
  await makeFolder(directory);
  const temporary = join(directory, `${name}.${Math.random().toString(36).slice(2)}.tmp`);
  // Opened first, so that a read-only directory does not cost the serialization at every start.
  const file = await open(temporary, 'wx', 0o600);
  try {
    try {
      const content = Buffer.concat([Buffer.alloc(HEADER_BYTES), script.createCachedData()]);
      content.writeUInt32LE(delayMs, CHECKSUM_BYTES);
      content.writeUInt32LE(checksumOf(name, content));
      await file.writeFile(content);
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
