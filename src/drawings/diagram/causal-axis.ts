// The time axis of an election or a write. A timeout can be 1,000 times as long as a vote, so the axis keeps only the order of events.
// The position of an event depends on earlier events alone, and therefore stays in place while later ones arrive.

/** Distances, as multiples of the width of one arrow. */
const GAP = { event: 0.04, start: 0.9, end: 0.6 };
/** A longer drawing gets this much more room at a time. */
const EXTENSION = 3;

export interface CausalAxis {
  /** Returns the left edge for a time before the first event, and `end` for a time after the last. */
  xOf(at: number): number;
  /** The x coordinate at which the lanes end. */
  end: number;
}

/** Places the event at `at` at least `gap` after the event at `after`, by default the previous one. */
export interface Constraint {
  at: number;
  gap: number;
  after?: number | undefined;
}

/** `reserved` is the expected width of a drawing that still grows. With null, the events fill the axis. */
export function causalAxis(
  constraints: readonly Constraint[],
  reserved: number | null,
  left: number,
  right: number,
): CausalAxis {
  const offsets = new Map<number, number>();
  let last = GAP.start;
  for (const { at, gap, after } of constraints.toSorted((a, b) => a.at - b.at)) {
    if (offsets.size > 0 && after !== at)
      last = Math.max(last + GAP.event, (offsets.get(after ?? at) ?? last) + gap);
    offsets.set(at, last);
  }
  const used = last + GAP.end;
  const total =
    reserved !== null ? reserved + Math.max(0, Math.ceil((used - reserved) / EXTENSION)) * EXTENSION : used;
  const toPixels = (offset: number): number => left + (offset / total) * (right - left);
  const [times, places] = [[...offsets.keys()], [...offsets.values()].map(toPixels)];
  const end = toPixels(used);
  const xOf = (at: number): number => {
    const next = times.findIndex((each) => each >= at);
    if (next < 0) return times.length === 0 && Number.isFinite(at) ? left : end;
    if (times[next] === at) return places[next] ?? end;
    if (next === 0) return left;
    const [low = 0, high = 0] = times.slice(next - 1, next + 1);
    const [from = 0, to = 0] = places.slice(next - 1, next + 1);
    return from + ((at - low) / (high - low)) * (to - from);
  };
  return { xOf, end };
}
