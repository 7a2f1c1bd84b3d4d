// A sweep runs a program once for each of its writes, and strikes that write with a fault. It identifies a write by its
// client and its number among that client's writes. The nodes record the attempts in a shared journal, from which they
// and their parent derive the same numbers.
import type { ByteString } from '../bytes/byte-string.ts';

/**
 * The first two are the kill points, and the next two the faults of a client's link.
 * `late-request`: the connection closes, and the request is executed after the next write with other content that changes
 * one of its keys.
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

export interface SweepTarget {
  point: SweepPoint;
  /** The name of the client. All connections without a name are the client with the empty name. */
  client: string;
  nth: number;
  /** A fault after the execution passes over the attempts that change no key. */
  awaitsChange: boolean;
}

/** A write at its arrival. A transaction is one write. */
export interface ArrivedWrite {
  /** Identifies the attempt in later records. */
  id: string;
  client: string;
  command: string;
  /** The command with its arguments, abridged. */
  text: string;
  /** The distinct keys that it names, unabridged and sorted. */
  keys: readonly ByteString[];
  /** A hash of its content. */
  fingerprint: number | undefined;
  /** Only selected writes are numbered. */
  isSelected: boolean;
}

/** The keys that an entry has changed, apart from those that expired. */
export type ChangedKeys = readonly ByteString[] | 'all';

export type JournalRecord =
  | ({ type: 'arrived' } & ArrivedWrite)
  /** The follower `from` sends the write to the leader, at this offset in its next `Propose`. */
  | { type: 'forwarded'; id: string; from: number; offset: number }
  /** `changed` is absent if the node has not applied the write. `isRejected`: it has not even proposed it. */
  | { type: 'ended'; id: string; changed?: ChangedKeys; isRejected?: boolean }
  | { type: 'struck'; id: string }
  /** A client has sent a script, or a command on keys that a node lacks. Unlike a request's report, this is never dropped. */
  | { type: 'unsupported'; command: string };

/** The journal that all armed nodes share. Its calls are synchronous, and do nothing once the parent has taken it. */
export interface SweepJournal {
  append(record: JournalRecord): void;
  /** Returns the records of all nodes that no earlier call has returned. */
  readNew(): JournalRecord[];
}

export interface Attempt extends ArrivedWrite {
  /** The number of its write among the selected writes of its client, from 1. It is 0 if the write is not selected. */
  nth: number;
  forwarded?: { from: number; offset: number };
  hasEnded: boolean;
  isRejected?: boolean;
  changed?: ChangedKeys;
}

export function hasChanged(changed: ChangedKeys | undefined): boolean {
  return changed !== undefined && changed.length > 0;
}

/** The attempts of a journal. */
export class Attempts {
  /** In the order of their arrival. */
  readonly all: Attempt[] = [];
  struck: Attempt | undefined;
  /** The first write with other content that changed a key of the struck one after the strike. */
  overtaking: Attempt | undefined;
  readonly unsupported = new Set<string>();
  readonly #byId = new Map<string, Attempt>();
  readonly #lastOfClient = new Map<string, Attempt>();

  constructor(records: readonly JournalRecord[] = []) {
    this.add(records);
  }

  get(id: string): Attempt | undefined {
    return this.#byId.get(id);
  }

  add(records: readonly JournalRecord[]): void {
    for (const record of records) {
      if (record.type === 'arrived') this.#number(record);
      else if (record.type === 'unsupported') this.unsupported.add(record.command);
      else this.#update(record);
    }
  }

  /** A write keeps its predecessor's number if that had the same command and keys and changed nothing, as a poll does. */
  #number(write: ArrivedWrite): void {
    const attempt: Attempt = { ...write, nth: 0, hasEnded: false };
    this.all.push(attempt);
    this.#byId.set(write.id, attempt);
    if (!write.isSelected) return;
    const last = this.#lastOfClient.get(write.client);
    const isPoll = last?.hasEnded && !hasChanged(last.changed) && hasSameCommand(last, write);
    attempt.nth = (last?.nth ?? 0) + (isPoll ? 0 : 1);
    this.#lastOfClient.set(write.client, attempt);
  }

  #update(record: Exclude<JournalRecord, { type: 'arrived' | 'unsupported' }>): void {
    const attempt = this.get(record.id);
    if (attempt === undefined) return;
    if (record.type === 'struck') this.struck ??= attempt;
    else if (record.type === 'forwarded') attempt.forwarded = { from: record.from, offset: record.offset };
    else {
      attempt.hasEnded = true;
      attempt.isRejected = record.isRejected === true;
      if (record.changed !== undefined) attempt.changed = record.changed;
      if (this.struck !== undefined && overtakes(attempt, this.struck)) this.overtaking ??= attempt;
    }
  }
}

/** Returns whether two writes have the same command and keys. Their values may differ. */
export function hasSameCommand(
  left: Pick<ArrivedWrite, 'command' | 'keys'>,
  right: Pick<ArrivedWrite, 'command' | 'keys'>,
): boolean {
  return (
    left.command === right.command &&
    left.keys.length === right.keys.length &&
    left.keys.every((key, at) => key === right.keys[at])
  );
}

/** A write that names no key, such as FLUSHALL, concerns every key. */
function overtakes({ changed, fingerprint }: Attempt, late: Attempt): boolean {
  if (changed === undefined || changed.length === 0 || fingerprint === late.fingerprint) return false;
  return changed === 'all' || late.keys.length === 0 || changed.some((key) => late.keys.includes(key));
}
