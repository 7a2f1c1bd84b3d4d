// Stores a positive number in the name of an empty file in a node's directory, so that it needs no space and cannot be torn.
import { createSynced, type FileSystem, joinPath } from './files/file-system.ts';

/**
 * - `diverged-from`: the leader against which the node is fenced. [L12]
 * - `lost-through`: the last index of the entries whose loss the operator accepted. [W18]
 */
export type NumberMarker = 'diverged-from' | 'lost-through';

/** Returns the number, or 0 if the directory has no such marker. */
export function readMarker(names: readonly string[], marker: NumberMarker): number {
  return Math.max(0, ...numbersOf(names, marker));
}

/** Replaces the number durably; 0 removes the marker. Calls must not overlap. */
export async function writeMarker(
  fs: FileSystem,
  folder: string,
  marker: NumberMarker,
  value: number,
): Promise<void> {
  const pathOf = (number: number): string => joinPath(folder, `${marker}-${number}`);
  const stored = numbersOf(await fs.readdir(folder), marker);
  if (value !== 0 && !stored.includes(value)) {
    await createSynced(fs, pathOf(value));
    await fs.syncFolder(folder);
  }
  for (const number of stored) if (number !== value) await fs.unlink(pathOf(number));
  await fs.syncFolder(folder);
}

/** Returns a function that calls `writeMarker` after the earlier calls have ended. */
export function createMarkerWriter(
  fs: FileSystem,
  folder: string,
  marker: NumberMarker,
): (value: number) => Promise<void> {
  let previous: Promise<unknown> = Promise.resolve();
  return (value) => {
    const written = previous.then(() => writeMarker(fs, folder, marker, value));
    previous = Promise.allSettled([written]);
    return written;
  };
}

function numbersOf(names: readonly string[], marker: NumberMarker): number[] {
  const pattern = new RegExp(`^${marker}-([1-9]\\d{0,14})$`);
  return names.flatMap((name) => pattern.exec(name)?.[1] ?? []).map(Number);
}
