// Chooses the labels of a chart's axes.

const ROUND_SECONDS = [2, 5, 10, 20, 60, 300, 600, 1800];

/** Returns three evenly spaced ages within `spanMs`. The right edge has the fourth label. */
export function timeLabels(spanMs: number): { ageMs: number; text: string }[] {
  const third = spanMs / 3000;
  // Rounding shortens a step by at most a quarter, which keeps the labels apart.
  const unit = ROUND_SECONDS.findLast((seconds) => 3 * seconds <= third) ?? 1;
  const step = Math.floor(third / unit) * unit;
  return [3 * step, 2 * step, step].map((seconds) => ({
    ageMs: seconds * 1000,
    text: step % 60 === 0 ? `−${seconds / 60} min` : `−${seconds} s`,
  }));
}

/** Formats a duration on a value axis: `0.5 ms`, `10 s`. */
export function axisTime(ms: number): string {
  return ms >= 1000 ? `${ms / 1000} s` : `${Math.round(ms * 100) / 100} ms`;
}

export interface ValueAxis {
  ticks: number[];
  /** Returns the height of a value, from 0 at the bottom to 1 at the last tick. */
  shareOf: (value: number) => number;
}

/** An axis with a wide range is linear up to this value. */
const LINEAR_MAX = 100;
/** A logarithmic axis is nearly linear below this value, so that it can start at zero. */
const LOG_UNIT = 10;

/** With `hasWideRange`, a high axis is logarithmic, so that a peak does not flatten the values after it. */
export function valueAxis(highest: number, hasWideRange: boolean): ValueAxis {
  if (!hasWideRange || highest <= LINEAR_MAX) {
    const ticks = valueTicks(highest);
    return { ticks, shareOf: (value) => value / Math.max(...ticks) };
  }
  const decades = Math.ceil(Math.log10(highest));
  const powers = Array.from({ length: decades - 1 }, (_, index) => 10 ** (index + 2));
  return {
    ticks: [0, ...powers],
    shareOf: (value) => Math.log1p(value / LOG_UNIT) / Math.log1p(10 ** decades / LOG_UNIT),
  };
}

/** Returns zero and two round values, of which the second is at least `highest`. */
export function valueTicks(highest: number): number[] {
  const magnitude = 10 ** Math.floor(Math.log10(highest / 2));
  const step = magnitude * ([1, 2, 2.5, 5].find((factor) => 2 * factor * magnitude >= highest) ?? 10);
  return [0, step, 2 * step];
}

const TICK_LABEL_PX = 15;

/** Returns the first and the last tick, and those between them whose labels have room. */
export function labelledTicks(ticks: readonly number[], yOf: (value: number) => number): number[] {
  const labelled: number[] = [];
  for (const tick of ticks.toReversed()) {
    const isClear = [...labelled, 0].every((other) => Math.abs(yOf(other) - yOf(tick)) >= TICK_LABEL_PX);
    if (isClear || tick === 0 || labelled.length === 0) labelled.push(tick);
  }
  return labelled;
}
