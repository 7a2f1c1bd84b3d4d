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

/** `500ms`, `30s`, `2min`, `1.5h`: whole milliseconds, at least one. Null for anything else. */
export function parseDuration(text: string): number | null {
  const match = /^(\d+(?:\.\d+)?)([a-z]+)$/.exec(text);
  const ms = match === null ? 0 : Math.round(Number(match[1]) * (unitMs(match[2] ?? '') ?? 0));
  return Number.isSafeInteger(ms) && ms >= 1 ? ms : null;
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
