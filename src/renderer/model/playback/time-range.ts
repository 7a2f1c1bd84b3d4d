// Which part of the tape the timeline shows: zoomed and moved, and never past what there is. Times are milliseconds
// since 1970.

export interface TimeRange {
  spanMs: number;
  /** Its right edge; null: now, whatever the time. */
  to: number | null;
}

export interface Edges {
  from: number;
  to: number;
}

const SPAN_MS_MIN = 100;
const SPAN_MS_MAX = 2 * 3_600_000;
/** What a window shows until somebody zooms. */
export const LIVE_RANGE: TimeRange = { spanMs: 120_000, to: null };

/** A tape that has just begun fills the width all the same. */
const LIVE_SPAN_MS_MIN = 20_000;

/** `tape`: all there is. */
export function edgesOf({ spanMs, to }: TimeRange, tape: Edges): Edges {
  if (to !== null) return { from: to - spanMs, to };
  const recordedMs = Math.max(LIVE_SPAN_MS_MIN, tape.to - tape.from);
  return { from: tape.to - Math.min(spanMs, recordedMs), to: tape.to };
}

/** `factor` times as much; the moment at `share` of the width (0 is the left edge) stays where it is. */
export function zoomed(range: TimeRange, factor: number, share: number, tape: Edges): TimeRange {
  const { from, to } = edgesOf(range, tape);
  const widest = Math.max(SPAN_MS_MAX, tape.to - tape.from);
  const spanMs = Math.min(widest, Math.max(SPAN_MS_MIN, (to - from) * factor));
  // Who zooms beside the last moment means it.
  if (range.to === null && share > 0.9) return { spanMs, to: null };
  const anchor = from + (to - from) * share;
  return within({ spanMs, to: anchor + spanMs * (1 - share) }, tape);
}

/** `byMs` later. */
export function moved(range: TimeRange, byMs: number, tape: Edges): TimeRange {
  const { from, to } = edgesOf(range, tape);
  return within({ spanMs: to - from, to: to + byMs }, tape);
}

/** The same span, moved no further than needed to show `at` with some room around it. */
export function revealing(range: TimeRange, at: number, tape: Edges): TimeRange {
  const { from, to } = edgesOf(range, tape);
  const room = range.spanMs * 0.04;
  if (from + room <= at && at <= to - room) return range;
  const next = at < from + room ? at + range.spanMs * 0.8 : at + range.spanMs * 0.6;
  return within({ ...range, to: next }, tape);
}

function within({ spanMs, to }: TimeRange, tape: Edges): TimeRange {
  const right = Math.max(to ?? tape.to, Math.min(tape.to, tape.from + spanMs));
  return { spanMs, to: Math.min(tape.to, right) };
}

const STEPS_MS = [
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 15_000, 30_000, 60_000],
  ...[120_000, 300_000, 600_000, 900_000, 1_800_000, 3_600_000],
];

/** Round moments, at most `countMax` of them, and how far they are apart. */
export function ticksOf({ from, to }: Edges, countMax: number): { stepMs: number; ticks: number[] } {
  let stepMs = STEPS_MS.find((step) => (to - from) / step <= countMax) ?? 3_600_000;
  while ((to - from) / stepMs > countMax) stepMs *= 2;
  const ticks: number[] = [];
  for (let at = Math.ceil(from / stepMs) * stepMs; at <= to; at += stepMs) ticks.push(at);
  return { stepMs, ticks };
}
