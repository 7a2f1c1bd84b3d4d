// A node's part in one run of a sweep: it records each write in the journal, and strikes the target.

import type { ChangedKeys } from '../../kv/change-history.ts';
import type { ClientFault } from '../../protocol/control/client-fault.ts';
import type { SweepTrigger } from '../../protocol/control/kill-point.ts';
import type { JournalRecord, SweepJournal, SweepTarget } from '../../protocol/control/sweep.ts';
import { MISSING_COMMANDS } from '../../protocol/redis/missing-commands.ts';
import type { ArmedWrites, FaultParts } from '../fault-parts.ts';
import type { FollowedRequest } from '../followed-request.ts';
import { mayChange } from '../key-selection.ts';
import type { RequestDetails } from '../reports/request-details.ts';
import { type Attempt, Attempts } from './attempts.ts';
import { latePlaces, mayBePlace } from './late-places.ts';
import { spellKey } from './shape.ts';
import { SweepKill } from './sweep-kill.ts';
import { TargetMatcher } from './target-matcher.ts';

/**
 * A node that waits for another's record reads the journal at this interval, because the parent may be blocked and the
 * peers cut off. The interval changes how long the wait takes, and never the order of the writes.
 */
const POLL_MS = 2;

export class SweepRun implements ArmedWrites {
  /** Null unless the target's fault is a kill. */
  readonly loopHook: SweepKill | null = null;
  readonly #parts: FaultParts;
  readonly #trigger: SweepTrigger;
  readonly #target: SweepTarget | null;
  readonly #journal: SweepJournal;
  readonly #attempts = new Attempts();
  readonly #matcher: TargetMatcher | null;
  /** The start of this process's attempt IDs. */
  readonly #idPrefix: string;
  #attemptCount = 0;
  #isStopped = false;

