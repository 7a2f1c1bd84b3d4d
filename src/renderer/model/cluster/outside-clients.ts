// Describes the user's own clients at each node, and places them on the stage.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { nodeName } from '../text/appearance.ts';
import { listed } from '../text/format.ts';
import { type ClientsPlace, placeClients } from './clients-place.ts';
import type { Box, Size, TopologyLayout } from './topology-layout.ts';

export interface OutsideClients {
  nodeId: NodeId;
  /** The first client name, or a general label. */
  label: string;
  /** The number of further names or, without any, of connections. */
  detail: string;
  description: string;
}

const SIZE: Size = { width: 112, height: 34 };

/** Returns one item for each node that has connections from outside the app. */
export function outsideClientsOf({ nodes }: Pick<ClusterView, 'nodes'>): OutsideClients[] {
  return nodes.flatMap(({ process: { nodeId }, status }) => {
    const clients = status?.outsideClients ?? [];
    if (clients.length === 0) return [];
    const names = clients.flatMap(({ name }) => name || []);
    const total = clients.reduce((sum, { connections }) => sum + connections, 0);
    const each = clients.map(({ name, connections }) => `${name || 'unnamed'} (${connections})`);
    return {
      nodeId,
      label: names[0] ?? 'Your clients',
      detail:
        names.length > 0 && clients.length > 1
          ? `and ${clients.length - 1} more`
          : counted(total, 'connection'),
      description: `Connections to ${nodeName(nodeId)} from outside the app: ${listed(each)}.`,
    };
  });
}

/** Returns a place for each item, or null where there is no room. */
export function placeOutsideClients(
  nodeIds: readonly NodeId[],
  { layout, stage, taken }: { layout: TopologyLayout; stage: Size; taken: readonly Box[] },
): (ClientsPlace | null)[] {
  const boxes = [...taken];
  return nodeIds.map((nodeId) => {
    const place = placeClients(layout, stage, nodeId, { taken: boxes, size: SIZE });
    if (place !== null) boxes.push(place.box, place.arrowBox);
    return place;
  });
}
