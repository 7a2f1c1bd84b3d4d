// Attributes the places that a node reports to the disk faults of an incident.

import type { DiskPlace } from '../../../engine/protocol/control/disk-page.ts';
import type { DiskFault } from '../../../engine/protocol/control/faults.ts';
import type { InjectedPlaces } from '../../../engine/protocol/control/node-status.ts';
import type { ClusterItem } from '../model/cluster-view.ts';
import type { InjectedFault } from '../model/fault-result.ts';
import { sameJson } from '../reducer/reduce.ts';

const FIELDS: Partial<Record<DiskFault['effect']['kind'], 'bitFlip' | 'unsynced' | 'failed'>> = {
  bitFlip: 'bitFlip',
  lyingSync: 'unsynced',
  error: 'failed',
  shortWrite: 'failed',
};

/** Returns the place that `item` reports for the fault. `before` holds the node's places when the fault was injected. */
export function findPlace(
  injected: InjectedFault,
  before: InjectedPlaces | undefined,
  item: ClusterItem,
): DiskPlace | undefined {
  const field = injected.kind === 'disk' && FIELDS[injected.fault.effect.kind];
  if (!field) return undefined;
  let place: DiskPlace | undefined;
  if (item.type === 'status' && item.status.nodeId === injected.nodeId)
    place = item.status.injectedPlaces?.[field];
  // A node whose disk has failed reports no further status.
  if (item.type === 'event' && item.event.nodeId === injected.nodeId && field === 'failed')
    place = item.event.event.type === 'diskFailed' ? item.event.event.place : undefined;
  return place && !sameJson(place, before?.[field]) ? place : undefined;
}
