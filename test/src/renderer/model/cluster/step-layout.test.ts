// @vitest-environment node
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { layoutWithClient } from '../../../../../src/renderer/model/cluster/step-layout.ts';
import { overlaps } from '../../../../../src/renderer/model/cluster/topology-layout.ts';
import { property } from '../../../../support/property.ts';

test('the client and the cards stay on the stage without overlap, and the cards keep their buttons', () => {
  const stages = fc.record({
    count: fc.integer({ min: 1, max: 7 }),
    minority: fc.nat(3),
    width: fc.integer({ min: 736, max: 1600 }),
    height: fc.integer({ min: 240, max: 700 }),
    kind: fc.constantFrom('step' as const, 'state' as const),
  });
  property(stages, ({ count, minority, width, height, kind }) => {
    const ids = Array.from({ length: count }, (_, position) => position + 1);
    const sides = minority > 0 && minority < count ? [ids.slice(0, minority), ids.slice(minority)] : [];
    const { layout, client } = layoutWithClient(ids, { width, height }, sides, kind);
    expect(layout.card.density).not.toBe('tiny');
    if (count <= 3 && sides.length === 0) expect(client).not.toBeNull();
    const boxes = [
      ...layout.nodes.map(({ center }) => ({ ...center, ...layout.card })),
      ...(client ? [client] : []),
    ];
    for (const box of boxes) {
      expect(boxes.filter((other) => overlaps(box, other))).toEqual([box]);
      expect(Math.abs(box.x - width / 2)).toBeLessThan((width - box.width) / 2);
      expect(Math.abs(box.y - height / 2)).toBeLessThan((height - box.height) / 2);
    }
  });
});
