// Lets one process at a time use a directory. A file in it identifies the process that holds the lock. The lock is stale if
// that process has exited, even if another process has reused its pid (process-identity.ts). On Linux, a socket reveals a
// holder in another container, and a name in the kernel reveals one whose file was deleted. Disk faults are not injected here.
// On a full disk, the lock is a symbolic link to that socket, because neither needs a block. [W12]
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { FileSystemError, type FolderLock } from '../../storage/files/file-system.ts';
import { processExists } from '../process/process-exists.ts';
import { listedPath } from './listed-path.ts';
import { isListeningIn, listenIn, takeNameOf } from './lock-socket.ts';
import { isIdentityPipeGone, openIdentityPipe, startTimeOf, ZOMBIE } from './process-identity.ts';
import { removeFile } from './remove-path.ts';
import { retryWhileBusy, retryWhileBusySync } from './retry-busy.ts';

const LOCK_NAME = 'lock';
const CLAIM_NAME = 'lock.claim';
const SOCKET_NAME = /^lock\.[0-9a-f]{12}$/;
/** When several processes find the lock of a dead one, it may take a few rounds until one of them has it. */
const ATTEMPTS_MAX = 5;
/** The errors of `link` on a file system without hard links, such as FAT. Windows reports EISDIR. */
const NO_HARD_LINKS = ['EPERM', 'ENOTSUP', 'ENOSYS', 'EISDIR'];

interface Holder {
  /** 0 if the lock is a link, which names only the socket. */
  pid: number;
  /** See `startTimeOf`; empty if unknown. */
  startedAt: string;
  /** Name of its socket in the folder; empty for none. */
  socket: string;
  /** Of the folder that it has locked: a copy of the folder, with this lock in it, is not its own. Empty when unknown. */
  inode: string;
  /** Whether the holder listens on a Windows named pipe with the name of `socket`. */
  hasPipe: boolean;
}

/** Folders that this process has locked, by real path. */
const heldHere = new Set<string>();
/** The socket names of the locks that this process holds or is acquiring. */
const ownSockets = new Set<string>();

/** Rejects with a FileSystemError, code ELOCKED, when a running process has the folder. */
export async function lockFolder(folder: string): Promise<FolderLock> {
  const fail = (error: NodeJS.ErrnoException): never => {
    throw new FileSystemError(
      { operation: 'lock', code: error.code ?? 'UNKNOWN', path: folder },
      { cause: error },
    );
  };
  const realFolder = await listedPath(folder).catch(fail);
  const socket = `${LOCK_NAME}.${randomBytes(6).toString('hex')}`;
  const identity = {
    pid: process.pid,
    startedAt: startTimeOf(process.pid),
    socket,
    inode: inodeOf(realFolder),
  };
  if (heldHere.has(realFolder)) throw inUse(folder, { ...identity, hasPipe: false });
  // The socket and the pipe must exist before a lock file names them.
  const closeSocket = await listenIn(realFolder, socket).catch(fail);
  const closePipe = await openIdentityPipe(socket);
  ownSockets.add(socket);
  const close = (): void => {
    ownSockets.delete(socket);
    closePipe?.();
    closeSocket();
  };
  try {
    await take(folder, realFolder, { ...identity, hasPipe: closePipe !== null });
  } catch (error) {
    close();
    throw error;
  }
  const giveUp = async (): Promise<void> => {
    await retryWhileBusy(() => fs.promises.rm(join(realFolder, LOCK_NAME), { force: true }));
    close();
  };
  const returnName = await takeNameOf(realFolder);
  if (returnName === null) {
    await giveUp();
    throw locked(folder, 'in use by a running process whose lock file was deleted; stop that process first');
  }
  heldHere.add(realFolder);
  return {
    release: async () => {
      if (!heldHere.delete(realFolder)) return;
      returnName();
      await giveUp();
    },
  };
}

async function take(folder: string, realFolder: string, self: Holder): Promise<void> {
  const path = join(realFolder, LOCK_NAME);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    if (createExclusively(path, self)) return;
    const text = readText(path);
    const holder = holderIn(text);
    if (holder !== null && (await isAlive(realFolder, holder))) throw inUse(folder, holder);
    if (!mayBeLock(text ?? '')) {
      throw locked(folder, `blocked by ${path}, which belongs to another application; move that file`);
    }
    // The lock belongs to a dead process, or is gone by now. Only the process that creates the claim file may remove it.
    const claim = join(realFolder, CLAIM_NAME);
    if (createExclusively(claim, self)) {
      try {
        await removeDead(realFolder, path);
      } finally {
        removeFile(claim);
      }
    } else {
      await removeDead(realFolder, claim);
    }
  }
  throw locked(folder, `being locked by several processes; try again, or remove ${path} if none is running`);
}

/** Removes a file whose process is dead. If it is gone, another process may create a new one at any moment, which stays. */
async function removeDead(realFolder: string, path: string): Promise<void> {
  const text = readText(path);
  const holder = holderIn(text);
  if (text === null || (holder !== null && (await isAlive(realFolder, holder)))) return;
  if (readText(path) !== text) return;
  removeFile(path);
  if (holder !== null && holder.socket !== '') removeFile(join(realFolder, holder.socket));
}

function inUse(folder: string, holder: Holder): FileSystemError {
  const { pid, startedAt, hasPipe } = holder;
  if (pid === 0) return locked(folder, 'in use by a running process; stop that process first');
  if (!isRunning(holder)) {
    return locked(folder, 'in use by a process in another container; stop it first');
  }
  // Without its start time the process may be another program, which was given the pid of a dead holder.
  const doubt =
    startedAt === '' && !hasPipe
      ? `; if that process is not Quorumlab, remove ${join(folder, LOCK_NAME)}`
      : '';
  return locked(folder, `in use by the running process ${pid}; stop it first${doubt}`);
}

