// Writes files that show keys and values, such as recordings and their exports, so that only their owner can read them.
import { constants, type FileHandle, open, writeFile } from 'node:fs/promises';

const PRIVATE_MODE = 0o600;

/**
 * Opens a file for writing, or for `access`, and empties it. An existing file is made private first, because the mode of
 * `open` applies only to a new one. A pipe or device is left as it is.
 */
export async function openPrivateFile(
  path: string,
  access: number = constants.O_WRONLY,
): Promise<FileHandle> {
  // Not in append mode, in which Windows cannot truncate a file.
  const file = await open(path, access | constants.O_CREAT, PRIVATE_MODE);
  try {
    const stats = await file.stat();
    if (stats.isFile()) {
      if ((stats.mode & 0o777) !== PRIVATE_MODE) await file.chmod(PRIVATE_MODE);
      await file.truncate();
    }
    return file;
  } catch (error) {
    await file.close();
    throw error;
  }
}

export async function writePrivateFile(
  path: string,
  content: string | Uint8Array | readonly string[],
): Promise<void> {
  const file = await openPrivateFile(path);
  try {
    await writeFile(file, content);
  } finally {
    await file.close();
  }
}
