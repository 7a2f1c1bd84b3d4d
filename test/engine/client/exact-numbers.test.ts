// Two clients read, change, compare and write JSON, against a model with exact decimals.
import { inspect } from 'node:util';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Client, createClient } from '../../../engine/client/client.ts';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import { valueFields } from '../../../engine/protocol/json-lines/client-value.ts';
import { asyncProperty } from '../../support/property.ts';
import { type InProcessCluster, startCluster } from '../node/in-process-cluster.ts';

let cluster: InProcessCluster;
let clients: Client[];
let observer: Client;

beforeAll(async () => {
  cluster = await startCluster(1);
  const options = { addresses: [(await cluster.elected()).node.clientAddress], deadlineMs: 30_000 };
  clients = [createClient(options), createClient(options)];
  observer = createClient({ ...options, json: 'text' });
});

afterAll(async () => {
  for (const client of [...clients, observer]) client.close();
  await cluster.close();
});

/** The model of a JSON text: its fields are sorted, and each number is an integer count of 10^-500. */
function modelOf(json: string): string {
  const scaled = (text) => {
    const [, whole, fraction = '', exponent = 0] = /^(-?\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(text);
    return BigInt(whole + fraction) * 10n ** BigInt(500 - fraction.length + Number(exponent));
  };
  const tagged = json.replace(/"[^"]*"|[^",:[\]{}]+/g, (token) =>
    token.startsWith('"') ? token : `"#${scaled(token)}"`,
  );
  const model = JSON.parse(tagged, (_name, value) => {
    if (typeof value !== 'object' || value === null) return value;
    return [
      Array.isArray(value) ? 'array' : 'object',
      Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)),
    ];
  });
  return JSON.stringify(model);
}

/** Digits and an exponent. The numbers of a group are neighbors, which most often round to one double. */
const GROUPS = [
  ['10e0', '-10e0', '100000000000000000001e-19'],
  ['1e-1', '10000000000000000001e-20', '1000000000000000055511151231257827e-34'],
  ['1000000000000000000001e-18', '1000000000000000049999e-18', '1000e0'],
  ['9007199254740992e0', '9007199254740993e0', '90071992547409925e-1'],
  ['0e0', '-0e0', '1e-400'],
  ['1e400', '2e400', '1e21'],
  ['30000000000000004e-17', '3e-1', '30000000000000005e-17'],
];

function plain(digits: string, exponent: number): string {
  if (exponent >= 0) return (digits + '0'.repeat(exponent)).replace(/^0+(?=\d)/, '');
  const padded = digits.padStart(1 - exponent, '0');
  return `${padded.slice(0, exponent).replace(/^0+(?=\d)/, '')}.${padded.slice(exponent)}`;
}

function spelled(number: string, zeros: number, shownExponent: number): string {
  const [, sign, digits, exponent] = /^(-?)(\d+)e(.+)$/.exec(number);
  const mantissa = plain(digits + '0'.repeat(zeros), Number(exponent) - zeros - shownExponent);
  return (
    sign +
    mantissa +
    (shownExponent === 0 ? '' : shownExponent > 0 ? `E+${shownExponent}` : `e${shownExponent}`)
  );
}

/** The values of one run have one shape, so that they are often equal or differ in a single digit. */
const SHAPES = [
  (a) => a,
  (a, b) => `[${a},"1.10",[${b}]]`,
  (a, b) => `{"n":0,"b":${a},"1":{"__proto__":${b}},"s":"é 1.0"}`,
  (a, b) => `{"s":"\\u00e9 1.0","1":{"__proto__":${b}},"b":7,"b":${a},"n":0.0}`,
];

/** Copies every object, at any depth, with `copyFields`. */
function deepCopy(value, copyFields) {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((each) => deepCopy(each, copyFields));
  const copy = copyFields(value);
  for (const name of Object.keys(copy)) copy[name] = deepCopy(copy[name], copyFields);
  return copy;
}