/** `detail` completes the sentence "The directory is …". */
function locked(folder: string, detail: string): FileSystemError {
  return new FileSystemError({ operation: 'lock', code: 'ELOCKED', path: folder, detail });
}

/** False when the file exists. It is linked to its name when it is complete, so nobody reads half of it. */
function createExclusively(path: string, holder: Holder): boolean {
  const content = `${JSON.stringify(holder)}\n`;
  const temporary = `${path}.${holder.socket}`;
  try {
    fs.writeFileSync(temporary, content, { mode: 0o600 });
    try {
      fs.linkSync(temporary, path);
    } catch (error) {
      // The file system has no hard links (FAT). Here a crash may leave an empty file, which counts as no lock.
      if (!NO_HARD_LINKS.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
      fs.writeFileSync(path, content, { mode: 0o600, flag: 'wx' });
    }
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') return false;
    if (code === 'ENOSPC' && fs.existsSync(join(dirname(path), holder.socket)))
      return linkToSocket(path, holder);
    throw new FileSystemError({ operation: 'lock', code: code ?? 'UNKNOWN', path }, { cause: error });
  } finally {
    removeFile(temporary);
  }
}

/** Returns false if `path` exists. */
function linkToSocket(path: string, { socket }: Holder): boolean {
  try {
    fs.symlinkSync(socket, path);
    return true;
  } catch (error) {
    const { code = 'UNKNOWN' } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') return false;
    throw new FileSystemError({ operation: 'lock', code, path }, { cause: error });
  }
}

/** Returns the name of the socket that `path` links to, or null if it is no such link. */
function linkedSocketOf(path: string): string | null {
  try {
    return SOCKET_NAME.exec(fs.readlinkSync(path))?.[0] ?? null;
  } catch {
    return null;
  }
}

/** Returns the content, or the socket's name for a link. Null if the file does not exist or, with `ignoreErrors`, cannot be read. */
function readText(path: string, { ignoreErrors = false } = {}): string | null {
  try {
    return linkedSocketOf(path) ?? retryWhileBusySync(() => fs.readFileSync(path, 'utf8'));
  } catch (error) {
    const { code = 'UNKNOWN' } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || ignoreErrors) return null;
    throw new FileSystemError({ operation: 'read', code, path }, { cause: error });
  }
}

/** A power cut leaves the beginning of a lock, or zeros; a flipped bit leaves most of it. */
function mayBeLock(text: string): boolean {
  return (
    SOCKET_NAME.test(text) ||
    text.includes('"startedAt":') ||
    '{"pid":'.startsWith(text.slice(0, '{"pid":'.length).replaceAll('\0', ''))
  );
}

/** Null when it names nobody. */
function holderIn(text: string | null): Holder | null {
  if (text !== null && SOCKET_NAME.test(text))
    return { pid: 0, startedAt: '', socket: text, inode: '', hasPipe: false };
  try {
    const parsed: unknown = JSON.parse(text ?? '');
    if (typeof parsed !== 'object' || parsed === null) return null;
    const { pid, startedAt, socket, inode, hasPipe } = parsed as Partial<Record<keyof Holder, unknown>>;
    if (typeof pid !== 'number' || !Number.isInteger(pid) || pid <= 0) return null;
    const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');
    return {
      pid,
      startedAt: textOf(startedAt),
      socket: textOf(socket),
      inode: textOf(inode),
      hasPipe: hasPipe === true,
    };
  } catch {
    return null;
  }
}

async function isAlive(realFolder: string, holder: Holder): Promise<boolean> {
  const isItsFolder = holder.inode === '' || holder.inode === inodeOf(realFolder);
  if (isItsFolder && isRunning(holder)) return !holder.hasPipe || !(await isIdentityPipeGone(holder.socket));
  return isListeningIn(realFolder, holder.socket);
}

function inodeOf(folder: string): string {
  return String(fs.statSync(folder, { bigint: true }).ino);
}

/** False, too, for a process of another container. */
function isRunning(holder: Holder): boolean {
  const hasOnlyPid = holder.startedAt === '' && !holder.hasPipe;
  if (hasOnlyPid && holder.pid === process.pid) return ownSockets.has(holder.socket);
  if (holder.pid === 0 || !processExists(holder.pid)) return false;
  const startedAt = startTimeOf(holder.pid);
  if (startedAt === ZOMBIE) return false;
  return startedAt === '' || holder.startedAt === '' || startedAt === holder.startedAt;
}

/**
 * Like `lockFolder`, but writes nothing, so it works on a read-only file system. It excludes a process that starts later
 * only on Linux. Elsewhere the caller must check that the files did not change.
 */
export async function lockFolderForReading(folder: string): Promise<FolderLock> {
  const realFolder = await listedPath(folder);
  // An unreadable lock must not prevent the recovery of data from a failing disk.
  const holder = holderIn(readText(join(realFolder, LOCK_NAME), { ignoreErrors: true }));
  if (holder !== null && (await isAlive(realFolder, holder))) {
    // A write-protected socket rejects every connection, and so resembles that of a living process.
    const isProtected = await fs.promises.access(join(folder, holder.socket), fs.constants.W_OK).then(
      () => false,
      ({ code }: NodeJS.ErrnoException) => code === 'EACCES',
    );
    if (!isProtected || isRunning(holder)) throw inUse(folder, holder);
  }
  const returnName = await takeNameOf(realFolder);
  if (returnName === null) throw locked(folder, 'in use by a running process; stop that process first');
  return { release: async () => returnName() };
}
