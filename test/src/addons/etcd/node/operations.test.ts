// What etcd is asked for each operation that is not simply a put, a range or a deletion.
import { expect, test } from 'vitest';
import { type Operation, ValueKind } from '../../../../../engine/protocol/operations/command.ts';
import {
  compareOf,
  ENDED,
  type LeaseFor,
  NotInEtcd,
  translate,
} from '../../../../../src/addons/etcd/node/operations.ts';
import { prefixEnd } from '../../../../../src/addons/etcd/node/store.ts';

const [key, kind] = ['k', ValueKind.bytes];
const K = btoa('k');
const leaseFor: LeaseFor = (expiry) => ('ms' in expiry ? '77' : null);

test('a condition becomes a transaction, and its answer the result', () => {
  const set = {
    type: 'setWith',
    key,
    value: 'v',
    kind,
    expiry: { type: 'none' },
    returnsPrevious: true,
  } as const;
  const { request, result } = translate({ ...set, when: 'absent' }, leaseFor);
  expect(request).toMatchObject({
    request_txn: {
      compare: [{ key: K, target: 'CREATE', result: 'EQUAL', create_revision: '0' }],
      success: [{ request_put: { key: K, value: btoa('v') } }],
      failure: [{ request_range: { key: K } }],
    },
  });
  const found = { key: K, value: btoa('old'), mod_revision: '5' };
  const refused = { response_txn: { responses: [{ response_range: { kvs: [found] } }] } };
  expect(result(refused, 9)).toEqual({
    ...{ type: 'setWith', written: false, revision: 5 },
    previous: { value: 'old', kind },
  });
});

test('a key that keeps its end keeps its lease, and a new one has none to keep', () => {
  const set = { type: 'setWith', key, value: 'v', kind, when: 'always', returnsPrevious: false } as const;
  const { request } = translate({ ...set, expiry: { type: 'keep' } }, leaseFor);
  expect(request).toMatchObject({
    request_txn: {
      success: [{ request_put: { ignore_lease: true } }],
      failure: [{ request_put: { key: K } }],
    },
  });
});

// Within a transaction, etcd counts no others towards its quota.
test('without a condition a key with an end is simply put', () => {
  const set = { type: 'setWith', key, value: 'v', kind, when: 'always', returnsPrevious: true } as const;
  const { request, result } = translate({ ...set, expiry: { type: 'after', ms: 5 } }, leaseFor);
  expect(request).toEqual({ request_put: { key: K, value: btoa('v'), lease: '77', prev_kv: true } });
  const prev_kv = { key: K, value: btoa('old'), mod_revision: '5' };
  expect(result({ response_put: { prev_kv } }, 9)).toMatchObject({
    written: true,
    previous: { value: 'old' },
  });
});

test('a key whose end is past is removed, and ends of several are not kept', () => {
  const past: LeaseFor = () => ENDED;
  const expiry = { type: 'at', ms: 1 } as const;
  const removed = { request_txn: { success: [{ request_delete_range: { key: K } }] } };
  expect(translate({ type: 'expire', key, expiry, when: 'always' }, past).request).toMatchObject(removed);
  const item = { key, value: 'v', kind };
  const bulk = { type: 'bulkSetWith', ifAllAbsent: false } as const;
  expect(translate({ ...bulk, items: [{ ...item, expiry }] }, past).request).toMatchObject(removed);
  const kept = { ...bulk, items: [{ ...item, expiry: { type: 'keep' } as const }] };
  expect(() => translate(kept, leaseFor)).toThrow('write each key separately');
});

test('of two items with the same key the later one is written', () => {
  const items = ['1', '2'].map((value) => ({ key, value, kind }));
  const { request } = translate({ type: 'bulkSet', items }, leaseFor);
  expect(request).toMatchObject({ request_txn: { success: [{ request_put: { value: btoa('2') } }] } });
});

test('nobody is asked for what etcd has nothing like', () => {
  const operations: Operation[] = [
    { type: 'incr', key, by: '1' },
    { type: 'expire', key, expiry: { type: 'after', ms: 5 }, when: 'ifLater' },
    { type: 'flush' },
  ];
  for (const operation of operations) expect(() => translate(operation, leaseFor)).toThrow(NotInEtcd);
});

test('an absent key is compared by its creation, a value by its bytes', () => {
  expect(compareOf({ type: 'value', key, relation: '=', value: null })).toMatchObject({ target: 'CREATE' });
  expect(compareOf({ type: 'value', key, relation: '<', value: { value: 'b', kind } })).toEqual({
    ...{ key: K, target: 'VALUE', result: 'LESS', value: btoa('b') },
  });
});

test('what etcd would compare otherwise than our own nodes is refused', () => {
  const different = { type: 'value', key, relation: '!=', value: { value: 'b', kind } } as const;
  expect(() => compareOf(different)).toThrow('false for a missing key');
  const number = { type: 'value', key, relation: '<', value: { value: '10', kind: ValueKind.json } } as const;
  expect(() => compareOf(number)).toThrow('9 is greater than 10');
});

test('a prefix ends before the next one of its length', () => {
  expect([prefixEnd('ab'), prefixEnd('a\xff'), prefixEnd('\xff'), prefixEnd('')]).toEqual([
    'ac',
    'b',
    null,
    null,
  ]);
});

test.each<Operation>([
  {
    type: 'setWith',
    key,
    value: 'v',
    kind,
    when: 'absent',
    expiry: { type: 'none' },
    returnsPrevious: false,
  },
  { type: 'persist', key },
])('a $type that is refused tells the revision of the key that is there', (operation) => {
  const { request, result } = translate(operation, leaseFor);
  expect(request).toMatchObject({ request_txn: { failure: [{ request_range: { key: K } }] } });
  const kvs = [{ key: K, mod_revision: '5' }];
  const refused = result({ response_txn: { responses: [{ response_range: { kvs } }] } }, 9);
  expect(refused).toMatchObject({ revision: 5 });
});
