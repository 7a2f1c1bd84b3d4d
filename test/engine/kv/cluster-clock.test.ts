// What time it is for the cluster, under clocks that jump, for a moment or for good.
import { describe, expect, it } from 'vitest';
import { ClusterClock } from '../../../engine/kv/cluster-clock.ts';

const T = 1_700_000_000_000;
const HOUR = 3_600_000;
const YEAR = 365 * 24 * HOUR;

/** Nodes whose machines started at different moments, in one time that passes. */
function world(count: number) {
  let elapsed = 0;
  const nodes = Array.from({ length: count }, (_, at) => ({ id: at + 1, error: 0, clock: null as unknown }));
  const start = (id: number, wasAheadMs = 0): ClusterClock =>
    new ClusterClock({
      wasAheadMs,
      wallClock: () => T + elapsed + (nodes[id - 1]?.error ?? 0),
      elapsedClock: () => elapsed + id * 777.25,
    });
  const clocks = nodes.map(({ id }) => start(id));
  return {
    clocks,
    pass: (ms: number) => {
      elapsed += ms;
    },
    /** The clock of the node's machine is off by so much. */
    set: (id: number, error: number) => {
      (nodes[id - 1] as { error: number }).error = error;
    },
    restart: (id: number) => {
      clocks[id - 1] = start(id, clocks[id - 1]?.ownAheadMs);
    },
    /** A heartbeat to all others, or votes from them. */
    talk: (from: number, to: readonly number[]) => {
      for (const id of to) clocks[id - 1]?.heard(from, (clocks[from - 1] as ClusterClock).clocks());
    },
    of: (id: number) => clocks[id - 1] as ClusterClock,
  };
}

describe('[K7] the time of the cluster', () => {
  it.each([10, HOUR])(
    'a clock that was put right %i ms before the end moves nothing at the next start',
    (ms) => {
      const { pass, set, of, restart } = world(1);
      set(1, -2 * HOUR);
      restart(1);
      of(1).lead();
      set(1, 0);
      pass(ms);
      for (const _ of [1, 2]) {
        const before = of(1).now();
        restart(1);
        pass(5000);
        of(1).atLeast(before);
        of(1).lead();
        expect(of(1).now()).toBe(before + 5000);
      }
    },
  );

  it('a clock that jumps, for a moment or for good, moves nothing', () => {
    const { pass, set, of } = world(1);
    of(1).lead();
    for (const error of [HOUR, 0, YEAR, -YEAR]) {
      set(1, error);
      const before = of(1).now();
      pass(10);
      expect(of(1).now()).toBe(before + 10);
    }
    pass(2 * HOUR);
    expect(of(1).now()).toBe(T + 40 + 2 * HOUR);
  });

  it('goes on under a leader whose clock is wrong, even if it has just started', () => {
    const { pass, set, restart, talk, of } = world(3);
    of(1).lead();
    talk(1, [2, 3]);
    pass(500);
    set(2, YEAR);
    restart(2);
    talk(3, [2]); // its vote
    of(2).lead();
    expect(of(2).now()).toBe(T + 500);
    pass(HOUR);
    talk(3, [2]);
    expect(of(2).now()).toBe(T + 500 + HOUR);
    expect(of(2).datesAhead).toBe(0);
  });

  it('after a start of all nodes, a majority of clocks says how long nobody was there', () => {
    const { pass, set, restart, talk, of } = world(3);
    of(1).lead();
    pass(HOUR);
    set(2, YEAR);
    for (const id of [1, 2, 3]) restart(id);
    of(2).atLeast(T + 5); // what its log says
    talk(3, [2]);
    of(2).lead();
    expect(of(2).now()).toBe(T + HOUR);
  });

  it('a first leader that was a year ahead costs later dates nothing', () => {
    const { pass, set, restart, talk, of } = world(3);
    set(1, YEAR);
    restart(1);
    of(1).lead();
    talk(1, [2, 3]);
    pass(100);
    talk(3, [2]);
    of(2).lead();
    expect(of(2).now()).toBe(T + YEAR + 100);
    expect(of(2).datesAhead).toBe(-YEAR);
  });

  it('dates are right again at once when clocks were set back for a moment', () => {
    const { pass, set, talk, of } = world(3);
    of(1).lead();
    const datesAheadWith = (error: number) => {
      for (const id of [1, 2, 3]) set(id, error);
      pass(500);
      for (const id of [2, 3]) talk(id, [1]);
      return of(1).datesAhead;
    };
    expect([-HOUR, -2 * HOUR, 0, HOUR, 0].map(datesAheadWith)).toEqual([-HOUR, -2 * HOUR, 0, 0, 0]);
  });

  it('dates follow clocks that are set right, all of them, after a minute', () => {
    const { pass, set, talk, of } = world(3);
    of(1).lead();
    const beat = () => {
      talk(1, [2, 3]);
      talk(2, [1]);
      talk(3, [1]);
    };
    for (const id of [1, 2, 3]) set(id, 8 * HOUR); // the machine slept, and nobody counted
    beat();
    expect(of(1).datesAhead).toBe(0);
    pass(60_000);
    beat();
    expect(of(1).datesAhead).toBe(8 * HOUR);
    expect(of(1).now()).toBe(T + 60_000);
    // One that is wrong alone is outvoted.
    set(1, YEAR);
    beat();
    pass(60_000);
    beat();
    expect(of(1).datesAhead).toBe(8 * HOUR);
  });
});
