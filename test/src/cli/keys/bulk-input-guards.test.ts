// Input of bulk-set that has two plausible readings, beside similar input that has one.
import { Readable } from 'node:stream';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { collectItems } from '../../../../src/cli/keys/bulk-input/collect-items.ts';
import { ItemList } from '../../../../src/cli/keys/bulk-input/item-list.ts';
import { readItems } from '../../../../src/cli/keys/bulk-input/read-items.ts';
import { asyncProperty } from '../../../support/property.ts';

const { raw } = String;

async function read(text: string, file: string) {
  const items = await collectItems(readItems(Readable.from([Buffer.from(text)]), file, {}, new ItemList({})));
  return items.map(([key, value]) => [key, value]);
}

test.each([
  '1,Sam|2,Kim',
  '10.0.0.1,web|10.0.0.2,db',
  'user:1,Sam|colour,blue',
  'fe80::1,web|::1,db',
  'sam@example.com,admin|kim@example.com,editor',
  '7c9e6679-7425-40de-944b-e07fc1f90ae7,Sam|16fd2706-8baf-433b-82eb-8c7fada847da,Kim',
  '用户:1,张三|用户:2,李四',
  '/config/db/host,localhost|/config/db/name,shop',
  'apples,3|pears,many',
  'user:1:name,Ada|user:1:city,Porto',
  'session:9f2c41d7,ada|session:77ab03e5,ben',
  'v2:1,Ada|v2:2,Ben',
  'rent,-1 250.50|food,20',
  'mass,+1.5E-3|size,2',
  'share,.5|rest,.5',
])('the first row of %s is an item', async (rows) => {
  expect(await read(rows.replaceAll('|', '\n'), 'a.csv')).toEqual(
    rows.split('|').map((row) => row.split(',')),
  );
});

test.each([
  'name,city|Sam,Paris',
  'name,price|apples,3',
  'Product,2024-01|apples,3|pears,5',
  'Product,31/01/2024|apples,3',
  'Product,2024|apples,3|pears,2000',
  'Product,2024-01|apples,3|pears,n/a',
  'Product,01.2024|apples,1.5|pears,2.5',
  'Product,31.01.24|apples,3',
  'Product,2023-2024|apples,3',
  '2024,Revenue|1,100|2,200',
  '2024 budget,Amount|rent,100|food,50|2 tickets,30',
  'user_email,role|user_a@example.com,admin',
  'Task,2024-01|a,done|b,open',
  '2024,Revenue|Jan,100',
  '2024 budget,Amount|rent,100',
  '2023,2024|10,20',
  '0,1|a,b',
  'V1,V2|x1,y1',
  'id,100|1,20|2,30',
  'user_id,role|user_alice,admin',
  'user:id,role|user:1,admin',
  'dc:creator,dc:subject|Melville,whales',
  'product-title,price|product-a,3',
  'employee,manager|Sam,clerk|Kim,manager',
  '2024,Month|1,Jan',
  'Date/Time,Temperature|2024-01-01 10:00,3',
  '1999,Sam|2004,Kim',
  '12 Main St,Sam|7 Rue Victor Hugo,Kim|221B Baker Street,Lee',
  'Hauptstraße 5,Sam|Bergweg 12a,Kim',
  '2001,Sam|3017,Kim|41003,Lee',
  'app.name,Shop|db.host,localhost',
  '2027-01-01,New Year|2027-05-01,May Day',
  '1/2/2027,rent|12/11/2027,food',
  'user:alice,admin|group:staff,editor',
  'db.host,localhost|db.name,shop',
  'DB_HOST,localhost|DB_USER,shop',
  'key1,value1|key2,value2',
  'Sam,1999|Kim,2004',
  'Sam,2024-01|Kim,2024-03',
  'start,2024-01-01|host,localhost|port,80',
  'product_sku,price|product_1001,9.99|product_1002,5',
  'feature_flag,enabled|feature_search,false',
  'user.name,user.email|john.doe,john@example.com',
  'product,price:2024|apples,3',
  '_1,_2|a,b',
  'District,65+|North,1200',
  'Endpoint,95%|login,120',
  'District,18-100|North,1200',
  'Endpoint,<500|login,120',
  'Ratio 1:2,Name|a,b',
  'phone,100|555-0100,20|555-0199,30',
])('the first row of %s may be a header', async (rows) => {
  await expect(read(rows.replaceAll('|', '\n'), 'a.csv')).rejects.toThrow('may be a header');
});

