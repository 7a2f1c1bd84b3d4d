import { expect, test } from 'vitest';
import { withoutExpired } from '../../../engine/client/expired-items.ts';
import { asDate } from '../../../engine/server/requests/expiry-translation.ts';

test.each([
  ['ahead of', Date.UTC(2200, 0, 1)],
  ['behind', Date.UTC(2001, 0, 1)],
])("the cluster's clock decides if it is %s the local one", async (_, time) => {
  const expired = ['expired', 1, { expiresAt: time }];
  const live = [
    ['later', 1, { expiresAt: time + 1 }],
    ['relative', 1, { ttlMs: 1 }],
    ['plain', 1],
  ];
  expect(await withoutExpired({ run: async () => ({ time }) }, [expired, ...live])).toEqual(live);
});

test('the time that ttl reports for a missing key follows a jump of the wall clocks', () => {
  const result = { type: 'expiry', exists: false, expiresAt: null, time: 1000, revision: 0 } as const;
  expect(asDate(result, 500)).toEqual({ ...result, time: 1500 });
});
