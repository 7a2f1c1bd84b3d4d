// The input formats of bulk-set.
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { parse } from 'csv-parse/sync';
import { expect, test } from 'vitest';
import { JsonText } from '../../../../engine/protocol/bytes/json-text.ts';
import { collectItems } from '../../../../src/cli/keys/bulk-input/collect-items.ts';
import { ItemList } from '../../../../src/cli/keys/bulk-input/item-list.ts';
import { type InputFlags, readItems } from '../../../../src/cli/keys/bulk-input/read-items.ts';
import { UsageError } from '../../../../src/shared/usage-error.ts';

type Input = string | Buffer;
async function read(input: Input, flags: InputFlags = {}, file = '-') {
  const list = new ItemList(flags);
  const items = await collectItems(readItems(Readable.from([Buffer.from(input)]), file, flags, list));
  return { items, notices: () => list.notices() };
}
const pairs = async (...args: Parameters<typeof read>) =>
  (await read(...args)).items.map(([key, value]) => [key, value]);

const JSON_LINES = '{"key":"a","value":"x y"}\n["b","2"]\n';

test.each<[string, Input]>([
  ['JSON Lines', JSON_LINES],
  [
    'items with other fields',
    '{"header":{},"key":"a","value":"x y","t":1,"n":2,"mod_revision":3}\n["b","2"]',
  ],
  ['gzip', gzipSync(JSON_LINES)],
  ['UTF-16', Buffer.from(`\ufeff${JSON_LINES}`, 'utf16le')],
  ['concatenated files', '\ufeff["a","x y"]\r\n\ufeff["b","2"]\r\n'],
  ['a JSON array', '[\n  {\n "key": "a", "value": "x y"},\n  ["b", "2"]\n]'],
  ['CSV with a header', '\nKey,Value,\r\n"a","x y",\r\n,,\r\nb,2,\r\n'],
  ['CSV with reordered columns', 'value;key\nx y;a\n2;b\n'],
  ['CSV with a declared delimiter', 'sep=;\nkey;value\na;x y\nb;2\n'],
  ['a title above the header', 'Prices, 2026\n\nkey;value\na;x y\nb;2'],
  ['a padded title and comments', 'Prices,\n# one, "two\nkey,value\na,x y\n# three\nb,2'],
  ...['"sep=;"', 'SEP=;', 'sep=;;', '\nsep = ; '].map((line): [string, Input] => [
    line,
    `${line}\nkey;value\na;x y\nb;2`,
  ]),
  ['another declared delimiter', 'sep=|\nkey|value\na|x y\nb|2'],
  ['a declared tab', 'sep=\\t\nkey\tvalue\na\tx y\nb\t2'],
  [
    'Export-Csv',
    Buffer.from('\ufeff#TYPE Pair\r\n"Name","Key","Value"\r\n"a","a","x y"\r\n"b","b","2"', 'utf16le'),
  ],
  ['ConvertTo-Json', '[\n {\n "Key":  "a",\n "Value":  "x y"\n },\n {"Key":"b","Value":"2"}\n]'],
  ['an index column', ',key,value\n0,a,x y\n1,b,2'],
  ['spaces outside quotes', 'key, value\na, "x y"\nb,"2" '],
  ['indented items', '{\n "key": "a",\n "value": "x y"\n}\n[\n "b",\n "2"\n]\n'],
  ['a JSON object', '{\n "a": "x y",\n "b": "2"\n}\n'],
  ['backticks and colons in .env', 'a=`x y`\nb: 2'],
  ['TSV', 'key\tvalue\na\tx y\nb\t2\n'],
  ['.env', '# one, two\nexport a="x y" # note\n\nb = 2\n'],
])('reads %s', async (_, input) => {
  expect(await pairs(input)).toEqual([
    ['a', 'x y'],
    ['b', '2'],
  ]);
});

