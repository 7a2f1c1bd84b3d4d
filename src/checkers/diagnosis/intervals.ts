// Measures the heartbeat interval and the election timeout from the requests.
import type { Intervals } from './evidence.ts';
import type { Call, Run } from './run.ts';
import type { Tenure } from './scene.ts';

const SAMPLES_MIN = 5;
/** A request that arrives this soon before an election is too late to prevent it. */
export const TOO_LATE_MS = 10;

/** `tenures` are those that a follower's election timeout ended. Returns nothing if there are too few samples. */
export function measureIntervals(run: Run, tenures: readonly Tenure[]): { intervals?: Intervals } {
  const gaps = heartbeatGaps(run).sort((left, right) => left - right);
  const timeouts = tenures.flatMap(({ calls, successor }) => {
    if (successor === undefined) return [];
    const ages = calls.flatMap(({ to, answer }) =>
      to === successor.node && answer ? successor.t - answer.t : [],
    );
    return ages.filter((ms) => ms >= TOO_LATE_MS);
  });
  const median = gaps[gaps.length >> 1];
  if (median === undefined || gaps.length < SAMPLES_MIN || timeouts.length === 0) return {};
  const shortest = timeouts.reduce((least, ms) => Math.min(least, ms));
  return { intervals: { heartbeatMs: Math.round(median), timeoutMs: Math.round(shortest) } };
}

/** Returns the times between an accepted request and the next one to that follower, if the next one is empty. */
function heartbeatGaps({ calls }: Run): number[] {
  const latest = new Map<string, Call>();
  const gaps: number[] = [];
  for (const call of calls) {
    if (call.type !== 'AppendEntries') continue;
    const key = `${call.term} ${call.to}`;
    const before = latest.get(key);
    if (before?.answer?.isYes && call.end === call.index) gaps.push(call.sent.t - before.sent.t);
    latest.set(key, call);
  }
  return gaps;
}
