// An ext4 image on a loop device that can fail and lose power.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, renameSync, unlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { waitFor } from '../windows/support.mjs';

/** Lazy initialization would write to the device in the background. */
const MKFS_OPTIONS = ['-q', '-b', '4096', '-N', '512', '-E', 'lazy_itable_init=0,lazy_journal_init=0'];

export function execute(program: string, ...args: string[]): string {
  return execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe' }).trim();
}

export class Disk {
  readonly directory: string;
  readonly #image: string;

  /** Creates an image beside `directory`, and mounts it there. */
  constructor(directory: string, size: string) {
    this.directory = directory;
    this.#image = `${directory}.img`;
    mkdirSync(directory);
    execute('mkfs.ext4', ...MKFS_OPTIONS, this.#image, size);
    this.#mount();
  }

  /** Makes every write to the device fail with EIO, or succeed again. The image itself must be stored on ext4. */
  setFailing(isFailing: boolean): void {
    execute('chattr', isFailing ? '+i' : '-i', this.#image);
  }

  /** Returns false if a device error has aborted the journal, after which ext4 needs a new mount. */
  isWritable(): boolean {
    try {
      writeFileSync(join(this.directory, 'probe'), '');
      return true;
    } catch {
      return false;
    }
  }

  /** Replaces the file system with a copy of its device, which lacks everything that was only in the page cache. */
  async cutPower(): Promise<void> {
    const copy = `${this.#image}.copy`;
    const device = basename(execute('findmnt', '-no', 'SOURCE', this.directory));
    // A copy shows one instant only if the kernel did not write during it.
    await waitFor(`${device} to be idle`, () => {
      const before = readCounters(device);
      execute('cp', '--sparse=always', this.#image, copy);
      const after = readCounters(device);
      return after.inFlight === 0 && after.writes === before.writes;
    });
    execute('umount', this.directory);
    unlinkSync(this.#image);
    renameSync(copy, this.#image);
    this.#mount();
  }

  #mount(): void {
    execute('mount', '-t', 'ext4', '-o', 'loop,errors=remount-ro', this.#image, this.directory);
  }
}

function readCounters(device: string): { writes: number; inFlight: number } {
  const fields = readFileSync(`/sys/block/${device}/stat`, 'utf8').trim().split(/\s+/);
  return { writes: Number(fields[4]), inFlight: Number(fields[8]) };
}
