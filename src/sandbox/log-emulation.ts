// Sandboxes write and recover their logs as earlier releases did, because stored links and lessons depend on the bytes.
import type { LogEmulation } from '../../engine/storage/files/file-system.ts';

export const LOG_OF_0_11: LogEmulation = {
  format: 1,
  requiresSpace: true,
  tearsAtAnyByte: true,
  corruptsDiscardedRecords: true,
  async eraseTornWrite(fs, path, start, end) {
    const handle = await fs.open(path, 'write');
    try {
      await handle.write(new Uint8Array(end - start), start);
      await handle.sync();
    } finally {
      await handle.close();
    }
  },
};

export const LOG_OF_0_10: LogEmulation = { ...LOG_OF_0_11, assumesTornWrite: true };