test.each([
  ['a,"x, ""y""\n\nz"', 'x, "y"\n\nz'],
  ['a\t{"n":1}', '{"n":1}'],
  ['a\t"x" y', '"x" y'],
  ['a=`x\n"y"`', 'x\n"y"'],
  ['{"a":{"n":9007199254740993,"s":"},:"}}', new JsonText('{"n":9007199254740993,"s":"},:"}')],
  ['a,007', '007'],
  ['a,', ''],
  ['a=x#y=z', 'x#y=z'],
  ['a=#fff', '#fff'],
  ['a="x, y # z"', 'x, y # z'],
  ["a='C:\\new\n# b'", 'C:\\new\n# b'],
  ['a="\\"x\\"\\n\\d\\\\"', '"x"\n\\d\\'],
])('keeps the text of %j', async (input, value) => {
  expect(await pairs(input, { header: false })).toEqual([['a', value]]);
});

test.each([
  ['a=Entry #3\nb=x # y', 'line 1 and 1 other line: the text from " #" on was read as a comment'],
  ['key,value\n#a,1', 'line 2: a row that starts with "#"'],
  ['key,value,note\na,1,x', 'the column "note" was ignored'],
  ['a,1\nTotal,1', 'line 2: "Total" was stored as a key'],
  ['key,value\na,60.0', 'stored with its ".0"'],
  ['Title,\nkey,value\na,1', 'line 1: the text above the header on line 2'],
  ['{"a":1}', 'each of its fields was read as a key'],
  ['a="one\\new"', 'was read as an escape'],
  ['key,value\na, 1', 'line 2: white space'],
])('reports how it read %j', async (input, notice) => {
  const notices = (await read(input)).notices().filter((each) => !each.includes('the first row was'));
  expect(notices).toEqual([expect.stringContaining(notice)]);
});

test.each<[string, InputFlags, string]>([
  ['key,value\na,1', {}, 'skipped as a header'],
  ['b,2\na,1', {}, 'read as an item'],
  ['name,city\na,1', { isFirstRowHeader: true }, 'skipped as a header'],
  ['name,city\na,1', { isFirstRowHeader: false }, 'read as an item'],
])('reports the use of the first row of %j with %j', async (input, flags, use) => {
  const { items, notices } = await read(input, flags);
  expect(notices()).toEqual([`line 1: the first row was ${use}`]);
  expect(items).toHaveLength(use === 'read as an item' ? 2 : 1);
});

test.each<[string, InputFlags, unknown]>([
  ['a,1', {}, '1'],
  ['a,-1.5e3', {}, '-1.5e3'],
  ['a,https://example.org', {}, 'https://example.org'],
  ['# Title\na,1', { header: true }, '1'],
  ['Title,\na,1', { header: true }, '1'],
  ['# Title\nname,value\na,1', { header: true }, '1'],
  ['# Title\nname,size\na,1', { header: true, parse: true }, new JsonText('1')],
  ['# One\n# Two\nb,2\na,1', { header: true }, '1'],
  ['"key", "value"\na, "12"', { parse: true }, new JsonText(' "12"')],
  ['a, "[""x""]"', { parse: true }, new JsonText('["x"]')],
  ['a, "12345"', {}, '12345'],
  ['a," ""x"" "', { header: false }, ' "x" '],
  ['a\t "x"', { header: false }, ' "x"'],
  ['a\t"x" ', { header: false }, '"x" '],
  ['a,"x, y" z', { header: false }, '"x, y" z'],
  ['a,5"', { header: false }, '5"'],
  ['key,value\r\r\n\r\r\na,1\r\r\n', {}, '1'],
  ['a,"x,\r\r\ny"\r\r\n', { header: false }, 'x,\r\ny'],
  ['key,value,note\na,"1",250', {}, '1'],
  ['key, value, note\na, "x", y', {}, 'x'],
  ['key,value,note\na,1,2026-01-31', {}, '1'],
  ['a=$HOME && y;', { format: 'env' }, '$HOME && y;'],
])('reads %j with %j', async (input, flags, value) => {
  expect(await pairs(input, flags)).toEqual([['a', value]]);
});

