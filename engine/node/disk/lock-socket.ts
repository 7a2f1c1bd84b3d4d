// A socket in a locked folder, on which the process that has the lock listens. Processes of other containers that share
// the folder cannot see that process, but they can connect to it, and are refused as soon as it is dead. Only on Linux: no
// other system hides processes like that.
import fs from 'node:fs';
import { connect, createServer } from 'node:net';

/** The address of a socket has room for a hundred characters, so the folder is named by its descriptor. */
function addressIn(directory: number, name: string): string {
  return `/proc/self/fd/${directory}/${name}`;
}

/** Returns what closes it. Without effect where the file system knows no sockets. */
export async function listenIn(folder: string, name: string): Promise<() => void> {
  if (process.platform !== 'linux') return () => {};
  const directory = fs.openSync(folder, 'r');
  const server = createServer((socket) => socket.destroy()).unref();
  await new Promise<void>((resolve) => {
    server.once('error', () => resolve());
    server.listen(addressIn(directory, name), resolve);
  });
  return () => {
    // This also removes the file, by the address.
    server.close();
    fs.closeSync(directory);
  };
}

export async function isListeningIn(folder: string, name: string): Promise<boolean> {
  if (process.platform !== 'linux') return false;
  const directory = fs.openSync(folder, 'r');
  try {
    return await new Promise<boolean>((resolve) => {
      const socket = connect(addressIn(directory, name));
      socket.once('connect', () => {
        socket.destroy();
        resolve(true);
      });
      // Any other error comes from a living process: it accepts nothing at the moment, or belongs to somebody else.
      socket.once('error', ({ code }: NodeJS.ErrnoException) =>
        resolve(code !== 'ECONNREFUSED' && code !== 'ENOENT'),
      );
    });
  } finally {
    fs.closeSync(directory);
  }
}

/**
 * Takes a name for the folder in the kernel's abstract namespace, where nobody can delete it. Returns what gives it back; null
 * when another process has it.
 */
export async function takeNameOf(folder: string): Promise<(() => void) | null> {
  if (process.platform !== 'linux') return () => {};
  const { dev, ino } = fs.statSync(folder, { bigint: true });
  const server = createServer((socket) => socket.destroy()).unref();
  const isTaken = await new Promise<boolean>((resolve) => {
    server.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'EADDRINUSE'));
    server.listen(`\0quorumlab-folder-${dev}-${ino}`, () => resolve(false));
  });
  return isTaken ? null : () => void server.close();
}
