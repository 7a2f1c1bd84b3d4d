// Fails one call of a memory disk as Linux does.
import {
  type Done,
  type FileHandle,
  type FileSystem,
  FileSystemError,
  joinBuffers,
} from '../../../engine/storage/files/file-system.ts';
import type { MemoryFileSystem } from '../../../engine/storage/files/memory-file-system.ts';

/**
 * Wraps `disk` so that the `failing`th call after `arm` fails with `code`. With EIO, the bytes of a failed write or fsync stay
 * readable but never become durable. `exited` resolves to the disk that a process leaves if it exits at the failure.
 */
export function failingOnce(disk: MemoryFileSystem, failing: number, code: string) {
  let left = Number.POSITIVE_INFINITY;
  let failed: string | null = null;
  let exit: (disk: MemoryFileSystem) => void;
  const exited = new Promise<MemoryFileSystem>((resolve) => {
    exit = resolve;
  });
  const fail = (operation: string, path: string) => {
    failed = `${operation} ${path}`;
    exit(disk.afterKill());
    return new FileSystemError({ operation: 'write', code, path, detail: operation });
  };
  const wrapHandle = (handle: FileHandle): FileHandle =>
    new Proxy(handle, {
      get: (target, name: keyof FileHandle) => {
        const value = target[name];
        if (typeof value !== 'function') return value;
        return (...given: unknown[]) => {
          if (name === 'close' || --left !== 0) return Reflect.apply(value, target, given);
          if (code === 'EIO' && name !== 'read' && name !== 'truncate') {
            if (name !== 'sync')
              void target.write(joinBuffers([given[0]].flat() as Uint8Array[]), given[1] as number);
            disk.failWriteback(target.path);
          }
          const error = fail(name, target.path);
          return name === 'writeDurable'
            ? queueMicrotask(() => (given[2] as Done)(error))
            : Promise.reject(error);
        };
      },
    });
  const fs: FileSystem = new Proxy(disk, {
    get: (target, name: keyof FileSystem) => {
      if (typeof target[name] !== 'function') return target[name];
      return (...given: unknown[]) => {
        if (--left === 0) return Promise.reject(fail(name, String(given[0])));
        const result = Reflect.apply(target[name], target, given);
        return name === 'open' ? result.then(wrapHandle) : result;
      };
    },
  });
  const arm = () => {
    left = failing;
  };
  return { fs, failed: () => failed, arm, exited };
}
