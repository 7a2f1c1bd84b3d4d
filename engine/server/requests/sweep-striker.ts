// A node's part in one run of a sweep: it records each write in the journal, and strikes the target. The node that receives
// the target strikes it with a fault of the client's link. For a kill, the leader asks which entry is the target.

import type { ChangeHistory } from '../../kv/change-history.ts';
import type { Clock } from '../../platform/clock.ts';
import type { ClientFault, SweepStrike } from '../../protocol/control/client-fault.ts';
import type { KillTrigger } from '../../protocol/control/kill-point.ts';
import {
  type Attempt,
  Attempts,
  type ChangedKeys,
  hasChanged,
  type JournalRecord,
  type SweepJournal,
  type SweepTarget,
} from '../../protocol/control/sweep.ts';
import { MISSING_COMMANDS } from '../../protocol/redis/missing-commands.ts';
import { type ArrivedRequest, type IsolatedWrites, mayChange } from './request-interceptor.ts';

/**
 * A node that waits for another's record reads the journal at this interval, because the parent may be blocked and the
 * peers cut off. The interval changes how long the wait takes, and never the order of the writes.
 */
const POLL_MS = 2;

export interface SweepStrikerParts {
  nodeId: number;
  clock: Clock;
  history: ChangeHistory | null;
  journal: SweepJournal;
  keys: KillTrigger['keys'];
  /** Null in a run without a fault. */
  target: SweepTarget | null;
  /** Returns true for only one call on any node. */
  claim(): boolean;
  onStrike(strike: SweepStrike): void;
}

export class SweepStriker implements IsolatedWrites {
  readonly #parts: SweepStrikerParts;
  readonly #attempts = new Attempts();
  /** The latest attempt of the target that this node has appended to its log. */
  #appended: { id: string; index: number } | undefined;
  /** Ends the wait of the late request, if this node holds it. */
  #cancelPoll: (() => void) | undefined;
  #isStopped = false;

  constructor(parts: SweepStrikerParts) {
    this.#parts = parts;
  }

  /** A write that is not selected can still overtake a late request. */
  includes(request: ArrivedRequest): boolean {
    return this.#parts.target?.point === 'late-request' || mayChange(request, this.#parts.keys);
  }

  execute(request: ArrivedRequest): void {
    const { nodeId, keys, target } = this.#parts;
    const { connection, slot } = request;
    const { clientName: client, command, text, fingerprint } = request.description;
    const id = `${nodeId}:${connection.id}:${slot}`;
    const named = [...new Set(request.keys)].sort();
    const isSelected = mayChange(request, keys);
    this.#record({ type: 'arrived', id, client, command, text, keys: named, fingerprint, isSelected });
    const point = this.#isTarget(this.#attempts.get(id)) ? target?.point : undefined;
    if (point === 'lose-request' && this.#claim(id)) {
      this.#sever(request, 'lose-request');
    } else if (point === 'late-request' && this.#claim(id)) {
      this.#delay(id, request);
    } else if (point === 'lose-reply' && !target?.awaitsChange && this.#claim(id)) {
      this.#sever(request, 'lose-reply');
      this.#run(id, request);
    } else {
      this.#run(id, request);
      connection.whenAnswered(slot, () => this.#resume(id, request));
    }
  }

  rejected(command: string): void {
    if (MISSING_COMMANDS.has(command) && !this.#attempts.unsupported.has(command))
      this.#record({ type: 'unsupported', command });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelPoll?.();
  }

  /** Notes that this leader has appended the entries of a follower's `Propose`. */
  appendedForwarded(from: number, firstIndex: number): void {
    const { target } = this.#parts;
    this.#read();
    const attempt = target === null ? undefined : this.#pendingTarget(target);
    if (attempt?.forwarded?.from !== from) return;
    this.#appended = { id: attempt.id, index: firstIndex + attempt.forwarded.offset };
    // The follower's next message has other writes.
    delete attempt.forwarded;
  }

  isTargetEntry(index: number): boolean {
    return this.#appended?.index === index;
  }

  /** Records that this leader is killed at the target's entry. */
  killed(): void {
    if (this.#appended !== undefined) this.#record({ type: 'struck', id: this.#appended.id });
  }

  /** Returns the keys that an applied entry has changed. */
  changedBy(index: number): ChangedKeys {
    const { history } = this.#parts;
    const keys = [];
    for (let position = history?.positionOf(index) ?? -1; ; position++) {
      const change = history?.at(position);
      if (change?.revision !== index) return keys;
      if (change.type === 'flush') return 'all';
      if (!change.expired) keys.push(change.key);
    }
  }

  #pendingTarget({ client, nth }: SweepTarget): Attempt | undefined {
    const attempt = this.#attempts.all.findLast((each) => each.client === client && each.nth === nth);
    return attempt?.hasEnded ? undefined : attempt;
  }

  #isTarget(attempt: Attempt | undefined): boolean {
    const { target } = this.#parts;
    return target !== null && attempt?.client === target.client && attempt.nth === target.nth;
  }

  #claim(id: string): boolean {
    if (!this.#parts.claim()) return false;
    this.#record({ type: 'struck', id });
    return true;
  }

  /** Reports the strike, and closes the connection. */
  #sever({ connection, slot }: ArrivedRequest, fault: ClientFault): void {
    this.#parts.onStrike({ fault, isRelease: false });
    connection.reports?.struck(slot, fault);
    connection.sever(fault === 'lose-reply' ? slot : slot - 1);
  }

