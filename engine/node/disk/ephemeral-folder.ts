// Temporary folders for clusters that are not kept. Their names hold the id of the process that uses them, so that a
// later one can remove those of processes that were killed. Containers that share a folder count their processes apart.
import { mkdtempSync, readlinkSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { processExists } from '../process/process-exists.ts';

const OWN = `quorumlab-${processSpace()}-`;

/** A new folder in the system's temporary one, readable by its owner alone. The caller removes it. */
export function makeEphemeralFolder(parent = tmpdir()): string {
  return mkdtempSync(resolve(parent, `${OWN}${process.pid}-`));
}

/** Removes the folders of processes that no longer run. Never rejects: what cannot be removed is tried again next time. */
export async function removeAbandonedFolders(parent = tmpdir()): Promise<void> {
  const names = await readdir(parent).catch(() => []);
  for (const name of names) {
    const pid = name.startsWith(OWN) ? Number(/^(\d+)-\w+$/.exec(name.slice(OWN.length))?.[1]) : Number.NaN;
    if (Number.isNaN(pid) || processExists(pid)) continue;
    // It belongs to another user, or another process is removing it just now.
    await rm(join(parent, name), { recursive: true, force: true }).catch(() => {});
  }
}

/** The number of the namespace in which process ids mean something; 0 where there is only one. */
function processSpace(): string {
  try {
    return /\d+/.exec(readlinkSync('/proc/self/ns/pid'))?.[0] ?? '0';
  } catch {
    return '0';
  }
}
