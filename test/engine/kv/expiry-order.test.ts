import fc from 'fast-check';
import { expect, it } from 'vitest';
import { ExpiryOrder } from '../../../engine/kv/records/expiry-order.ts';
import { property } from '../../support/property.ts';

it('counts the keys that have ended, whatever came, went and was counted before', () => {
  const key = fc.nat(5).map((number) => `k${number}`);
  const time = fc.integer({ min: 1, max: 6 });
  const step = fc.oneof(
    fc.record({ what: fc.constantFrom('add' as const, 'delete' as const), key, time }),
    fc.record({ what: fc.constant('count' as const), time }),
  );
  property(fc.array(step), (steps) => {
    const order = new ExpiryOrder();
    const ends = new Map<string, number>();
    for (const each of steps) {
      if (each.what === 'count') {
        const due = [...ends.values()].filter((end) => end <= each.time);
        expect(order.countDue(each.time)).toBe(due.length);
      } else if (each.what === 'add') {
        order.add(each.key, each.time);
        ends.set(`${each.key} ${each.time}`, each.time);
      } else {
        order.delete(each.key, each.time);
        ends.delete(`${each.key} ${each.time}`);
      }
    }
  });
});
