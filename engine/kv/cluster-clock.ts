// The cluster's time, as one node knows it. [K7]
//
// It passes by each node's elapsed clock, which never jumps. Nodes tell it to each other with heartbeats and votes, so
// that it goes on under the next leader. Wall clocks may jump or be wrong, and are used for two things only: to begin,
// when no node knows the time, as after a start of the whole cluster; and to translate dates that people give. Both go by
// the clock in the middle of those that were heard.
import type { Clocks, NodeId } from '../raft/types.ts';

export interface ClusterClockOptions {
  /** Milliseconds since 1970 by this machine. */
  wallClock: () => number;
  /** Milliseconds; never jumps, and also counts while the machine sleeps. */
  elapsedClock: () => number;
  /** `ownAheadMs` when this node last ran. */
  wasAheadMs?: number;
}

/** Clocks that differ by less count as equal, because messages between nodes take time too. */
const TOLERANCE_MS = 1000;
/** A wall clock that has jumped ahead counts only after so long, in case it is set back soon. */
const SETTLED_MS = 60_000;

/** All times are kept as their difference from the elapsed clock, which does not change as time passes. */
export class ClusterClock {
  readonly #options: ClusterClockOptions;
  /** The cluster's time; while not `#isKnown`, the earliest that it can be. */
  #time = Number.NEGATIVE_INFINITY;
  #isKnown = false;
  /** This machine's wall clock, as far as it is believed. */
  #wall: number;
  /** What `#wall` was before the clock was last set back. */
  #wallBefore = Number.NEGATIVE_INFINITY;
  /** When the wall clock was first found ahead of `#wall`; null when it is not. */
  #aheadSince: number | null = null;
  readonly #others = new Map<NodeId, { wall: number; heardAt: number }>();

  constructor(options: ClusterClockOptions) {
    this.#options = options;
    this.#wall = options.wallClock() - options.elapsedClock();
  }

  /** The cluster's time is not before `time`, because the log or another node says so. 0: nothing is known. */
  atLeast(time: number): void {
    if (time > 0) this.#time = Math.max(this.#time, time - this.#options.elapsedClock());
  }

  /** This node leads. If it does not know the cluster's time, it begins with the wall clocks. */
  lead(): void {
    if (this.#isKnown) return;
    // What its clock has jumped ahead of the cluster's time before is no time that has passed.
    const { wasAheadMs = 0 } = this.#options;
    const latest = wasAheadMs > 0 ? this.#ownWall() - wasAheadMs : Number.POSITIVE_INFINITY;
    this.#time = Math.max(this.#time, Math.min(this.#agreedWall(), latest));
    this.#isKnown = true;
  }

  /** By how many milliseconds this machine's clock is ahead of the cluster's time, believed or not. For the next start. */
  get ownAheadMs(): number {
    const { wallClock, elapsedClock, wasAheadMs = 0 } = this.#options;
    if (!this.#isKnown) return wasAheadMs;
    const ahead = wallClock() - elapsedClock() - this.#time;
    if (Math.abs(ahead - wasAheadMs) < TOLERANCE_MS) return wasAheadMs;
    return ahead < TOLERANCE_MS ? 0 : Math.ceil(ahead);
  }

  heard(from: NodeId, { time, wall }: Clocks): void {
    const heardAt = this.#options.elapsedClock();
    this.#others.set(from, { wall: wall - heardAt, heardAt });
    this.atLeast(time);
    if (time > 0) this.#isKnown = true;
  }

  /** The clocks to be told to other nodes. As `wall`, a leader tells the one by which it translates dates. */
  clocks({ isLeading = false } = {}): Clocks {
    const elapsed = this.#options.elapsedClock();
    const wall = isLeading ? this.#agreedWall() : this.#ownWall();
    return { time: this.#isKnown ? wholeMs(this.#time + elapsed) : 0, wall: wholeMs(wall + elapsed) };
  }

  /** Whole milliseconds since 1970. */
  now(): number {
    const { wasAheadMs = 0 } = this.#options;
    const time = this.#isKnown ? this.#time : Math.max(this.#time, this.#ownWall() - wasAheadMs);
    return wholeMs(time + this.#options.elapsedClock());
  }

  /** By how many milliseconds the wall clocks are ahead of the cluster's time; 0 unless they have jumped. */
  get datesAhead(): number {
    return this.#isKnown ? datesAheadOf({ time: this.#time, wall: this.#agreedWall() }) : 0;
  }

  /** A wall clock that is set back counts at once: keys then end late rather than early. So does its return. */
  #ownWall(): number {
    const elapsed = this.#options.elapsedClock();
    const wall = this.#options.wallClock() - elapsed;
    const ahead = wall - this.#wall;
    if (ahead < TOLERANCE_MS) this.#aheadSince = null;
    else this.#aheadSince ??= elapsed;
    const isSettled = this.#aheadSince !== null && elapsed - this.#aheadSince >= SETTLED_MS;
    const hasReturned = Math.abs(wall - this.#wallBefore) < TOLERANCE_MS;
    if (ahead <= -TOLERANCE_MS || isSettled || hasReturned) {
      this.#wallBefore =
        ahead < 0 && !hasReturned ? Math.max(this.#wall, this.#wallBefore) : Number.NEGATIVE_INFINITY;
      this.#wall = wall;
      this.#aheadSince = null;
    }
    return this.#wall;
  }

  /** The median of this node's wall clock and those that were heard lately; of two in the middle, the earlier one. */
  #agreedWall(): number {
    const own = this.#ownWall();
    const heardAfter = this.#options.elapsedClock() - SETTLED_MS;
    const walls = [own];
    for (const [from, { wall, heardAt }] of this.#others) {
      if (heardAt < heardAfter) this.#others.delete(from);
      else walls.push(Math.abs(wall - own) < TOLERANCE_MS ? own : wall);
    }
    walls.sort((a, b) => a - b);
    return walls[Math.floor((walls.length - 1) / 2)] as number;
  }
}

/** Rounded to 100 ms, so that it does not change with every heartbeat. */
export function datesAheadOf({ time, wall }: Clocks): number {
  const ahead = wall - time;
  return Math.abs(ahead) < TOLERANCE_MS ? 0 : Math.round(ahead / 100) * 100;
}

/** Whole milliseconds. Adding and subtracting the elapsed clock may have left a whole number a little too small. */
function wholeMs(time: number): number {
  return Math.max(1, Math.floor(time + 0.001));
}
