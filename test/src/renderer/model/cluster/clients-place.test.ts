// @vitest-environment node
import { expect, test } from 'vitest';
import { IDLE_WORKLOAD } from '../../../../../src/analysis/reducer/reduce.ts';
import { clientRouteOf, placeClients } from '../../../../../src/renderer/model/cluster/clients-place.ts';
import { layoutTopology, overlaps } from '../../../../../src/renderer/model/cluster/topology-layout.ts';
import { killed, viewAfter } from '../../sample-view.ts';

test('the clients point at the node that replied, whichever node leads', () => {
  const route = { nodeId: 2, isWaiting: false };
  const load = { type: 'workload', workload: { ...IDLE_WORKLOAD, running: true, route } } as const;
  expect(clientRouteOf(viewAfter(load))).toEqual(route);
  expect(clientRouteOf(viewAfter(load, { type: 'process', process: killed(2) }))?.isWaiting).toBe(true);
  expect(clientRouteOf(viewAfter({ ...load, workload: { ...IDLE_WORKLOAD, route } }))).toBeNull();
  const experiment = {
    stage: 'electing',
    victim: 2,
    acknowledged: 9,
    route: { ...route, nodeId: 3 },
  } as const;
  expect(clientRouteOf(viewAfter(load, { type: 'experiment', experiment }))?.nodeId).toBe(3);
});

test.each([
  [3, 0],
  [3, 1],
  [5, 0],
  [5, 2],
])('the clients fit beside each of %i nodes, of which %i are partitioned', (count, minority) => {
  const ids = Array.from({ length: count }, (_, position) => position + 1);
  for (const stage of [
    { width: 778, height: 340 },
    { width: 1064, height: 420 },
  ]) {
    const layout = layoutTopology(
      ids,
      stage,
      minority === 0 ? [] : [ids.slice(0, minority), ids.slice(minority)],
    );
    for (const id of ids) {
      const box = placeClients(layout, stage, id)?.box;
      expect(
        box && layout.nodes.filter(({ center }) => overlaps(box, { ...center, ...layout.card })),
        `n${id} at ${stage.width} px`,
      ).toEqual([]);
    }
  }
});