test.each(['name,price', 'Artikel;Preis (€)', 'имя,Иван', 'country,2024', '0,1', '# id,3', 'Title,'])(
  'rejects the first row %j, which could be a header',
  async (row) => {
    await expect(read(row)).rejects.toThrow('Pass --header to skip it, or --no-header to store it');
  },
);

test.each([
  ['# Title\nname,price\na,1', 'line 2: the row "name,price" may be a header. Remove the line above'],
  ['Title,\nname,price\na,1', 'line 2: the row "name,price" may be a header. Remove the line above'],
  ['name,price\na,1\nname,price\nb,2', 'line 3: a header must be the first row'],
])('does not store the header of %j with --header', async (input, message) => {
  await expect(read(input, { header: true })).rejects.toThrow(message);
});

test('flags and file names resolve ambiguity', async () => {
  expect(await pairs('a;1,5', { format: 'csv-semicolon' })).toEqual([['a', '1,5']]);
  expect(await pairs('a=1,5', {}, 'app/.env.local')).toEqual([['a', '1,5']]);
  expect(await pairs('{a}=1,5', {}, 'items.csv')).toEqual([['{a}=1', '5']]);
  expect(await pairs('["a","1"]', {}, 'items.csv')).toEqual([['a', '1']]);
  expect(await pairs('name,value\na,1', { header: true })).toEqual([['a', '1']]);
  expect(await pairs('key,value', { header: false })).toEqual([['key', 'value']]);
  expect(await pairs('a=[1]', { parse: true })).toEqual([['a', new JsonText('[1]')]]);
});

test('CSV columns set the expiry', async () => {
  const { items } = await read('key,value,ttl_ms,expires_at\na,1,500.0,\nb,2,,4102444800000\nc,3,1e+05,');
  expect(items.map((item) => item[2])).toEqual([
    { ttlMs: 500 },
    { expiresAt: 4102444800000 },
    { ttlMs: 100_000 },
  ]);
});

