// Places the app's clients and the user's own on the stage.
import { useMemo } from 'react';
import type { ClientRoute, ClusterView } from '../../../analysis/model/cluster-view.ts';
import { useStable } from '../../hooks/use-stable.ts';
import { type ClientsPlace, clientRouteOf, placeClients } from '../../model/cluster/clients-place.ts';
import {
  type OutsideClients,
  outsideClientsOf,
  placeOutsideClients,
} from '../../model/cluster/outside-clients.ts';
import type { Box, Size, TopologyLayout } from '../../model/cluster/topology-layout.ts';

interface StageClients {
  own: { route: ClientRoute; place: ClientsPlace } | null;
  outside: { clients: OutsideClients; place: ClientsPlace | null }[];
  /** The space that the labels of links must avoid. */
  boxes: Box[];
}

/** `stepClient` is the box of the client whose requests a lesson or step mode shows. */
export function useStageClients(
  view: ClusterView,
  layout: TopologyLayout,
  stage: Size,
  stepClient: Box | null,
): StageClients {
  const route = useStable(clientRouteOf(view));
  const outside = useStable(outsideClientsOf(view));
  return useMemo(() => {
    const fixed = stepClient === null ? [] : [stepClient];
    const ownPlace = route && placeClients(layout, stage, route.nodeId, { taken: fixed });
    const ownBoxes = boxesOf(ownPlace);
    const places = placeOutsideClients(
      outside.map(({ nodeId }) => nodeId),
      { layout, stage, taken: [...fixed, ...ownBoxes] },
    );
    return {
      own: route && ownPlace && { route, place: ownPlace },
      outside: outside.map((clients, position) => ({ clients, place: places[position] ?? null })),
      boxes: [...ownBoxes, ...places.flatMap(boxesOf)],
    };
  }, [layout, stage, stepClient, route, outside]);
}

function boxesOf(place: ClientsPlace | null): Box[] {
  return place === null ? [] : [place.box, place.arrowBox];
}
