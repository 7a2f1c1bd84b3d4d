// @vitest-environment node
import { expect, test } from 'vitest';
import type { HeldMessage } from '../../../../../engine/protocol/control/stepping.ts';
import { labelParts, placeHeld } from '../../../../../src/renderer/features/topology/held-places.ts';
import { layoutTopology, overlaps } from '../../../../../src/renderer/model/cluster/topology-layout.ts';

function append(from: number, to: number): HeldMessage {
  return { id: to, from, to, type: 'AppendEntries', fields: { entries: '[2@1]' } };
}

test.each([
  { width: 499, height: 142 },
  { width: 560, height: 180 },
  { width: 390, height: 220 },
  { width: 360, height: 300 },
])('no card or label of a broadcast covers a card at $width x $height', (stage) => {
  for (let count = 1; count <= 7; count++) {
    const ids = Array.from({ length: count }, (_, position) => position + 1);
    const layout = layoutTopology(ids, stage, [], 'state');
    const cards = layout.nodes.map(({ center }) => ({ ...center, ...layout.card }));
    for (const from of ids) {
      const held = ids.filter((id) => id !== from).map((to) => append(from, to));
      const labels = placeHeld(held, layout, stage, []).map(({ box }) => box);
      expect(labels).toHaveLength(count - 1);
      const boxes = [...cards, ...labels];
      for (const card of cards) expect(boxes.filter((box) => overlaps(box, card))).toEqual([card]);
    }
  }
});

test('a label counts the queue behind it in messages', () => {
  const texts = [0, 1, 2].map((count) => labelParts(append(1, 2), count, false).later);
  expect(texts).toEqual(['', ' +1 message', ' +2 messages']);
});
