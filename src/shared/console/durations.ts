// Durations as people write and read them: a number and its unit.
const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

const UNIT_NAMES: Readonly<Record<string, RegExp>> = {
  ms: /^(ms|msecs?|milliseconds?)$/,
  s: /^(s|secs?|seconds?)$/,
  m: /^(m|mins?|minutes?)$/,
  h: /^(h|hours?)$/,
  d: /^(d|days?)$/,
};

/** The length of a unit such as `s`, `min` or `hours` in milliseconds, or null for an unknown unit. */
export function unitMs(name: string): number | null {
  return Object.entries(UNITS_MS).find(([unit]) => UNIT_NAMES[unit]?.test(name))?.[1] ?? null;
}

/** A number and its unit. As in printed durations, milliseconds may have grouped digits, and a space may precede the unit. */
const TERM =
  /((?:[1-9]\d{0,2}(?:,\d{3}){1,5}(?=\s?ms)|\d{1,20})(?:\.\d{1,20})?)\s?([a-z]{1,12})(?:\s(?=\d))?/gy;

/** Parses `500ms`, `1.5h`, `1h30m` or `2 min 5 s` into whole milliseconds, at least one. Returns null for other text. */
export function parseDuration(text: string): number | null {
  let [sum, length, previousUnit] = [0, 0, Infinity];
  for (const [term, amount = '', name = ''] of text.matchAll(TERM)) {
    const unit = unitMs(name);
    if (unit === null || unit >= previousUnit) return null;
    sum += Number(amount.replaceAll(',', '')) * unit;
    length += term.length;
    previousUnit = unit;
  }
  const ms = Math.round(sum);
  return length === text.length && Number.isSafeInteger(ms) && ms >= 1 ? ms : null;
}

/** Two units at most: `1h 5m`, `1.2s`, `30ms`. */
export function describeDuration(ms: number): string {
  if (ms < 1000) return `${ms}ms`;
  if (ms < 60_000) return `${Number((ms / 1000).toFixed(1))}s`;
  const [large, small] = ms < 3_600_000 ? ['m', 's'] : ms < 86_400_000 ? ['h', 'm'] : ['d', 'h'];
  const [largeMs, smallMs] = [UNITS_MS[large] ?? 1, UNITS_MS[small] ?? 1];
  const rest = Math.floor((ms % largeMs) / smallMs);
  return `${Math.floor(ms / largeMs)}${large}${rest === 0 ? '' : ` ${rest}${small}`}`;
}
