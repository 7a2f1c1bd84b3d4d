// A sweep runs a program once for each of its writes, and strikes that write with a fault. The nodes record the writes in
// a shared journal, from which they and their parent derive the same identities (engine/faults/sweep).

/**
 * The first two are the kill points, and the next two the faults of a client's link.
 * `late-request`: the connection closes, and the request is executed after a later write that changes one of its keys.
 */
export const SWEEP_POINTS = [
  'before-replication',
  'after-commit',
  'lose-request',
  'lose-reply',
  'late-request',
] as const;
export type SweepPoint = (typeof SWEEP_POINTS)[number];

/** Returns whether the fault strikes a write that has been executed. */
export function isAfterExecution(point: SweepPoint): boolean {
  return point === 'after-commit' || point === 'lose-reply';
}

/** Identifies a write in any run of a program. */
export interface WriteIdentity {
  /** The write's commands with their keys and flags, such as `set lock (absent, ttl)`. `*` is a key that does not count. */
  shape: string;
  /** The client's name if it counts, which is '' for the connections without one. */
  client?: string | undefined;
  /** At a point after the execution: the write changes no key. */
  unchanged?: true | undefined;
  /** The position among the writes with the same other fields, from 1. */
  nth: number;
}

/** Identifies a run with a fault. */
export interface SweepTarget extends WriteIdentity {
  point: SweepPoint;
  /** Of a late request: the position, from 1, of the later write after which it is executed. Default: 1. */
  place?: number | undefined;
  /** The keys that count, as a shape spells them. If absent, all keys count. */
  keys?: readonly string[] | undefined;
  /** Without `client`: the names that count for this shape. The writes of those clients are not counted. */
  names?: readonly string[] | undefined;
}

/** A command or a condition of a write. Its keys are spelled as in a shape. */
export interface WriteOperation {
  name: string;
  keys: readonly string[];
  flags: readonly string[];
}

/** A write at its arrival. A transaction is one write. */
export interface ArrivedWrite {
  /** Identifies the attempt in later records. It is unique across restarts. */
  id: string;
  node: number;
  client: string;
  operations: readonly WriteOperation[];
  /** The command with its arguments, abridged. */
  text: string;
  /** A hash of the commands and their arguments. */
  content: number;
  /** The session and the sequence number, which a resend repeats. */
  sequence?: string | undefined;
  /** The node read it together with an earlier write, whose result its client therefore did not know. */
  isPipelined: boolean;
  /** Only selected writes are counted. */
  isSelected: boolean;
}

/** The keys that an entry has changed, spelled as in a shape. */
export type JournalChanges = readonly string[] | 'all';

export type JournalRecord =
  /** A process of the node has been armed. */
  | { type: 'armed'; node: number }
  /** The parent has seen the node exit or pause. */
  | { type: 'unavailable'; node: number }
  | { type: 'arrived'; write: ArrivedWrite }
  /** The write's node sends it to the leader, at this offset in its next `Propose`. */
  | { type: 'forwarded'; id: string; offset: number }
  /** `changed` is absent if the node has not applied the write. `isRejected`: it has not even proposed it. */
  | { type: 'ended'; id: string; changed?: JournalChanges; isRejected?: boolean }
  | { type: 'struck'; id: string }
  /** A client has sent a script, or a command on keys that a node lacks. Unlike a request's report, this is never dropped. */
  | { type: 'unsupported'; command: string };

/** The journal that all armed nodes share. Its calls are synchronous, and do nothing once the parent has taken it. */
export interface SweepJournal {
  append(record: JournalRecord): void;
  /** Returns the records of all nodes that no earlier call has returned. */
  readNew(): JournalRecord[];
}
