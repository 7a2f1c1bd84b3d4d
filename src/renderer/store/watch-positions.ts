// Records how far this tab has shown each watch, so that it can name the changes that it missed during a reload.
import { recall, remember } from '../browser/remember.ts';

const NAME = 'watch-positions';
const POSITIONS_MAX = 32;

/** `next` is the lowest revision that can have an event which the tab has not shown. */
interface Position {
  clusterId: string;
  watchId: number;
  next: number;
}

export function rememberPosition(position: Position): void {
  const others = storedPositions().filter(
    ({ clusterId, watchId }) => clusterId !== position.clusterId || watchId !== position.watchId,
  );
  remember(NAME, [...others, position].slice(-POSITIONS_MAX), 'sessionStorage');
}

/** Returns `next` for each watch of the cluster, by its ID. */
export function recallPositions(clusterId: string | null): ReadonlyMap<number, number> {
  const own = storedPositions().filter((position) => position.clusterId === clusterId);
  return new Map(own.map(({ watchId, next }) => [watchId, next]));
}

function storedPositions(): Position[] {
  const parse = (value: unknown): Position[] | null =>
    Array.isArray(value) ? value.filter((each) => Number.isSafeInteger(each?.next)) : null;
  return recall(NAME, parse, [], 'sessionStorage');
}
