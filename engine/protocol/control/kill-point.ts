// The moments of a write at which a leader can be killed on request. Only a node's parent process can arm one.
import type { ByteString } from '../bytes/byte-string.ts';
import type { JournalRecord, SweepJournal, SweepTarget } from './sweep.ts';

/**
 * `before-replication`: the leader has appended the entry in memory, and has neither sent nor written it.
 * `after-commit`: the entry is committed, and the leader has sent neither a reply nor its commit index.
 */
export const KILL_POINTS = ['before-replication', 'after-commit'] as const;
export type KillPoint = (typeof KILL_POINTS)[number];

/** The key that a selected request names, or a prefix of such a key. */
export type KeySelection = { only: ByteString } | { prefix: ByteString };

/** Selects the write at which a leader kills itself. */
export interface CountedTrigger {
  point: KillPoint;
  keys: KeySelection;
  /** Keys with this prefix are neither selected nor listed. */
  ignoredPrefix: ByteString | null;
  /** The position of the write among the selected ones, from 1. */
  nth: number;
  /** Identifies the `KillToken` and its `WriteTally`. */
  tokenPath: string;
}

/** Makes the nodes keep a journal of their clients' writes, and strike the target if there is one. */
export interface SweepTrigger {
  target: SweepTarget | null;
  keys: KeySelection;
  /** Identifies the `KillToken` and its `SweepJournal`. */
  tokenPath: string;
}

export type KillTrigger = CountedTrigger | SweepTrigger;

/** A log entry that a leader appended while a kill was armed, and that may change a key. */
export interface SeenWrite {
  /** The position among the selected writes, or null if the write is not selected. */
  nth: number | null;
  index: number;
  term: number;
  /** The command, with long keys and values abridged. */
  text: string;
}

export interface SeenWrites {
  /** The number of selected writes. */
  count: number;
  /** The first selected writes, the first other writes, and each write at which the kill was due. */
  listed: readonly SeenWrite[];
  /** The journal of a sweep. */
  journal?: readonly JournalRecord[];
}

/** Collects the writes of all armed nodes, so that a new leader continues the count. Its calls are synchronous. */
export interface WriteTally {
  /** Counts a selected write and returns its position, or 0 if the parent has ended the count. */
  count(): number;
  /** Notes a selected write in flight, and returns the number of counted writes and of those in flight on any node. */
  begin(): number;
  /** Notes that a write in flight has been counted, or has failed. */
  settle(): void;
  list(write: SeenWrite): void;
}

/** The entry at which a leader killed itself. */
export interface KillPointReport {
  point: KillPoint;
  index: number;
  term: number;
  /** The Unix time in milliseconds at which the leader stopped sending. Its process exits a moment later. */
  at: number;
}

/** What an armed node needs from its platform. All armed nodes share what a token's path identifies. */
export interface FaultHost {
  tallyOf(tokenPath: string): WriteTally;
  journalOf(tokenPath: string): SweepJournal;
  /** Returns true for only one call on any node, and for none after the parent has revoked the token. */
  claim(tokenPath: string): boolean;
  isUnclaimed(tokenPath: string): boolean;
  /** Ends the process with SIGKILL once its last reports are sent. Returns false if the token is no longer valid. */
  kill(tokenPath: string, report: KillPointReport): boolean;
}

/** The parent's handle of a file that only one of the armed nodes can claim. */
export interface KillToken {
  readonly path: string;
  /** Deletes the file, so that no node can claim it. */
  revoke(): void;
  /** Returns whether the process has claimed the file. That is known before its exit is reported. */
  isClaimedBy(pid: number): boolean;
  /** Appends to the journal. */
  record(record: JournalRecord): void;
  /** Ends the count, and returns the content of the tally. */
  takeWrites(): SeenWrites;
}
