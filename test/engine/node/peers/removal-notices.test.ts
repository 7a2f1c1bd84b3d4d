import { expect, test } from 'vitest';
import { RemovalNotices } from '../../../../engine/replica/runtime/removal-notices.ts';

function setUp(): { notices: RemovalNotices; changes: boolean[] } {
  const changes: boolean[] = [];
  const onChanged = (isRemoved: boolean): void => void changes.push(isRemoved);
  return { notices: new RemovalNotices({ otherMembers: () => [1, 2], onChanged }), changes };
}

test('a notice with the same cluster UID is final, even if a peer that is behind accepts the node', () => {
  const { notices, changes } = setUp();
  notices.received(1, true);
  notices.received(1, true);
  notices.withdrawn(2);
  notices.withdrawn(1);
  expect(changes).toEqual([true]);
});

test('notices that may come from an earlier cluster count only while every member sends one', () => {
  const { notices, changes } = setUp();
  notices.received(1, false);
  expect(changes).toEqual([]);
  notices.received(2, false);
  notices.withdrawn(1);
  expect(changes).toEqual([true, false]);
});
