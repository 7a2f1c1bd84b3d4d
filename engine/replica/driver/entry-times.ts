// When each entry of the log was received, sent, synced, acknowledged, committed and applied. Nothing is kept for an
// entry: each of these indexes is recorded with the time whenever it has risen. An entry's times are looked up on
// demand, because users inspect a few entries and the node writes millions.

import type { Clock } from '../../platform/clock.ts';
import type { EntryBatch, EntryLife, EntryMoment, EntrySteps } from '../../protocol/control/entry-view.ts';
import type { Raft } from '../../raft/raft.ts';
import type { Entry, NodeId, RaftEvent } from '../../raft/types.ts';
import { wallOffsetOf } from './wall-offset.ts';

const NOTES_START = 64;
const NOTES_MIN = 4096;
const NOTES_MAX = 32_768;
/** For so long, if that takes no more than NOTES_MAX. */
const KEPT_MS = 60_000;

/** An index that rises, and when it did: the last NOTES_MIN times, and those of the last minute. */
export class RisingIndex {
  /** Ring buffers. */
  #indexes = new Float64Array(NOTES_START);
  #times = new Float64Array(NOTES_START);
  /** Notes since the start; the oldest that is kept is `#first`. */
  #end = 0;
  #first = 0;
  #unknownTo: number;
  #last: number;

  /** `unknownTo`: what is noted up to there has no time, because it has been there before. */
  constructor(start: number, unknownTo = start) {
    this.#unknownTo = Math.max(start, unknownTo);
    this.#last = start;
  }

  get last(): number {
    return this.#last;
  }

  /** Up to here no time is known. */
  get unknownTo(): number {
    return this.#unknownTo;
  }