test.each([
  ['a.tsv', 'key\tvalue\nsize\t"5 inch\nwidth\t3\nscreen\t27"', 'closed only on line 4'],
  ['a.tsv', 'size\t"5 inch\n\nscreen\t27"', 'closed only on line 3'],
  ['a.csv', 'key,value,ttl_ms\nsize,"5 inch,\nscreen,27",', 'closed only on line 3'],
  ['.env', 'SIZE="5 inch\nWIDTH=3\n# a note\nSCREEN=27"', 'closed only on line 4'],
  ['.env', 'SIZE="5 inch\nscreen=27"', 'closed only on line 2'],
  ['.env', "A='tis\nB=dogs'", 'closed only on line 2'],
  ['.env', 'OPTS=-Xmx1g \\\n  -Dlevel=debug', 'ends with a backslash'],
  ['.env', 'LIST=a=1,\\\nb=2', 'ends with a backslash'],
  ['.env', 'TEXT=one\\\ntwo', 'ends with a backslash'],
  ['.env', raw`DIR="C:\temp"`, 'Windows path'],
  ['.env', raw`DIR="\\nas\share"`, 'Windows path'],
  ['.env', raw`DIR="C:\$Recycle.Bin"`, 'Windows path'],
  ['a.json', '[{"key":"a","flags":0,"value":"MQ=="}]', 'Consul'],
  ['a.json', '[{"LockIndex":0,"Key":"dir/","Flags":0,"Value":null}]', 'Consul'],
])('%s with %j is rejected', async (file, text, cause) => {
  await expect(read(text, file)).rejects.toThrow(cause);
});

test.each([
  ['a.csv', 'key,value\na,"12 Main St\nParis, France"', '12 Main St\nParis, France'],
  ['a.csv', 'key,value\na,"x,y\n1,2"', 'x,y\n1,2'],
  ['a.tsv', 'key\tvalue\na\t"all:\n\tmake"', 'all:\n\tmake'],
  ['a.tsv', 'key\tvalue\n"a"\t"5 inch\nscreen\t27"', '5 inch\nscreen\t27'],
  ['.env', 'a="-----BEGIN\nMIIB\ndGVzdA==\n-----END"', '-----BEGIN\nMIIB\ndGVzdA==\n-----END'],
  ['.env', 'a="MIIB\ndmFsdWU="', 'MIIB\ndmFsdWU='],
  ['.env', 'a="x=1\ny=2"', 'x=1\ny=2'],
  ['.env', 'A="[server]\nport=80"', '[server]\nport=80'],
  ['.env', 'A="[db]\nHOST=x"', '[db]\nHOST=x'],
  ['.env', 'A="#!/bin/sh\nexport X=1"', '#!/bin/sh\nexport X=1'],
  ['.env', 'a="Hello\nNote: read this"', 'Hello\nNote: read this'],
  ['.env', 'a="SELECT * FROM t WHERE\nid = 1"', 'SELECT * FROM t WHERE\nid = 1'],
  ['.env', 'A="UPDATE t SET\n  X=1,\n  Y=2"', 'UPDATE t SET\n  X=1,\n  Y=2'],
  ['.env', 'a = \\\nb = 2', '\\'],
  ['.env', 'a=C:\\temp\\\nb=2', 'C:\\temp\\'],
  ['.env', raw`a="C:\\temp\\new"`, raw`C:\temp\new`],
  ['.env', raw`a="C:\Program Files\Java"`, raw`C:\Program Files\Java`],
  ['a.json', '[{"key":"a","flags":0,"value":"plain text"}]', 'plain text'],
])('%s with %j loads', async (file, text, value) => {
  expect((await read(text, file))[0][1]).toBe(value);
});

test('a single object with "key" and "value" loses no field, unless the input declares that it is an item', async () => {
  const itemFields = fc.subarray([
    ['ttl_ms', 5000],
    ['revision', 7],
    ['encoding', 'text'],
    ['command', 'set'],
  ]);
  const otherFields = fc.subarray([
    ['add', 'Hinzufügen'],
    ['id', 1],
    ['__proto__', null],
  ]);
  const names = fc.constantFrom(['key', 'value'], ['Key', 'Value']);
  await asyncProperty(
    fc.tuple(names, itemFields, otherFields, fc.constantFrom(0, 2)),
    async ([[key, value], known, others, indent]) => {
      const fields = [...others, [key, 'k'], [value, 'v'], ...known];
      const text = JSON.stringify(Object.fromEntries(fields), null, indent);
      for (const file of ['de.json', '-']) {
        if (others.length === 0) expect(await read(text, file)).toEqual([['k', 'v']]);
        else
          await expect(read(`${text}\n\n`, file)).rejects.toThrow(
            `also "${others[0][0]}", so it may be one item`,
          );
      }
      for (const file of ['a.jsonl', 'A.NDJSON']) expect(await read(text, file)).toEqual([['k', 'v']]);
      expect(await read(`[${text}]`, '-')).toEqual([['k', 'v']]);
      expect(await read(`${text}\n${text}`, '-')).toHaveLength(2);
    },
  );
});

