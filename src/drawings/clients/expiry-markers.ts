// Turns the expiries of the requests' keys into markers.
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { ClientRequest } from '../../analysis/model/client-request.ts';
import { firstWhere } from '../../analysis/model/first-where.ts';
import type { LaneMarker } from './lane-model.ts';

/** More expiries between two requests share one marker, at the last of them. */
const SEPARATE_MAX = 3;
const KEY_CHARS_MAX = 20;

/** `requests` are in the order of their arrival, and the markers in order of time. */
export function expiryMarkers(requests: readonly ClientRequest[]): LaneMarker[] {
  const expiries = requests.flatMap((request) => request.expiries ?? []).sort((a, b) => a.at - b.at);
  const markers: LaneMarker[] = [];
  for (let first = 0; first < expiries.length; ) {
    const from = expiries[first]?.at ?? 0;
    const nextAt = requests[firstWhere(requests, ({ at }) => at > from)]?.at ?? Infinity;
    const group = expiries.slice(
      first,
      firstWhere(expiries, ({ at }) => at >= nextAt, first + 1),
    );
    first += group.length;
    if (group.length > SEPARATE_MAX)
      markers.push({
        at: group.at(-1)?.at ?? from,
        kind: 'expiry',
        text: `${group.length} keys had expired`,
      });
    else
      for (const { key, at } of group)
        markers.push({ at, kind: 'expiry', text: `${shortened(key, KEY_CHARS_MAX)} expired` });
  }
  return markers;
}