  /** Executes the write, and records its progress. */
  #run(id: string, request: ArrivedRequest): void {
    const { connection, slot } = request;
    const { nodeId, target } = this.#parts;
    const isTarget = this.#isTarget(this.#attempts.get(id));
    let isRejected = true;
    connection.progress = {
      forwarded: (offset) => {
        isRejected = false;
        if (isTarget) this.#record({ type: 'forwarded', id, from: nodeId, offset });
      },
      appended: (index) => {
        isRejected = false;
        if (isTarget) this.#appended = { id, index };
      },
      applied: (index) => {
        const changed = this.changedBy(index);
        this.#record({ type: 'ended', id, changed });
        const isDue = isTarget && target?.point === 'lose-reply' && hasChanged(changed);
        if (isDue && this.#claim(id)) this.#sever(request, 'lose-reply');
      },
    };
    connection.whenAnswered(slot, () => {
      connection.progress = null;
      if (this.#attempts.get(id)?.hasEnded) return;
      this.#record({ type: 'ended', id, isRejected });
      if (isTarget) this.#appended = undefined;
    });
    request.execute();
  }

  /** Closes the connection, and executes the write when another has overtaken it. */
  #delay(id: string, request: ArrivedRequest): void {
    const { connection, slot } = request;
    this.#sever(request, 'hold-request');
    const poll = (): void => {
      this.#read();
      if (this.#attempts.overtaking === undefined) {
        this.#cancelPoll = this.#parts.clock.after(POLL_MS, poll);
        return;
      }
      this.#parts.onStrike({ fault: 'hold-request', isRelease: true });
      connection.reports?.released(slot);
      this.#run(id, request);
    };
    this.#cancelPoll = this.#parts.clock.after(POLL_MS, poll);
  }

  /** Lets the write's reply leave and its connection continue, but not before a late request that it has overtaken. */
  #resume(id: string, request: ArrivedRequest): void {
    const { clock, target } = this.#parts;
    this.#read();
    const { struck, overtaking } = this.#attempts;
    if (struck?.id === id && target?.point === 'lose-reply') return;
    const mustWait = target?.point === 'late-request' && overtaking?.id === id && !struck?.hasEnded;
    if (mustWait && !this.#isStopped) clock.after(POLL_MS, () => this.#resume(id, request));
    else request.resume();
  }

  #record(record: JournalRecord): void {
    this.#parts.journal.append(record);
    this.#read();
  }

  #read(): void {
    this.#attempts.add(this.#parts.journal.readNew());
  }
}
