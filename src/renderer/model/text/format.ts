// Numbers as people read them. One precision rule for each unit, so that columns line up and never jump.

import { groupDigits } from '../../../../engine/protocol/bytes/group-digits.ts';

/** Shown where a figure is not known. */
export const UNKNOWN = '–';

/** `12,345` */
export function count(value: number): string {
  return groupDigits(Math.round(value));
}

/** `1 entry`, `4,412 entries` */
export function entryCount(value: number): string {
  return `${count(value)} ${value === 1 ? 'entry' : 'entries'}`;
}

/** `950`, `12.3k`, `4.56M`: three figures, for places without room. */
export function shortCount(value: number): string {
  if (value < 1000) return value < 10 && value > 0 && value % 1 !== 0 ? value.toFixed(1) : count(value);
  if (value < 1_000_000) return `${threeFigures(value / 1000)}k`;
  if (value < 1_000_000_000) return `${threeFigures(value / 1_000_000)}M`;
  return `${threeFigures(value / 1_000_000_000)}B`;
}

/** `75k`, `2.5k`, `800`: for axes, where round numbers stand. */
export function axisCount(value: number): string {
  if (value >= 1_000_000_000) return `${Number((value / 1_000_000_000).toFixed(2))}B`;
  if (value >= 1_000_000) return `${Number((value / 1_000_000).toFixed(2))}M`;
  return value >= 1000 ? `${Number((value / 1000).toFixed(2))}k` : String(Number(value.toFixed(2)));
}

/** `0.42 ms`, `12.3 ms`, `184 ms`, `1.25 s` */
export function milliseconds(value: number): string {
  if (value >= 999.5) return `${threeFigures(value / 1000)} s`;
  if (value >= 100) return `${Math.round(value)} ms`;
  return `${value < 10 ? value.toFixed(2) : value.toFixed(1)} ms`;
}

/** A percentile; nothing was measured when it is 0. */
export function latency(value: number): string {
  return value === 0 ? UNKNOWN : milliseconds(value);
}

/** `512 B`, `1.5 KiB`, `8.0 MiB` */
export function bytes(value: number): string {
  if (value < 1024) return `${Math.round(value)} B`;
  const units = ['KiB', 'MiB', 'GiB', 'TiB'];
  let scaled = value;
  let unit = 'B';
  for (const next of units) {
    if (scaled < 1024) break;
    scaled /= 1024;
    unit = next;
  }
  return `${threeFigures(scaled)} ${unit}`;
}

/** `12 s`, `3 min 4 s`, `2 h 15 min`, `29 d 23 h` */
export function duration(valueMs: number): string {
  const seconds = Math.max(0, Math.floor(valueMs / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min ${seconds % 60} s`;
  const hours = Math.floor(minutes / 60);
  return hours < 24 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} d ${hours % 24} h`;
}

let origin: number | null = null;

/** Makes `clockTime` count from the start of a recorded test, as the texts of findings do. Null restores local time. */
export function setClockOrigin(at: number | null): void {
  origin = at;
}

export function clockOrigin(): number | null {
  return origin;
}

/** `14:03:27.512` in local time, or `12.412 s` while a recorded test is shown. */
export function clockTime(at: number): string {
  if (origin !== null) return `${((at - origin) / 1000).toFixed(3)} s`;
  const date = new Date(at);
  const two = (value: number) => String(value).padStart(2, '0');
  const millis = String(date.getMilliseconds()).padStart(3, '0');
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}.${millis}`;
}

/** `14:03:27`. A recorded test keeps its milliseconds, because its findings cite them. */
export function clockSeconds(at: number): string {
  return origin === null ? clockTime(at).slice(0, 8) : clockTime(at);
}

/** `one`, `one and two`, `one, two and three` */
export function listed(words: readonly string[]): string {
  return new Intl.ListFormat('en-GB').format(words);
}

function threeFigures(value: number): string {
  if (value >= 99.95) return value.toFixed(0);
  return value >= 9.995 ? value.toFixed(1) : value.toFixed(2);
}

/** Formats a number that a node may not have reported. */
export function toldCount(value: number | undefined): string {
  return value === undefined ? UNKNOWN : count(value);
}

/** Returns a suffix that states the speed at which a time was measured, or an empty string if no speed is given. */
export function atPace({ pace }: { pace?: number }): string {
  if (pace === undefined) return '';
  return pace === 1 ? ' (in real time)' : ` (slowed ${pace}×)`;
}

export function fitted(value: number): string {
  return value < 1_000_000 ? count(value) : shortCount(value);
}
