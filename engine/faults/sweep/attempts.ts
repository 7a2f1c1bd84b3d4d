// The state of one run of a sweep, as the records of its journal describe it.

import type { ArrivedWrite, JournalChanges, JournalRecord } from '../../protocol/control/sweep.ts';

export interface Attempt extends ArrivedWrite {
  /** The earlier attempt of the same write, if this one is a resend or a poll. */
  repeats?: Attempt;
  /** It has the content of its client's previous write, which had ended without a change. */
  isPoll: boolean;
  /** It arrived after the fault had struck. */
  isAfterStrike: boolean;
  hasEnded: boolean;
  isRejected: boolean;
  /** Present once the write has been applied. */
  changed?: JournalChanges;
}

export function hasChanged({ changed }: Attempt): boolean {
  return changed !== undefined && changed.length > 0;
}

export class Attempts {
  /** In the order of their arrival. */
  readonly all: Attempt[] = [];
  /** The applied attempts in the order of their results. A resend that only repeated a result is not among them. */
  readonly results: Attempt[] = [];
  readonly pending = new Set<Attempt>();
  readonly unsupported = new Set<string>();
  struck: Attempt | undefined;
  /** The node of the struck attempt has exited or paused before that attempt ended. */
  isStruckAbandoned = false;
  readonly #byId = new Map<string, Attempt>();
  readonly #bySequence = new Map<string, Attempt>();
  readonly #appliedSequences = new Set<string>();
  readonly #lastOfClient = new Map<string, Attempt>();
  readonly #incarnations = new Map<number, number>();
  /** By node, and then by the offset in its `Propose`. */
  readonly #forwarded = new Map<number, Map<number, Attempt>>();

  constructor(records: readonly JournalRecord[] = []) {
    this.add(records);
  }

  get(id: string): Attempt | undefined {
    return this.#byId.get(id);
  }

  /** Returns how many processes of the node have been armed. */
  incarnationOf(node: number): number {
    return this.#incarnations.get(node) ?? 0;
  }

  /** Returns the pending attempts that a node has forwarded since the previous call, by their offset. */
  takeForwarded(node: number): [number, Attempt][] {
    const forwarded = [...(this.#forwarded.get(node) ?? [])];
    this.#forwarded.delete(node);
    return forwarded.filter(([, attempt]) => !attempt.hasEnded);
  }

  add(records: readonly JournalRecord[]): void {
    for (const record of records) this.#add(record);
  }

  #add(record: JournalRecord): void {
    switch (record.type) {
      case 'armed':
        this.#incarnations.set(record.node, this.incarnationOf(record.node) + 1);
        this.#forwarded.delete(record.node);
        return;
      case 'unavailable':
        this.isStruckAbandoned ||= this.struck?.node === record.node && !this.struck.hasEnded;
        return;
      case 'arrived':
        this.#arrive(record.write);
        return;
      case 'forwarded':
        this.#forward(record.id, record.offset);
        return;
      case 'ended':
        this.#end(record);
        return;
      case 'struck':
        this.struck ??= this.get(record.id);
        return;
      case 'unsupported':
        this.unsupported.add(record.command);
    }
  }

  #arrive(write: ArrivedWrite): void {
    const isAfterStrike = this.struck !== undefined;
    const attempt: Attempt = { ...write, isPoll: false, isAfterStrike, hasEnded: false, isRejected: false };
    this.all.push(attempt);
    this.pending.add(attempt);
    this.#byId.set(write.id, attempt);
    if (!write.isSelected) return;
    const resent = write.sequence === undefined ? undefined : this.#bySequence.get(write.sequence);
    const previous = this.#lastOfClient.get(write.client);
    const repeats = resent ?? (previous !== undefined && isPollOf(write, previous) ? previous : undefined);
    if (repeats !== undefined) {
      attempt.repeats = repeats;
      // The retry of a write that the node rejected stands for that write.
      attempt.isPoll = repeats === resent || repeats.isRejected ? repeats.isPoll : true;
    }
    if (write.sequence !== undefined) this.#bySequence.set(write.sequence, attempt);
    this.#lastOfClient.set(write.client, attempt);
  }

  #forward(id: string, offset: number): void {
    const attempt = this.get(id);
    if (attempt === undefined) return;
    const ofNode = this.#forwarded.get(attempt.node) ?? new Map<number, Attempt>();
    this.#forwarded.set(attempt.node, ofNode.set(offset, attempt));
  }

  /** The leader and the follower that forwarded a write can both report its result. */
  #end({ id, changed, isRejected = false }: Extract<JournalRecord, { type: 'ended' }>): void {
    const attempt = this.get(id);
    if (attempt === undefined || attempt.hasEnded) return;
    attempt.hasEnded = true;
    attempt.isRejected = isRejected;
    this.pending.delete(attempt);
    if (changed === undefined) return;
    attempt.changed = changed;
    const { sequence } = attempt;
    if (sequence === undefined || !this.#appliedSequences.has(sequence)) this.results.push(attempt);
    if (sequence !== undefined) this.#appliedSequences.add(sequence);
  }
}

function isPollOf(write: ArrivedWrite, previous: Attempt): boolean {
  const wasUnchanged = previous.isRejected || previous.changed?.length === 0;
  return wasUnchanged && !write.isPipelined && write.content === previous.content;
}