  note(index: number, now: number): void {
    if (index <= this.#last) return;
    this.#last = index;
    if (index <= this.#unknownTo) return;
    if (this.#end - this.#first === this.#times.length && !this.#grow(now)) {
      this.#unknownTo = this.#indexAt(this.#first);
      this.#first += 1;
    }
    const place = this.#end++ % this.#times.length;
    this.#indexes[place] = index;
    this.#times[place] = now;
  }

  /** False: the oldest note may go. */
  #grow(now: number): boolean {
    const size = this.#times.length;
    const isEnough = size >= NOTES_MIN && this.#timeAt(this.#first) < now - KEPT_MS;
    if (size === NOTES_MAX || isEnough) return false;
    const [indexes, times] = [new Float64Array(2 * size), new Float64Array(2 * size)];
    for (let note = this.#first; note < this.#end; note++) {
      indexes[note % indexes.length] = this.#indexAt(note);
      times[note % times.length] = this.#timeAt(note);
    }
    this.#indexes = indexes;
    this.#times = times;
    return true;
  }

  /** What comes after `index` is gone. */
  truncate(index: number): void {
    this.#unknownTo = Math.min(this.#unknownTo, index);
    if (index >= this.#last) return;
    while (this.#end > this.#first && this.#indexAt(this.#end - 1) > index) this.#end -= 1;
    // The note that was cut also dated the entries before `index`: they keep its time.
    const noted = this.#end > this.#first ? this.#indexAt(this.#end - 1) : this.#unknownTo;
    if (noted < index) this.#indexes[this.#end++ % this.#indexes.length] = index;
    this.#last = index;
  }

  /** Undefined: not there yet. Null: the time is not known. */
  timeOf(index: number): EntryMoment | undefined {
    if (index > this.#last) return undefined;
    if (index <= this.#unknownTo) return null;
    let [low, high] = [this.#first, this.#end - 1];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (this.#indexAt(middle) < index) low = middle + 1;
      else high = middle;
    }
    return this.#timeAt(low);
  }

  /** What was noted from `time` on. Notes of one millisecond are put together, with the time of the last. */
  since(time: number): EntryBatch[] {
    let note = this.#end;
    while (note > this.#first && this.#timeAt(note - 1) >= time) note -= 1;
    const batches: EntryBatch[] = [];
    let before = note > this.#first ? this.#indexAt(note - 1) : this.#unknownTo;
    for (; note < this.#end; note++) {
      const [index, at] = [this.#indexAt(note), this.#timeAt(note)];
      if (note + 1 < this.#end && Math.floor(this.#timeAt(note + 1)) === Math.floor(at)) continue;
      batches.push([before + 1, index, at]);
      before = index;
    }
    return batches;
  }

  #indexAt(note: number): number {
    return this.#indexes[note % this.#indexes.length] as number;
  }

  #timeAt(note: number): number {
    return this.#times[note % this.#times.length] as number;
  }
}

interface FollowerTimes {
  sent: RisingIndex;
  acknowledged: RisingIndex;
}

export class EntryTimes {
  readonly #clock: Clock;
  readonly #raft: Raft;
  readonly #received: RisingIndex;
  readonly #synced: RisingIndex;
  readonly #committed: RisingIndex;
  readonly #applied: RisingIndex;
  readonly #followers = new Map<NodeId, FollowerTimes>();
  /** In which this node last led. */
  #leaderTerm = 0;

  constructor(clock: Clock, raft: Raft) {
    this.#clock = clock;
    this.#raft = raft;
    const { log } = raft;
    this.#received = new RisingIndex(log.lastIndex);
    this.#synced = new RisingIndex(log.stableIndex);
    // A node that starts again hears anew what is committed of its log, and applies all of it again.
    this.#committed = new RisingIndex(log.commitIndex, log.lastIndex);
    this.#applied = new RisingIndex(log.lastApplied, log.lastIndex);
  }

  happened(events: readonly RaftEvent[]): void {
    for (const event of events) {
      if (event.type === 'logTruncated') this.#truncate(event.fromIndex - 1);
    }
  }

  #truncate(index: number): void {
    for (const series of [this.#received, this.#synced, this.#committed, this.#applied])
      series.truncate(index);
    for (const { sent, acknowledged } of this.#followers.values()) {
      sent.truncate(index);
      acknowledged.truncate(index);
    }
  }

  /** Records all indexes. Call it when an iteration begins, and before its replies are sent. */
  note(): void {
    const now = this.#clock.now();
    this.noteReplication(now);
    this.#applied.note(this.#raft.log.lastApplied, now);
  }

  /** Records that a batch is durable up to its last entry. Call it before the acknowledgement is sent. */
  noteSynced({ index, term }: Pick<Entry, 'index' | 'term'>): void {
    const now = this.#clock.now();
    this.noteReplication(now);
    if (this.#raft.log.entryAt(index)?.term === term) this.#synced.note(index, now);
  }

  /** Records all indexes except the applied index. Call it before entries are sent or written. */
  noteReplication(now: number = this.#clock.now()): void {
    const { log, role, currentTerm, followers } = this.#raft;
    // A snapshot may have replaced a longer log.
    if (log.lastIndex < this.#received.last) this.#truncate(log.lastIndex);
    this.#received.note(log.lastIndex, now);
    this.#synced.note(log.stableIndex, now);
    this.#committed.note(log.commitIndex, now);
    if (role !== 'leader') return;
    if (currentTerm !== this.#leaderTerm) this.#followers.clear();
    this.#leaderTerm = currentTerm;
    for (const { id, state, nextIndex, matchIndex, pendingSnapshotIndex } of followers) {
      let times = this.#followers.get(id);
      if (times === undefined) {
        // What was committed before reached the followers under another leader, and perhaps what this node had at its start.
        const series = () => new RisingIndex(log.commitIndex, this.#received.unknownTo);
        times = { sent: series(), acknowledged: series() };
        this.#followers.set(id, times);
      }
      // What a snapshot stands for is never sent as entries.
      if (state === 'snapshot' && pendingSnapshotIndex > times.sent.unknownTo)
        times.sent = new RisingIndex(pendingSnapshotIndex);
      // In other states it is a guess.
      if (state === 'replicate') times.sent.note(nextIndex - 1, now);
      times.acknowledged.note(matchIndex, now);
    }
  }

  /** Returns the wall-clock time at which this node learned of the entry's commit, if it is known. */
  commitTimeOf(index: number): number | undefined {
    this.#committed.note(this.#raft.log.commitIndex, this.#clock.now());
    const time = this.#committed.timeOf(index);
    return typeof time === 'number' ? this.#wallTime()(time) : undefined;
  }

  lifeOf(index: number): EntryLife {
    const wallTime = this.#wallTime();
    return this.#steps((series) => {
      const time = series.timeOf(index);
      return typeof time === 'number' ? wallTime(time) : time;
    });
  }

  /** How far entries came from `time` on, which is of the monotonic clock. */
  since(time: number): EntrySteps<readonly EntryBatch[]> {
    const wallTime = this.#wallTime();
    return this.#steps((series) => {
      const batches = series.since(time).map(([first, last, at]) => [first, last, wallTime(at)] as const);
      return batches.length === 0 ? undefined : batches;
    });
  }

  /** To the microsecond. */
  #wallTime(): (time: number) => number {
    const offset = wallOffsetOf(this.#clock);
    return (time) => Math.round((time + offset) * 1000) / 1000;
  }

  /** Steps of which there is nothing to say are left out. */
  #steps<T>(of: (series: RisingIndex) => T | undefined): EntrySteps<T> {
    const step = <Name extends string>(name: Name, series: RisingIndex): Partial<Record<Name, T>> => {
      const said = of(series);
      return said === undefined ? {} : ({ [name]: said } as Record<Name, T>);
    };
    return {
      ...step('received', this.#received),
      ...step('synced', this.#synced),
      ...step('committed', this.#committed),
      ...step('applied', this.#applied),
      followers: [...this.#followers].map(([id, { sent, acknowledged }]) => ({
        ...{ id, ...step('sent', sent), ...step('acknowledged', acknowledged) },
      })),
    };
  }
}
