// What a node tells people about the process that it runs in.

export interface ProcessFacts {
  readonly pid: number;
  /** Of system and processor, such as `linux x64`. */
  readonly platform: string;
  readonly nodeVersion: string;
  /** The Redis command DEBUG is allowed: only in tests. */
  readonly allowsDebug: boolean;
  /** Blocks the event loop, for DEBUG SLEEP. Called only if `allowsDebug` is true. */
  block(ms: number): void;
  /** At most a second old. */
  residentBytes(): number;
  memory(): { heapUsedBytes: number; heapTotalBytes: number; outsideBytes: number };
  cpuSeconds(): { user: number; system: number };
}
