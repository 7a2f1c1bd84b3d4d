// Kills the leader at the entry of a sweep's target. Whether a committed entry is the target depends on its result, so the
// leader applies it first, and meanwhile sends no message that could reveal the commit.

import type { ChangedKeys } from '../../kv/change-history.ts';
import type { KillPoint } from '../../protocol/control/kill-point.ts';
import type { Ready } from '../../raft/ready.ts';
import type { Message } from '../../raft/types.ts';
import type { LoopHook } from '../../replica/driver/host-loop.ts';
import type { EntryPosition } from '../../server/requests/connection-hook.ts';
import type { FaultParts } from '../fault-parts.ts';
import type { Attempt } from './attempts.ts';
import type { TargetMatcher } from './target-matcher.ts';

/** The journal of the run. */
interface KillJournal {
  matcher: TargetMatcher;
  takeForwarded(node: number): [number, Attempt][];
  applied(attempt: Attempt, changed: ChangedKeys): void;
  struck(attempt: Attempt): void;
}

interface Candidate extends EntryPosition {
  attempt: Attempt;
}

export class SweepKill implements LoopHook {
  readonly #parts: FaultParts;
  readonly #point: KillPoint;
  readonly #tokenPath: string;
  readonly #journal: KillJournal;
  /** The entries of this leader's term that may be the target. */
  #candidates: Candidate[] = [];
  #unsent: Message[] = [];

  constructor(parts: FaultParts, point: KillPoint, tokenPath: string, journal: KillJournal) {
    this.#parts = parts;
    this.#point = point;
    this.#tokenPath = tokenPath;
    this.#journal = journal;
  }

  appended(attempt: Attempt, entry: EntryPosition): void {
    const { matcher } = this.#journal;
    const mayBeTarget = this.#point === 'after-commit' ? matcher.isAlike(attempt) : matcher.isTarget(attempt);
    if (mayBeTarget && this.#isOwn(entry)) this.#candidates.push({ ...entry, attempt });
  }

  appendedForwarded(from: number, firstIndex: number, lastIndex: number): void {
    const term = this.#parts.node.raft.currentTerm;
    for (const [offset, attempt] of this.#journal.takeForwarded(from))
      if (firstIndex + offset <= lastIndex) this.appended(attempt, { index: firstIndex + offset, term });
  }

  /** Returns whether this leader is killed after the current Ready if the attempt is the target. */
  isAwaiting(attempt: Attempt): boolean {
    return this.#candidates.some((candidate) => candidate.attempt === attempt);
  }

  handle(ready: Ready, execute: (ready: Ready) => void): void {
    this.#candidates = this.#candidates.filter((candidate) => this.#isOwn(candidate));
    if (this.#point === 'before-replication') {
      const [target] = this.#candidates.splice(0);
      if (target === undefined || !this.#kill(target)) execute(ready);
    } else if (this.#hasCommitted()) {
      this.#unsent.push(...ready.messages);
      execute({ ...ready, messages: [] });
      if (!this.#killAtResult() && !this.#hasCommitted()) this.#sendUnsent();
    } else {
      this.#sendUnsent();
      execute(ready);
    }
  }

  stop(): void {
    this.#sendUnsent();
  }

  #isOwn({ term }: EntryPosition): boolean {
    const { role, currentTerm } = this.#parts.node.raft;
    return role === 'leader' && term === currentTerm;
  }

  #hasCommitted(): boolean {
    return this.#candidates.some(({ index }) => index <= this.#parts.node.raft.commitIndex);
  }

  /** Records the results of the applied candidates, and returns whether the node is killed at one of them. */
  #killAtResult(): boolean {
    const { raft, keyspace } = this.#parts.node;
    const applied = this.#candidates.filter(({ index }) => index <= raft.lastApplied);
    this.#candidates = this.#candidates.filter(({ index }) => index > raft.lastApplied);
    for (const { attempt, index } of applied) this.#journal.applied(attempt, keyspace.keysChangedBy(index));
    const target = applied.find(({ attempt }) => this.#journal.matcher.isTarget(attempt));
    return target !== undefined && this.#kill(target);
  }

  #kill({ attempt, index, term }: Candidate): boolean {
    if (!this.#parts.kill(this.#tokenPath, { point: this.#point, index, term })) return false;
    this.#unsent = [];
    this.#journal.struck(attempt);
    return true;
  }

  #sendUnsent(): void {
    if (this.#unsent.length > 0) this.#parts.node.replica.loop.send(this.#unsent.splice(0));
  }
}