const COPIES = {
  none: (value) => value,
  spread: (value) => deepCopy(value, (object) => ({ ...object })),
  entries: (value) => deepCopy(value, (object) => Object.fromEntries(Object.entries(object))),
  assign: (value) => deepCopy(value, (object) => Object.assign(Object.create(null), object)),
  'for in': (value) =>
    deepCopy(value, (object) => {
      const copy = Object.create(null);
      for (const name in object) copy[name] = object[name];
      return copy;
    }),
  descriptors: (value) =>
    deepCopy(value, (object) =>
      Object.create(Object.getPrototypeOf(object), Object.getOwnPropertyDescriptors(object)),
    ),
  structuredClone: (value) => {
    const clone = structuredClone(value);
    // It drops the digits of a JsonDecimal, so the client must reject exactly the clones that had one.
    if (!inspect(value, { depth: null }).includes('JsonDecimal')) return clone;
    expect(() => valueFields(clone)).toThrow(/a Number/);
    return value;
  },
};

const history = fc
  .tuple(fc.constantFrom(...GROUPS), fc.constantFrom([0], [1], [2, 3]))
  .chain(([group, shapes]) => {
    const number = fc
      .tuple(fc.constantFrom(group[0], ...group), fc.nat(2), fc.constantFrom(0, 0, 2, -3))
      .map((parts) => spelled(...parts));
    const same = fc.nat(2).map((zeros) => spelled(group[1], zeros, 0));
    const text = fc
      .tuple(fc.constantFrom(...shapes), number, same)
      .map(([shape, a, b]) => SHAPES[shape](a, b));
    const action = fc.constantFrom(
      'write',
      'write',
      'get',
      'scan',
      'cas',
      '=',
      '!=',
      'set',
      'bulkSet',
      'txn',
    );
    const copying = fc.constantFrom(...Object.keys(COPIES));
    return fc.tuple(
      text,
      fc.array(fc.record({ who: fc.nat(1), action, text, copying }), { minLength: 12, maxLength: 20 }),
    );
  });

/** Returns a changed copy of a value that was read from `text`, and the text that it stands for. */
function changed({ value, text }) {
  if (text.startsWith('{')) return { value: { ...value, n: 2 }, text: `${text.slice(0, -1)},"n":2}` };
  return { value: Array.isArray(value) ? [...value] : value, text };
}

const WRITES = {
  set: (client, value) => client.set('k', value),
  bulkSet: (client, value) => client.bulkSet([['k', value]]),
  txn: (client, value) => client.txn({ success: [{ command: 'set', key: 'k', value }] }),
};

test('a copy of a value that was read matches exactly while it is equal, and is written back with the same numbers', async () => {
  const outcomes = new Set();
  await asyncProperty(
    history,
    async ([first, steps]) => {
      let stored = first;
      await observer.set('k', new JsonText(first));
      const held = [];
      for (const client of clients) held.push({ value: (await client.get('k')).value, text: first });
      for (const { who, action, text, copying } of steps) {
        const client = clients[who];
        const read = { ...held[who], value: COPIES[copying](held[who].value) };
        const isEqual = modelOf(read.text) === modelOf(stored);
        const copy = changed(read);
        if (action === 'write') {
          await client.set('k', new JsonText(text));
          stored = text;
        } else if (action === 'get') held[who] = { value: (await client.get('k')).value, text: stored };
        else if (action === 'scan')
          held[who] = { value: (await client.scanPage()).items[0].value, text: stored };
        else if (action === 'cas') {
          expect((await client.cas('k', read.value, copy.value)).swapped).toBe(isEqual);
          outcomes.add(`cas ${isEqual} ${read.text === stored}`);
          if (isEqual) stored = copy.text;
        } else if (action in WRITES) {
          await WRITES[action](client, copy.value);
          stored = copy.text;
        } else {
          // The value comes from the other client, so nothing that this one has read can help.
          const compare = [{ key: 'k', op: action, value: read.value }];
          const { succeeded } = await clients[1 - who].txn({
            compare,
            success: [{ command: 'ttl', key: 'k' }],
          });
          expect(succeeded).toBe(isEqual === (action === '='));
        }
        expect(modelOf(String((await observer.get('k')).value))).toBe(modelOf(stored));
      }
    },
    { runs: 60 },
  );
  expect([...outcomes].sort()).toEqual(['cas false false', 'cas true false', 'cas true true']);
});

test('a cas in the session of the caller matches another spelling, with one sequence number', async () => {
  const [client] = clients;
  await observer.set('k', new JsonText('{"price":10.0}'));
  const { id } = await client.openSession();
  expect((await client.cas('k', { price: 10 }, 'new', { session: { id, seq: 1 } })).swapped).toBe(true);
});
