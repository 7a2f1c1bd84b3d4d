// Decides when the throughput is steady enough for a lesson's text to quote it as `$rate`.
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { Question } from './lesson.ts';
import type { LessonCluster } from './run-types.ts';
import type { Instruction } from './script.ts';
import { RATE_SAMPLES, writeRate } from './speed-expectations.ts';

/** The share by which two consecutive rates may differ. */
const DIFFERENCE_MAX = 0.15;
/** After this wait, a text quotes both rates. */
const WAIT_MS_MAX = 15_000;
const POLL_MS = 100;

interface RecentRates {
  latest: number;
  low: number;
  high: number;
  isSettled: boolean;
}

/** Compares the rates of the last two periods of about 2 s. Returns null unless both began after `from`. */
export function recentRates(view: ClusterView, from = 0): RecentRates | null {
  const latest = writeRate(view, from);
  const earlier = writeRate({ ...view, samples: view.samples.slice(0, -RATE_SAMPLES) }, from);
  if (latest === null || earlier === null) return null;
  const [low, high] = [Math.min(earlier, latest), Math.max(earlier, latest)];
  // The edge of a period can move one write to its neighbor.
  return { latest, low, high, isSettled: high - low <= Math.max(1, high * DIFFERENCE_MAX) };
}

/** Returns whether the instruction shows a text with `$rate`. `asked` is the question that an answer explains. */
export function quotesRate(instruction: Instruction, asked: Question | undefined): boolean {
  return textsOf(instruction, asked).some((text) => /\$rate(?![a-zA-Z])/.test(text));
}

function textsOf(instruction: Instruction, asked: Question | undefined): readonly string[] {
  switch (instruction.type) {
    case 'say':
    case 'happened':
      return [instruction.text];
    case 'ask':
      return [instruction.question.ask, ...instruction.question.options];
    case 'answer':
      return asked === undefined ? [] : [asked.because];
    default:
      return [];
  }
}

/** Resolves when the rate since `from` has settled, or the wait is over. Time does not pass in step mode. */
export async function untilRateSettles(
  cluster: Pick<LessonCluster, 'view' | 'now' | 'wait'>,
  from: number,
): Promise<void> {
  const deadline = cluster.now() + WAIT_MS_MAX;
  while (cluster.view().step == null && cluster.now() < deadline) {
    if (recentRates(cluster.view(), from)?.isSettled) return;
    await cluster.wait(POLL_MS);
  }
}