test.each<[Input, string]>([
  ['a;1,5\nb;2,5', 'Pass --format csv or --format csv-semicolon'],
  ['a=1,5', 'Pass --format csv or --format env'],
  ['name,value\na,1', 'Pass --header'],
  ['Date,today\nkey,value\na,1', 'line 2: a header must be the first row'],
  ['key,value,ttl\n', 'the column "ttl" is unknown'],
  ['key,value,\na,1,2', 'Column 3 has no header'],
  ['key,value,ttl_ms\na,1,60.000', 'must be an integer'],
  ['a,"1\nb,2\nc,"3"', 'line 1: a quote is not closed properly'],
  ['a\t"1\nb\t"3"', 'line 1: a quote is not closed properly'],
  ['key,value\n\n\na, "x,y"', 'line 4: a quote is not closed properly'],
  ['key,value,ttl_ms\na,1,1.55e+1', 'must be an integer'],
  ['key,value,note\nrent,1,250', 'the value may be "1" or "1,250"'],
  ['key,value,note\nprice,€12,50', 'the value may be "€12" or "€12,50"'],
  ['key,value,note\nb,Smith, John', 'the value may be "Smith" or "Smith, John"'],
  ['key,value,note\na,1,000,', 'more fields than the header'],
  [Buffer.from('имя,Иван\n', 'utf16le').swap16(), 'NUL character'],
  ['a,"x,"y"', 'line 1: a quote is not closed properly'],
  ['\n{\n"a": 1,\n\n"b": 2,\n}', 'property name in line 6'],
  ['["a",1]\n[\n"b"\n2]', 'in line 4'],
  [
    '[\n{"key":"a",\n"value":1,\n}]',
    'line 2: invalid JSON: Expected double-quoted property name in the item',
  ],
  ['{\n"key": "YQ==",\n"mod_revision": 2,\n"value": "MQ=="\n}', 'etcdctl'],
  ['a=1 \\\n  2', 'line 1: the line ends with a backslash'],
  ['a=1\nb="2";', '";" follows the closing quote'],
  ['{"k":"a","v":1}\n{"k":"b","v":2}', 'line 1: '],
  ['[{"k":"a","v":1}]', 'Write each item as'],
  ['{"key":{"0":"a"},"value":{"0":1}}', 'orient="records"'],
  ['{"items":[{"key":"a","value":1}]}', 'inside the field "items"'],
  ['["a",1]\n{"key":"b"\n["c",1]', 'line 2: invalid JSON'],
  ['a,"1\n2"\n\nb,2,3', 'line 4: unexpected field "3"'],
  ['a,1\nb\n', 'line 2: expected a key and a value'],
  ['a,1\nb,"2\nc,3\n', 'line 2: a field has no closing quote'],
  ['a="1\nb="2"', 'line 1: "2"" follows the closing quote on line 2'],
  ["a='1", 'no closing quote'],
  ['a=“x”', 'curly quote'],
  ['a=1\nb\x1b[31m', 'line 2: expected NAME=value, but found "b\\u001b[31m"'],
  ['INFO {"key":"a","value":1}', 'line 1: other text precedes this JSON item'],
  ['// one, two\n["a",1]', 'line 2: other text precedes this JSON item'],
  ['hello', 'expected {"key":"a","value":1} (JSON)'],
  ['{"key":"a","value":1,"expires_at":4102444800}', 'seconds, not milliseconds'],
  ['key,value,expires_at\na,1,4102444800', 'seconds, not milliseconds'],
  ['{"key":"a","value":1,"expires_at":0}', 'Omit it'],
  ['key,value,expires_at\na,1,4.1E+12', 'must be an integer'],
  ['{"format":"quorumlab-backup","version":1}\n', 'quorumlab restore'],
  ['{"header":{"revision":2},"kvs":[]}', 'etcdctl'],
  ['[{"key":"YQ==","value":"MQ==","mod_revision":2}]', 'etcdctl'],
  ['{"nodes":["a"],"tape":1}', 'quorumlab recording check'],
  ['{\n  "process": 0,\n  "type": "invoke",\n  "key": "x",\n  "value": 1\n}\n', 'quorumlab check'],
  ['{\n  "nodes": ["a"],\n  "tape": 1\n}\n', 'quorumlab recording check'],
])('rejects %j', async (input, message) => {
  const error = await read(input).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect(error.message).toContain(message);
});

test('an indented object is not taken for a recording by the names of its fields alone', async () => {
  expect(await pairs('{\n "tape": "scotch"\n}')).toEqual([['tape', 'scotch']]);
});

test('a title is not taken for the header that --header declares', async () => {
  expect(await pairs('Title,\nkey,value\na,1', { header: true })).toEqual([['a', '1']]);
});

test('a variable named SEP does not declare a delimiter', async () => {
  expect(await pairs('SEP=:\nA=1')).toEqual([
    ['SEP', ':'],
    ['A', '1'],
  ]);
});

test('reads valid CSV as the strict mode of csv-parse does', async () => {
  const pieces = ['', 'x', ' ', ',', '""', '\n'];
  const values = pieces.flatMap((a) => pieces.flatMap((b) => pieces.map((c) => a + b + c)));
  const csv = values.map((value) => `"k${value}","${value}"\n`).join('');
  expect(await pairs(csv, { format: 'csv', header: false })).toEqual(parse(csv));
});

test('enforces its limits', async () => {
  await expect(read(`a=${'['.repeat(5_000_000)}`, { parse: true })).rejects.toThrow('500000 JSON values');
  await expect(read(`["a",${'['.repeat(5_000_000)}`)).rejects.toThrow('limit of 500000 JSON values');
  await expect(read(`a=${'x'.repeat(2 ** 26)}`)).rejects.toThrow('limit of 67,108,864 characters');
});

test('reads a CSV key that starts like a JSON array if the format is given', async () => {
  expect(await pairs('[]a,1\n', { format: 'csv' })).toEqual([['[]a', '1']]);
});