test('a quoted value of several lines loads in every layout, unless its last line is also a row', async () => {
  const line = fc.constantFrom('one', '', 'Dear Ann,', 'x,y', 'a;b', 'a\tb', 'Paris, France');
  await asyncProperty(
    fc.record({
      delimiter: fc.constantFrom(',', ';', '\t'),
      columns: fc.shuffledSubarray(['key', 'value', 'ttl_ms', 'note'], { minLength: 2 }),
      lines: fc.array(line, { minLength: 1, maxLength: 3 }),
      last: fc.constantFrom('two', '27', '', 'Regards,', 'FROM t;', 'Paris, France'),
    }),
    async ({ delimiter, columns, lines, last }) => {
      const value = [...lines, last].join('\n');
      const names = [...new Set([...columns, 'key', 'value'])];
      const row = { key: 'k', value: `"${value}"`, ttl_ms: '5000', note: 'n' };
      const text = [names, names.map((name) => row[name])].map((fields) => fields.join(delimiter)).join('\n');
      expect(await read(text, 'a.csv')).toEqual([['k', value]]);
    },
    { runs: 500 },
  );
});

test.each(['a.csv', '-'])('the empty input %s has no items, and no ambiguous format', async (file) => {
  expect(await read('\n', file)).toEqual([]);
});

test('records that span the chunks of a long CSV file are read whole, with their line numbers', async () => {
  const value = fc
    .tuple(fc.constantFrom('x', 'a "b"\n', '\n\n'), fc.nat(40_000))
    .map(([unit, count]) => `v${unit.repeat(count)}`);
  await asyncProperty(
    fc.array(value, { minLength: 10, maxLength: 14 }),
    async (values) => {
      const text = `key,value\n${values.map((each, at) => `k${at},"${each.replaceAll('"', '""')}"\n\n`).join('')}`;
      const items = await read(text, 'a.csv');
      expect(items.map(([, each], at) => each === values[at])).toEqual(values.map(() => true));
      await expect(read(`${text}last`, 'a.csv')).rejects.toThrow(`on line ${text.split('\n').length}:`);
    },
    { runs: 2 },
  );
});

test('a row of names is never stored, whatever the rows below it look like', async () => {
  const word = fc.constantFrom('user', 'product', 'Größe', 'q1', 'id');
  const name = fc
    .tuple(word, fc.constantFrom('', '_', '.', '-', '/', ':', ' '), word)
    .map((parts) => parts.join(''));
  const period = fc.constantFrom('2024', '2024-01', '31.01.2024', '10:30');
  const cell = fc.oneof(
    name,
    period,
    fc.nat().map(String),
    name.map((each) => `${each}:1`),
  );
  await asyncProperty(
    fc.tuple(fc.tuple(fc.oneof(name, period), fc.oneof(name, period)), fc.array(fc.tuple(cell, cell))),
    async ([header, rows]) => {
      await expect(read([header, ...rows].join('\n'), 'a.csv')).rejects.toThrow('may be a header');
    },
    { runs: 300 },
  );
});

test('an object of keys gives the same items at any size and in any layout', async () => {
  await asyncProperty(
    fc.record({
      count: fc.constantFrom(1, 999, 1000, 1001, 2500),
      samples: fc.array(fc.tuple(fc.string(), fc.jsonValue({ maxDepth: 2 })), { minLength: 1, maxLength: 5 }),
      indent: fc.constantFrom(0, 2),
    }),
    async ({ count, samples, indent }) => {
      const fields = Array.from({ length: count }, (_, at) => {
        const [name, value] = samples[at % samples.length];
        return [`k${at}${name}`, { n: value }];
      });
      const items = await read(`\n${JSON.stringify(Object.fromEntries(fields), null, indent)}\n`, '-');
      expect(items.map(([key, value]) => `${key} ${value}`)).toEqual(
        fields.map(([key, value]) => `${key} ${JSON.stringify(value)}`),
      );
    },
    { runs: 30 },
  );
});

const LARGE_OBJECT_START = `{\n${Array.from({ length: 3000 }, (_, at) => `"k${at}": ${at},\n`).join('')}`;

test.each([
  ['"a": 1', 'line 1: the JSON object has no closing brace'],
  ['"a": 1}\n["b",2]', 'line 3003: text follows the object'],
  ['"a": 1\n"b": 2}', 'line 3002: field "a": invalid JSON'],
  ['"a": "x\n}', 'line 3002: invalid JSON: a string'],
  ['"a": 1]', 'line 3002: invalid JSON'],
  ['}', 'line 3002: invalid JSON'],
  ['"key": 1}', 'line 3002: an object of keys cannot have the field "key"'],
])('a large object that ends with %j is rejected', async (end, message) => {
  await expect(read(LARGE_OBJECT_START + end, '-')).rejects.toThrow(message);
});

test.each(['\n', ''])('a large object is read in chunks, with %j between its fields', async (separator) => {
  const text = `${LARGE_OBJECT_START}"a": 1}`.replaceAll('\n', separator);
  const chunks = readItems(Readable.from([Buffer.from(text)]), '-', {}, new ItemList({}));
  const lengths = [];
  for await (const { length } of chunks) if (length > 0) lengths.push(length);
  expect(lengths).toEqual([1000, 1000, 1000, 1]);
});
