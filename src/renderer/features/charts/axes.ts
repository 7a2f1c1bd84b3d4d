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

/** Returns zero and two round values, of which the second is at least `highest`. */
export function valueTicks(highest: number): number[] {
  const magnitude = 10 ** Math.floor(Math.log10(highest / 2));
  const step = magnitude * ([1, 2, 2.5, 5].find((factor) => 2 * factor * magnitude >= highest) ?? 10);
  return [0, step, 2 * step];
}
