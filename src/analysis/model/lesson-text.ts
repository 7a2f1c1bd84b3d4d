// What the client of a lesson saw, in a sentence or two.
import type { LessonTally } from './cluster-view.ts';

export function tallyWords({ acknowledged, unknown, lost, stops }: LessonTally): string {
  const count = (value: number) => value.toLocaleString('en-US');
  const writes = `${count(acknowledged)} acknowledged ${acknowledged === 1 ? 'write' : 'writes'}`;
  const verified =
    lost === null
      ? `${writes} could not be verified.`
      : lost === 0
        ? `${count(acknowledged)} of ${writes} verified.`
        : `${count(lost)} of ${writes} LOST.`;
  const timedOut = unknown === 0 ? '' : ` ${count(unknown)} more had an unknown outcome.`;
  const longest = spoken(Math.max(0, ...stops.map(({ ms }) => ms)));
  // Older recordings also list slow writes, so the number of stops is not shown.
  const unavailable =
    stops.length === 0
      ? 'There was no long outage.'
      : stops.length === 1
        ? `Writes were unavailable for ${longest}.`
        : `The longest interval without an acknowledged write was ${longest}.`;
  return `Totals for the lesson’s client: ${verified}${timedOut} ${unavailable}`;
}

function spoken(ms: number): string {
  return ms >= 1000 ? `${(ms / 1000).toFixed(1)} s` : `${Math.round(ms)} ms`;
}
