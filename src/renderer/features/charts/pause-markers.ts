// Marks the pauses of a lesson's client, which would otherwise look like outages.
import type { LessonView } from '../../../analysis/model/lesson-view.ts';
import type { ChartMarker } from './chart-markers.ts';

/** Returns the markers together with those of the pauses, oldest first. */
export function withPauseMarkers(
  markers: readonly ChartMarker[],
  pauses: LessonView['clientPauses'] = [],
): ChartMarker[] {
  // Negative IDs cannot collide with those of the feed.
  const added = pauses.map(
    ({ at, isPaused }): ChartMarker => ({
      id: -at,
      at,
      kind: 'recovery',
      label: isPaused ? 'client paused' : 'client resumed',
    }),
  );
  return [...markers, ...added].sort((left, right) => left.at - right.at);
}

/** These keep their labels beside those of a later incident, whose outage the pause would otherwise seem to be. */
export function isPauseMarker({ id }: ChartMarker): boolean {
  return id < 0;
}
