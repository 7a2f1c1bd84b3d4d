// What members of etcd are not asked to do.

import { expect, test } from 'vitest';
import { linkRefusal, PROFILES } from '../../../../engine/protocol/control/engine-profile.ts';
import { LINK_EFFECTS, type LinkEffect } from '../../../../engine/protocol/control/faults.ts';

test('a link can be cut and slowed, and whatever else is thought of is refused', () => {
  const effects = Object.values(LINK_EFFECTS).map(({ of }) => of(1));
  expect(effects.filter((effect) => linkRefusal(PROFILES.etcd, effect) === null)).toEqual([
    { kind: 'cut' },
    { kind: 'delay', delayMs: 1, jitterMs: 0 },
  ]);
  expect(linkRefusal(PROFILES.etcd, { kind: 'doubled' } as unknown as LinkEffect)).toContain(
    'Cut or delay the link',
  );
});
