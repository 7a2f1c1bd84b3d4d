// The moments of a write at which a leader can be killed on request. Only a node's parent process can arm one.
import type { ByteString } from '../bytes/byte-string.ts';

/**
 * `before-replication`: the leader has appended the entry in memory, and has neither sent nor written it.
 * `after-commit`: the entry is committed, and the leader has sent neither a reply nor its commit index.
 */
export const KILL_POINTS = ['before-replication', 'after-commit'] as const;
export type KillPoint = (typeof KILL_POINTS)[number];

/** Selects the write at which a leader kills itself. */
export interface KillTrigger {
  point: KillPoint;
  /** The key that the write must change, or the prefix of the keys that do not count. */
  keys: { only: ByteString } | { exceptPrefix: ByteString };
  /** A file that only one of the armed nodes can claim. Absent for nodes in memory. */
  tokenPath?: string | undefined;
}

/** The entry at which a leader killed itself. */
export interface KillPointReport {
  point: KillPoint;
  index: number;
  term: number;
  /** The Unix time in milliseconds at which the leader stopped sending. Its process exits a moment later. */
  at: number;
}

/** The parent's handle of the file `KillTrigger.tokenPath`. */
export interface KillToken {
  readonly path: string;
  /** Deletes the file, so that no node can claim it. */
  revoke(): void;
  /** Returns whether the process has claimed the file. That is known before its exit is reported. */
  isClaimedBy(pid: number): boolean;
}
