// Chooses the revision at which a recovered cluster begins. [W15]
//
// The last revision of the lost cluster is unknown, and the source can be older than any number of earlier recoveries. Only
// the time orders all of them, so the revision follows the clock, at a rate that no cluster sustains.
import { UsageError } from '../../shared/usage-error.ts';

const REVISIONS_PER_MS = 100;
const EPOCH_MS = Date.UTC(2024, 0, 1);
/** Used if the source is ahead of the clock. Exceeds the entries that a cluster commits in a day at 10,000 writes per second. */
const BUMP_WITHOUT_CLOCK = 1_000_000_000;
/** An index has 48 bits, and the rest of that range is left for new entries. */
export const REVISION_MAX = 250_000_000_000_000;

/** `bump` is the value of --bump-revision. Throws a UsageError if the revision would be too large. */
export function chooseRevision(highestIndex: number, bump: number | undefined, nowMs: number): number {
  const byClock = (nowMs - EPOCH_MS) * REVISIONS_PER_MS;
  const isByClock = bump === undefined && byClock > Math.max(highestIndex, BUMP_WITHOUT_CLOCK);
  const revision = isByClock ? byClock : highestIndex + (bump ?? BUMP_WITHOUT_CLOCK);
  if (revision <= REVISION_MAX) return revision;
  const remedy = isByClock
    ? 'Correct the system clock, or pass --bump-revision'
    : 'Pass a smaller --bump-revision';
  throw new UsageError(`the new revision ${revision} is too large. ${remedy}`);
}
