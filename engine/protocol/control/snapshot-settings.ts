// The defaults of the snapshot settings. They are separate from the schema so that a node can use them without loading it.

const LOG_BYTES_DEFAULT = 64 * 1024 * 1024;
export const LOG_BYTES_MAX_DEFAULT = 256 * 1024 * 1024;

/** Returns `snapshotLogBytes` and `snapshotLogBytesMax` with their defaults. An explicit `snapshotLogBytes` is its own maximum. */
export function snapshotIntervalOf(config: {
  snapshotLogBytes?: number | undefined;
  snapshotLogBytesMax?: number | undefined;
}): { logBytes: number; logBytesMax: number } {
  return {
    logBytes: config.snapshotLogBytes ?? LOG_BYTES_DEFAULT,
    logBytesMax: config.snapshotLogBytesMax ?? config.snapshotLogBytes ?? LOG_BYTES_MAX_DEFAULT,
  };
}