  constructor(parts: FaultParts, trigger: SweepTrigger) {
    const { target, tokenPath } = trigger;
    const node = parts.node.raft.id;
    this.#parts = parts;
    this.#trigger = trigger;
    this.#target = target;
    this.#journal = parts.host.journalOf(tokenPath);
    this.#record({ type: 'armed', node });
    this.#idPrefix = `${node}.${this.#attempts.incarnationOf(node)}`;
    const matcher = target && new TargetMatcher(target, this.#attempts);
    this.#matcher = matcher;
    if (matcher === null || (target?.point !== 'before-replication' && target?.point !== 'after-commit'))
      return;
    this.loopHook = new SweepKill(parts, target.point, tokenPath, {
      matcher,
      takeForwarded: (from) => this.#read().takeForwarded(from),
      applied: (attempt, changed) => this.#recordResult(attempt, changed),
      struck: ({ id }) => this.#record({ type: 'struck', id }),
    });
  }

  take(request: FollowedRequest, details: RequestDetails): void {
    const attempt = this.#arrive(request, details);
    const point = this.#target?.point;
    const mayBeTarget = this.#matcher?.mayBeTarget(attempt) === true;
    if (point === 'lose-request' && mayBeTarget && this.#claim(attempt)) {
      this.#notify('lose-request');
      request.lose();
    } else if (
      point === 'late-request' &&
      mayBeTarget &&
      this.#parts.canHold(request) &&
      this.#claim(attempt)
    ) {
      this.#delay(request, attempt);
    } else if (point === 'late-request' && mayBePlace(attempt, this.#attempts)) {
      this.#follow(request, attempt);
      request.executeAlone((resume) => this.#when(() => !this.#precedesLateRequest(attempt), resume));
    } else {
      this.#follow(request, attempt);
      if (mayBeTarget) request.executeAlone();
      else request.execute();
    }
  }

  rejected(command: string): void {
    if (MISSING_COMMANDS.has(command) && !this.#attempts.unsupported.has(command))
      this.#record({ type: 'unsupported', command });
  }

  stop(): void {
    this.#isStopped = true;
    this.loopHook?.stop();
  }

  #arrive(request: FollowedRequest, details: RequestDetails): Attempt {
    const id = `${this.#idPrefix}.${++this.#attemptCount}`;
    const { clientName: client, text } = details.description;
    const write = {
      id,
      node: this.#parts.node.raft.id,
      client,
      text,
      ...details.describeWrite(),
      isPipelined: request.isPipelined,
      isSelected: mayChange(details.keys, this.#trigger.keys),
    };
    this.#record({ type: 'arrived', write });
    // After the parent has taken the journal, it returns no record.
    if (this.#attempts.get(id) === undefined) this.#attempts.add([{ type: 'arrived', write }]);
    return this.#attempts.get(id) as Attempt;
  }

  /** Records the progress of the write, and strikes it if its result makes it the target. */
  #follow(request: FollowedRequest, attempt: Attempt): void {
    const { id } = attempt;
    let isRejected = true;
    request.listener = {
      forwarded: (offset) => {
        isRejected = false;
        if (this.loopHook !== null && this.#matcher?.isAlike(attempt))
          this.#record({ type: 'forwarded', id, offset });
      },
      appended: (entry) => {
        isRejected = false;
        this.loopHook?.appended(attempt, entry);
      },
      applied: ({ changedKeys }) => {
        this.#recordResult(attempt, changedKeys);
        if (this.#matcher?.isTarget(attempt)) this.#strikeResult(request, attempt);
      },
      answered: () => {
        if (!attempt.hasEnded) this.#record({ type: 'ended', id, isRejected });
      },
    };
  }

  #strikeResult(request: FollowedRequest, attempt: Attempt): void {
    if (this.#target?.point === 'lose-reply' && this.#claim(attempt)) {
      this.#notify('lose-reply');
      request.loseReply();
    } else if (this.loopHook?.isAwaiting(attempt)) {
      request.discardReply();
    }
  }

  /** Closes the connection, and executes the write at its place. */
  #delay(request: FollowedRequest, attempt: Attempt): void {
    this.#notify('hold-request');
    request.hold();
    request.disconnect();
    const isOver = (): boolean => this.#isStopped || this.#attempts.isStruckAbandoned;
    this.#when(
      () => isOver() || this.#latePlace() !== undefined,
      () => {
        if (isOver()) {
          request.drop();
          return;
        }
        this.#notify('hold-request', true);
        this.#follow(request, attempt);
        request.release();
        request.execute();
      },
    );
  }

  #latePlace(): Attempt | undefined {
    return latePlaces(this.#attempts)[(this.#target?.place ?? 1) - 1];
  }

  /** Returns whether the late request is still to be executed after this write, whose reply must wait for that. */
  #precedesLateRequest(attempt: Attempt): boolean {
    const { struck, isStruckAbandoned } = this.#attempts;
    return !this.#isStopped && !isStruckAbandoned && !struck?.hasEnded && this.#latePlace() === attempt;
  }

  /** Calls `run` as soon as the journal meets the condition. */
  #when(isMet: () => boolean, run: () => void): void {
    this.#read();
    if (isMet()) run();
    else this.#parts.node.clock.after(POLL_MS, () => this.#when(isMet, run));
  }

  #claim({ id }: Attempt): boolean {
    if (!this.#parts.host.claim(this.#trigger.tokenPath)) return false;
    this.#record({ type: 'struck', id });
    return true;
  }

  #notify(fault: ClientFault, isRelease = false): void {
    this.#parts.onStrike({ fault, isRelease });
  }

  #recordResult({ id, hasEnded }: Attempt, keys: ChangedKeys): void {
    if (!hasEnded) this.#record({ type: 'ended', id, changed: keys === 'all' ? keys : keys.map(spellKey) });
  }

  #record(record: JournalRecord): void {
    this.#journal.append(record);
    this.#read();
  }

  #read(): Attempts {
    this.#attempts.add(this.#journal.readNew());
    return this.#attempts;
  }
}
