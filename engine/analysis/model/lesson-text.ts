// What the client of a lesson saw, in a sentence or two.
import type { LessonTally } from './cluster-view.ts';

export function tallyWords({ acknowledged, unknown, lost, stops }: LessonTally): string {
  const count = (value: number) => value.toLocaleString('en-US');
  const fate =
    lost === null
      ? 'could not be read back at the end'
      : lost === 0
        ? 'none of them is lost'
        : `${count(lost)} ARE LOST`;
  const open = unknown === 0 ? '' : `; ${count(unknown)} more had no answer`;
  const longest = Math.max(0, ...stops.map(({ ms }) => ms));
  const stopped =
    stops.length === 0
      ? 'Writes never stopped for long.'
      : stops.length === 1
        ? `Writes stopped once, for ${spoken(longest)}.`
        : `Writes stopped ${stops.length} times, for ${spoken(longest)} at most.`;
  return `${count(acknowledged)} writes were acknowledged, and ${fate}${open}. ${stopped}`;
}

function spoken(ms: number): string {
  return ms >= 1000 ? `${(ms / 1000).toFixed(1)} s` : `${Math.round(ms)} ms`;
}
