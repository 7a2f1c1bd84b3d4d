// @vitest-environment node
import { expect, test } from 'vitest';
import { cardContent } from '../../../../../src/renderer/features/topology/card-content.ts';
import { statusItem, viewAfter } from '../../sample-view.ts';

function firstMetrics(changesOfN2: Parameters<typeof statusItem>[1]): string[] {
  const healthy = [1, 3].map((nodeId) => statusItem(nodeId, { disk: { syncP50Ms: 2 } }));
  const view = viewAfter(...healthy, statusItem(2, changesOfN2));
  return view.nodes.map((node) => {
    const [{ label, value, isBad }] = cardContent(view, node).metrics;
    return label === 'fsync' ? `${value}${isBad ? ' (slow)' : ''}` : label;
  });
}

test.each([
  [{ syncP50Ms: 200 }, '200 ms (slow)'],
  [{ syncInFlightMs: 8000 }, '8.00 s (slow)'],
])('every card shows its fsync time if one disk has %o', (disk, shown) => {
  expect(firstMetrics({ disk })).toEqual(['2.00 ms', shown, '2.00 ms']);
});

test('the cards keep their commit index while a full disk waits for space', () => {
  expect(firstMetrics({ alarms: ['noSpace'], disk: { syncInFlightMs: 8000 } })).toEqual(
    Array(3).fill('Commit'),
  );
});
