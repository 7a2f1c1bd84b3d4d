// The defaults of the snapshot settings. They are separate from the schema so that a node can use them without loading it.

export const SNAPSHOT_LOG_BYTES_DEFAULT = 64 * 1024 * 1024;

/** Returns the setting `snapshotLogBytesMax` or its default. */
export function snapshotLogBytesMaxOf(config: {
  snapshotLogBytes: number;
  snapshotLogBytesMax?: number | undefined;
}): number {
  const factor = config.snapshotLogBytes === SNAPSHOT_LOG_BYTES_DEFAULT ? 4 : 1;
  return config.snapshotLogBytesMax ?? factor * config.snapshotLogBytes;
}
