// The input formats of bulk-set.
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { parse } from 'csv-parse/sync';
import { expect, test } from 'vitest';
import { JsonText } from '../../../../engine/protocol/bytes/json-text.ts';
import { type InputFlags, readItems } from '../../../../src/cli/keys/bulk-input/read-items.ts';
import { UsageError } from '../../../../src/shared/usage-error.ts';

type Input = string | Buffer;
const read = (input: Input, flags: InputFlags = {}, file = '-') =>
  readItems(Readable.from([Buffer.from(input)]), file, flags);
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
  ['CSV', 'a,x y\nb,2'],
  ['CSV with a header', '\nKey,Value,\r\n"a","x y",\r\n,,\r\nb,2,\r\n'],
  ['CSV with reordered columns', 'value;key\nx y;a\n2;b\n'],
  ['CSV with a declared delimiter', 'sep=;\na;x y\nb;2\n'],
  ['a title above the header', 'Prices, 2026\n\nkey;value\na;x y\nb;2'],
  ['a padded title and comments', 'Prices,\n# one, "two\nkey,value\na,x y\n# three\nb,2'],
  ...['"sep=;"', 'SEP=;', 'sep=;;', '\nsep = ; '].map((line): [string, Input] => [
    line,
    `${line}\na;x y\nb;2`,
  ]),
  ['another declared delimiter', 'sep=|\nkey|value\na|x y\nb|2'],
  ['a declared tab', 'sep=\\t\na\tx y\nb\t2'],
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
  ['TSV', 'a\tx y\nb\t2\n'],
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
  expect(await pairs(input)).toEqual([['a', value]]);
});

test.each([
  ['a=Entry #3\nb=x # y', 'line 1 and 1 other line: the text from " #" on was read as a comment'],
  ['key,value\na,"5\nb,6"', 'line 2: a quoted field spans several lines'],
  ['key,value\n#a,1', 'line 2: a row that starts with "#"'],
  ['key,value,note\na,1,x', 'the column "note" was ignored'],
  ['key,value\na,60.0', 'stored with its ".0"'],
  ['Title,\nkey,value\na,1', 'line 1: the text above the header on line 2'],
  ['{"a":1}', 'each of its fields was read as a key'],
  ['a=1\nb=2;', 'line 2: a semicolon'],
  ['a=1 b=2', 'a second NAME=value'],
  ['a=1\\\nb=2', 'does not continue'],
  ['a="1\\\n2"', 'does not continue'],
  ['a="1\nb=2"', 'includes later NAME=value lines'],
  ['a=x && y', 'shell syntax'],
  ['a+=x', 'shell syntax'],
  ['a=$(date)', 'variables are not expanded'],
  ['a=x#y', 'dotenv starts a comment'],
  ['a=$HOME/x', 'variables are not expanded'],
  ['a="C:\\new"', 'was read as an escape'],
  ['name,colour\na,1', '"name" was read as a key'],
  ['key,value\na, 1', 'line 2: white space'],
])('reports how it read %j', async (input, notice) => {
  expect((await read(input)).notices()).toEqual([expect.stringContaining(notice)]);
});

test.each<[string, InputFlags, unknown, string]>([
  ['# Title\na,1', { header: true }, '1', '"a" was read as a key'],
  ['# Title\nname,value\na,1', { header: true }, '1', '"name,value" was read as the header'],
  ['# Title\nname,size\na,1', { header: true, parse: true }, new JsonText('1'), 'read as the header'],
  ['# One\n# Two\nb,2\na,1', { header: true }, '1', '"b,2" was read as the header'],
  ['"key", "value"\na, "12"', { parse: true }, new JsonText(' "12"'), 'part of the field'],
  ['a, "[""x""]"', { parse: true }, new JsonText('["x"]'), 'were removed'],
  ['a\t "x"', {}, ' "x"', 'part of the field'],
  ['a\t"x" ', {}, '"x" ', 'part of the field'],
  ['a,"x, y" z', {}, '"x, y" z', 'text follows a closing quote'],
  ['key,value\r\r\na,1\r\r\n', {}, '1', 'CR CR LF'],
  ['a,"x,\r\r\ny"\r\r\n', {}, 'x,\r\ny', 'CR CR LF'],
])('reads the ambiguous input %j with %j and reports how', async (input, flags, value, notice) => {
  expect(await pairs(input, flags)).toEqual([['a', value]]);
  expect((await read(input, flags)).notices()).toContainEqual(expect.stringContaining(notice));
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
  const { items } = await read('key,value,ttl_ms,expires_at\na,1,500.0,\nb,2,,4102444800000\n');
  expect(items.map((item) => item[2])).toEqual([{ ttlMs: 500 }, { expiresAt: 4102444800000 }]);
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
  ['a,"x,"y"', 'line 1: a quote is not closed properly'],
  ['\n{\n"a": 1,\n\n"b": 2,\n}', 'line 5 has a comma before a closing bracket'],
  ['["a",1]\n[\n"b"\n2]', 'in line 4'],
  ['[\n{"key":"a",\n"value":1,\n}]', 'line 2: invalid JSON: the item has a comma'],
  ['{\n"key": "YQ==",\n"mod_revision": 2,\n"value": "MQ=="\n}', 'etcdctl'],
  ['a=1 \\\n  2', 'line 1: a backslash at the end'],
  ['a=1\nb="2";', 'Remove the semicolon'],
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
  ['{\n  "header": {\n', 'etcdctl'],
  [Buffer.from(`${'00'.repeat(8)}0400000000000000edda0ced02000000`, 'hex'), 'etcd snapshot'],
  [Buffer.from('REDIS0011\xfa', 'latin1'), 'Redis RDB'],
  [Buffer.from('*2\r\n$6\r\n\xff', 'latin1'), 'Redis append-only file'],
  ['[{"key":"YQ==","value":"MQ==","mod_revision":2}]', 'etcdctl'],
  ['PK\x03\x04', 'spreadsheet'],
  ['{"nodes":["a"],"tape":1}', 'quorumlab recording check'],
  ['{:process 0, :type :invoke}', 'quorumlab check'],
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
  expect(await pairs(csv, { format: 'csv' })).toEqual(parse(csv));
});

test('enforces its limits', async () => {
  await expect(read(`a=${'['.repeat(5_000_000)}`, { parse: true })).rejects.toThrow('500000 JSON values');
  await expect(read(`["a",${'['.repeat(5_000_000)}`)).rejects.toThrow('limit of 500000 JSON values');
  await expect(read(`a=${'x'.repeat(2 ** 26)}`)).rejects.toThrow('limit of 67,108,864 characters');
});

test('reads a CSV key that starts like a JSON array if the format is given', async () => {
  expect(await pairs('[]a,1\n', { format: 'csv' })).toEqual([['[]a', '1']]);
});

test('an ignored column does not hide an unquoted delimiter', async () => {
  const notices = (await read('key,value,note\na,1,000\nb,Smith, John')).notices();
  expect(notices[1]).toContain('line 2 and 1 other line: the field after the value');
  await expect(pairs('key,value,note\na,1,000,')).rejects.toThrow('more fields than the header');
});
