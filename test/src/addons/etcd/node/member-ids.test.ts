import { expect, test } from 'vitest';
import { MemberIds } from '../../../../../src/addons/etcd/node/member-ids.ts';

test('a member that was added later has a number, the same on all members, and is found by it', () => {
  const peers = [{ id: 1, peer: '127.0.0.1:7101', client: '127.0.0.1:7001' }];
  const [one, other] = [1, 2].map(() => new MemberIds({ peers, clusterId: 'here' }));
  const founder = one?.memberIdOf(1) ?? '';
  expect(founder).toMatch(/^[0-9a-f]{10,16}$/);
  expect(one?.nodeIdOf(founder)).toBe(1);
  const added = one?.nodeIdOf('bd09f5f55a7c8e6e') ?? 0;
  expect(added).toBeGreaterThanOrEqual(100);
  expect(other?.nodeIdOf('bd09f5f55a7c8e6e')).toBe(added);
  expect(one?.memberIdOf(added)).toBe('bd09f5f55a7c8e6e');
  expect([one?.nodeIdOf(''), one?.nodeIdOf('0')]).toEqual([0, 0]);
});
