// Selects and labels the markers of the move slider.
import type { MovesView } from '../../../../engine/protocol/control/stepping.ts';

export type History = NonNullable<MovesView['history']>;
export type Marker = History['markers'][number];

export const MARKER_NAMES: Record<Marker['kind'], string> = {
  election: 'Election',
  commit: 'Commit',
  violation: 'Violation',
};
const IMPORTANCE: Record<Marker['kind'], number> = { commit: 0, election: 1, violation: 2 };
/** The track shows one marker in each of this many sections. */
const SECTIONS = 60;

/** Returns the position of a move on the track, from 0 to 1. */
export function shareOf(move: number, { floor, total }: History): number {
  return (move - floor) / Math.max(1, total - floor);
}

/** Returns the most important marker of each section. */
export function visibleMarkers(history: History): Marker[] {
  const sections = new Map<number, Marker>();
  for (const marker of history.markers) {
    if (marker.move <= history.floor) continue;
    const section = Math.round(shareOf(marker.move, history) * SECTIONS);
    const other = sections.get(section);
    if (other === undefined || IMPORTANCE[marker.kind] > IMPORTANCE[other.kind])
      sections.set(section, marker);
  }
  return [...sections.values()];
}

/** Returns the next marked move in a direction, or the end of the track. */
export function adjacentMarker({ markers, floor, total }: History, from: number, isForward: boolean): number {
  if (isForward) return markers.find(({ move }) => move > from)?.move ?? total;
  return Math.max(floor, markers.findLast(({ move }) => move < from)?.move ?? floor);
}
