// Plans the faults of a chaos run from its seed. Which nodes are suitable for a fault is known only when it happens, so the
// plan has a random number that will choose one of them.
import { Random } from '../../../engine/platform/random.ts';
import { CHAOS_FAULT_KINDS, type ChaosFault, describeFault } from './fault-kinds.ts';

export interface PlannedFault {
  /** Its place in the schedule, from 1. */
  number: number;
  /** Since the faults began. */
  atMs: number;
  kind: ChaosFault;
  /** True: it affects the leader, if there is one. */
  leader: boolean;
  /** From 0 to below 1: chooses one of the suitable nodes. */
  pick: number;
  durationMs: number;
  /** From 0 to below 1: how much slower a disk is, how many messages are lost, and so on. */
  intensity: number;
  /** For random choices of the fault itself, such as which bit is flipped. */
  seed: number;
}

export interface ScheduleOptions {
  seed: number;
  /** All faults begin before this time. */
  durationMs: number;
  /** Only these kinds. All when absent. */
  kinds?: readonly ChaosFault[] | undefined;
}

/** At first there are no faults, so that the report shows what is normal on this machine. */
export const CALM_MS = 1500;

/** Time between the beginnings of two faults. Often shorter than a fault lasts, so that they overlap. */
const INTERVAL_MS = [200, 3000] as const;
/** The share of faults that follow right after another, while the cluster is still reacting to that one. */
const QUICK_SHARE = 0.2;
const QUICK_INTERVAL_MS = [5, 250] as const;

/** Returns the same schedule for the same options. */
export function drawSchedule({
  seed,
  durationMs,
  kinds = CHAOS_FAULT_KINDS,
}: ScheduleOptions): PlannedFault[] {
  const random = new Random(seed).fork('schedule');
  const weightedKinds = kinds.flatMap((kind) =>
    Array.from({ length: describeFault(kind).weight }, () => kind),
  );
  const planned: PlannedFault[] = [];
  if (weightedKinds.length === 0) return planned;
  for (let atMs = CALM_MS; atMs < durationMs; ) {
    const kind = random.pick(weightedKinds);
    planned.push({
      number: planned.length + 1,
      atMs,
      kind,
      leader: random.chance(0.45),
      pick: random.next(),
      durationMs: random.within(describeFault(kind).durationMs),
      intensity: random.next(),
      seed: random.below(2 ** 31),
    });
    atMs += random.within(random.chance(QUICK_SHARE) ? QUICK_INTERVAL_MS : INTERVAL_MS);
  }
  return planned;
}
