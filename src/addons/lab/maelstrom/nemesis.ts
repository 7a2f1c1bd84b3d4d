// Injects faults into a cluster, one at a time and with a quiet period after each.
//
// The seed determines the order, the lengths and the random choices of the faults. It cannot reproduce a run exactly,
// because the nodes have their own timers.
import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '../../../../engine/platform/random.ts';
import type { MaelstromCluster } from './cluster.ts';
import type { FaultKind } from './types.ts';

/** Longer than the election timeout of the nodes in Maelstrom's tutorial, which is 2 to 4 s. */
const OUTAGE_MS = [4500, 6500] as const;
const HOLD_MS = [300, 900] as const;
const QUIET_MS = [2000, 3500] as const;
/** The run ends without a fault, so that clients can read what survived. */
const FINAL_QUIET_MS = 4000;
/** Shorter runs shorten all periods in proportion. */
const FULL_LENGTH_MS = 20_000;
const LEADER_POLL_MS = 50;

interface Targets {
  cluster: MaelstromCluster;
  leader: number;
  /** The other running nodes, in random order. */
  others: readonly number[];
  /** The size of the largest minority. */
  minority: number;
}

/** Starts a fault and returns the function that ends it, or null if the fault does not apply now. */
type Fault = (targets: Targets) => (() => void) | null;

function split({ cluster }: Targets, group: readonly number[]): ReturnType<Fault> {
  if (cluster.nodeIds.length < 2) return null;
  cluster.partition([group.toSorted((left, right) => left - right)]);
  return () => cluster.partition([]);
}

const FAULTS: Readonly<Record<FaultKind, readonly Fault[]>> = {
  partition: [
    (targets) => split(targets, [targets.leader]),
    (targets) => split(targets, [targets.leader, ...targets.others].slice(0, Math.max(1, targets.minority))),
    (targets) => split(targets, targets.others.slice(0, Math.max(1, targets.minority))),
  ],
  hold: [
    ({ cluster, leader, others: [follower] }) => {
      if (follower === undefined) return null;
      cluster.holdNext(leader, follower, 'AppendEntries');
      return () => {
        cluster.cancelHolds();
        cluster.deliver('all');
      };
    },
  ],
  pause: [
    ({ cluster, leader }) => {
      cluster.pause(leader);
      return () => cluster.stateOf(leader) === 'paused' && cluster.resume(leader);
    },
  ],
  kill: [
    ({ cluster, leader, others, minority }) => {
      if (cluster.nodeIds.length - others.length > minority) return null;
      cluster.kill(leader);
      return () => undefined;
    },
  ],
};

export interface NemesisOptions {
  kinds: readonly FaultKind[];
  seed: number;
  durationMs: number;
  signal: AbortSignal;
}

/** Resolves with the number of injected faults when no further fault fits into the run, or when `signal` is aborted. */
export async function injectFaults(
  cluster: MaelstromCluster,
  { kinds, seed, durationMs, signal }: NemesisOptions,
): Promise<number> {
  const random = new Random(seed).fork('faults');
  const scale = Math.min(1, durationMs / FULL_LENGTH_MS);
  const lastEnd = performance.now() + durationMs - FINAL_QUIET_MS * scale;
  const wait = (ms: number) => sleep(ms, undefined, { signal }).catch(() => undefined);
  const isOver = () => signal.aborted || performance.now() >= lastEnd;
  const all = kinds.flatMap((kind) => FAULTS[kind].map((fault) => ({ kind, fault })));
  // A fault before the first write would only delay the first election.
  const firstAt = performance.now() + durationMs / 4;
  while (!isOver() && cluster.counts.writes === 0 && performance.now() < firstAt) await wait(LEADER_POLL_MS);
  let count = 0;
  while (all.length > 0 && !isOver()) {
    for (const { kind, fault } of random.shuffled(all)) {
      await wait(random.within(QUIET_MS) * scale);
      const lengthMs = random.within(kind === 'hold' ? HOLD_MS : OUTAGE_MS) * scale;
      const running = random.shuffled(cluster.nodeIds).filter((nodeId) => cluster.stateOf(nodeId) === 'up');
      const leader = running.find((nodeId) => nodeId === cluster.leader) ?? running[0];
      if (isOver() || leader === undefined) return count;
      const others = running.filter((nodeId) => nodeId !== leader);
      const end = fault({ cluster, leader, others, minority: Math.floor((cluster.nodeIds.length - 1) / 2) });
      if (end === null) continue;
      count += 1;
      await wait(Math.max(0, Math.min(lengthMs, lastEnd - performance.now())));
      if (!signal.aborted) end();
    }
  }
  return count;
}
