// What members of etcd are not asked to do.
import { expect, test } from 'vitest';
import { linkRefusal } from '../../../../engine/cluster/etcd/refusals.ts';
import { LINK_EFFECTS, type LinkEffect } from '../../../../engine/protocol/control/faults.ts';

test('a link can be cut and slowed, and whatever else is thought of is refused', () => {
  const effects = Object.values(LINK_EFFECTS).map(({ of }) => of(1));
  expect(effects.filter((effect) => linkRefusal(effect) === null)).toEqual([
    { kind: 'cut' },
    { kind: 'delay', delayMs: 1, jitterMs: 0 },
  ]);
  expect(linkRefusal({ kind: 'doubled' } as unknown as LinkEffect)).toContain('cut the link, or slow it');
});
