import { expect, test } from 'vitest';
import { parseMemberAddress } from '../../../../engine/protocol/control/member-address.ts';

const MEMBER = { id: 2, peer: '[::1]:7102', client: 'db2.example:7002' };

test('a member address keeps only its ID and addresses', () => {
  expect(parseMemberAddress({ ...MEMBER, role: 'voter' })).toEqual(MEMBER);
});

test.each([
  { id: 0 },
  { id: 1.5 },
  { id: 65_536 },
  { id: '2' },
  { peer: 'db2' },
  { peer: 'db2:65536' },
  { client: 'bücher:7002' },
  { client: undefined },
])('a member address with %j is rejected', (change) => {
  expect(parseMemberAddress({ ...MEMBER, ...change })).toBeNull();
});
