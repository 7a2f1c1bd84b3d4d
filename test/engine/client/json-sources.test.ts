// A value that the client has read can be compared and written back, however it is spelled.
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Client, createClient } from '../../../engine/client/client.ts';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import { asyncProperty } from '../../support/property.ts';
import { type InProcessCluster, startCluster } from '../node/in-process-cluster.ts';

let cluster: InProcessCluster;
let addresses: string[];
let client: Client;
let exact: Client;

beforeAll(async () => {
  cluster = await startCluster(1);
  addresses = [(await cluster.elected()).node.clientAddress];
  client = createClient({ addresses, deadlineMs: 30_000 });
  exact = createClient({ addresses, deadlineMs: 30_000, json: 'text' });
});

afterAll(async () => {
  client.close();
  exact.close();
  await cluster.close();
});

const stored = async (key) => String((await exact.get(key)).value);
const number = fc.constantFrom(
  '10.0',
  '1e2',
  '1E-7',
  '-0',
  '0.12345678901234567890',
  '9007199254740993',
  '1e20',
  '7',
);
const { json } = fc.letrec((tie) => ({
  json: fc.oneof(
    { maxDepth: 2 },
    number,
    fc.constantFrom('"\\u00e9 1.0,\\""', 'true'),
    fc.array(tie('json'), { maxLength: 3 }).map((list) => `[${list}]`),
    fc.tuple(tie('json'), tie('json')).map(([b, a]) => `{"b":${b},"1":${a}}`),
  ),
}));

test('cas and conditions hold for the value that get returned, in this client and in another', async () => {
  await asyncProperty(
    fc.oneof(
      number,
      json.map((text) => `[${text}]`),
    ),
    async (text) => {
      await exact.set('k', new JsonText(text));
      const { value } = await client.get('k');
      const same = await client.txn({
        compare: [{ key: 'k', value }],
        success: [{ command: 'get', key: 'k' }],
      });
      const other = createClient({ addresses, deadlineMs: 30_000 });
      const wrong = await other.cas('k', [value], 'wrong');
      const swap = await other.cas('k', value, 'new');
      other.close();
      expect([same.succeeded, wrong.swapped, swap.swapped]).toEqual([true, false, true]);
    },
    { runs: 30 },
  );
});

test('a cas with its own sequence number holds for the value that get returned', async () => {
  await exact.set('numbered', new JsonText('{"price":10.0}'));
  const { id } = await client.openSession();
  const { value } = await client.get('numbered');
  expect((await client.cas('numbered', value, 'new', { session: { id, seq: 1 } })).swapped).toBe(true);
});

test.each([
  ['set', (value) => client.set('doc', value)],
  ['cas', (value, before) => client.cas('doc', before, value)],
  ['bulkSet', (value) => client.bulkSet([['doc', value]])],
  ['txn', (value) => client.txn({ success: [{ command: 'set', key: 'doc', value }] })],
])('a read, a change and %s keep the other numbers, and the written value matches', async (_, write) => {
  await asyncProperty(
    fc.array(number, { minLength: 1 }),
    async (numbers) => {
      await exact.set('doc', new JsonText(`{"n":1.0,"list":[${numbers}],"deep":{"n":2.50}}`));
      const { value } = await client.get('doc');
      const changed = { ...value, n: 2.5 };
      await write(changed, value);
      expect(await stored('doc')).toBe(`{"n":2.5,"list":[${numbers}],"deep":{"n":2.50}}`);
      const compare = [{ key: 'doc', value: changed }];
      expect((await client.txn({ compare, success: [{ command: 'ttl', key: 'doc' }] })).succeeded).toBe(true);
    },
    { runs: 8 },
  );
});
