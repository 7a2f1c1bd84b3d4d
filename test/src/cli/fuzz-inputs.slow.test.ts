// Damages valid input files at random. A reader may accept or reject the result, but it must not crash or print
// control characters. `npm run explore -- fuzz` runs this at full volume.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { checkBackup } from '../../../engine/client/backup-file.ts';
import { readLineBatches, readText } from '../../../src/backend/read-lines.ts';
import { readConfigFile } from '../../../src/cli/cluster/config-file.ts';
import { collectItems } from '../../../src/cli/keys/bulk-input/collect-items.ts';
import { ItemList } from '../../../src/cli/keys/bulk-input/item-list.ts';
import { readItems } from '../../../src/cli/keys/bulk-input/read-items.ts';
import { PositionFile } from '../../../src/cli/keys/position-file.ts';
import { parseConsoleLine } from '../../../src/shared/console/grammar.ts';
import { parseLesson } from '../../../src/shared/lessons/parse-lesson.ts';
import { runHere } from '../../integration/cluster/run-here.ts';
import { asyncProperty } from '../../support/property.ts';

type Bytes = string | Buffer;

const directory = mkdtempSync(join(tmpdir(), 'quorumlab-fuzz-'));
afterAll(() => rmSync(directory, { recursive: true }));
const file = join(directory, 'input');

const RECORDING = `{"tape":1,"nodes":["1","2","3"],"startedAt":1769860800000,"title":"fuzz"}
{"t":1,"n":"1","role":"candidate","term":1,"votedFor":"1"}
{"t":2,"src":"1","dest":"2","body":{"type":"request_vote","term":1}}
{"t":3,"src":"2","dest":"1","body":{"type":"request_vote_res","term":1,"vote_granted":true}}
{"t":4,"n":"1","role":"leader","term":1,"commit":1,"log":[[1,1],[2,1]]}
{"t":5,"process":0,"type":"invoke","f":"write","key":"x","value":1}
{"t":6,"process":0,"type":"ok"}
{"t":7,"n":"2","role":"follower","term":1,"leader":"1"}
`;
const JSON_HISTORY = `{"process":0,"type":"invoke","f":"cas","key":"x","value":[null,1],"time":1}
{"type":"fault","name":"kill","target":"n1","time":2}
{"process":0,"type":"ok","time":3}
{"process":1,"type":"invoke","f":"append","key":"y","value":"a","time":4}
{"process":1,"type":"info","time":5}
`;
const EDN_HISTORY = `{:process 0, :type :invoke, :f :write, :value [1 3], :time 10}
{:process :nemesis, :type :info, :f :start, :value nil, :time 11}
{:process 0, :type :ok, :f :write, :value [1 3], :time 12}
{:process 1, :type :invoke, :f :read, :value [1 nil], :time 13}
{:process 1, :type :ok, :f :read, :value [1 3], :time 14}
`;
const LOG_HISTORY = `INFO  jepsen.util - 0\t:invoke\t:cas\t[nil 1]
INFO  jepsen.util - 0\t:ok\t:cas\t[nil 1]
INFO  jepsen.util - 1\t:invoke\t:read\tnil
INFO  jepsen.util - 1\t:ok\t:read\t1
`;
const ITEMS =
  '{"key":"a","value":{"n":1}}\n{"key":"/w==","key_encoding":"base64","value":"b","expires_at":4102444800000}\n';
const BACKUP = `{"format":"quorumlab-backup","version":1,"revision":4,"taken_at":"2026-01-31"}\n${ITEMS}{"end":true,"keys":2}\n`;
const CONFIG =
  '{"nodeId":1,"client":{"port":7001},"peers":[{"id":1,"peer":"a:1","client":"a:2"}],"limits":{"keyBytesMax":9}}';
const TRANSACTION = 'txn if a = 1 and b missing then set b "x y" --ttl 30s; incr n 2 else get a';
const LESSON = readFileSync(new URL('../../../lessons/leader-dies.lesson.yaml', import.meta.url), 'utf8');

const TOKENS = [
  ...['null', 'nil', 'true', '-1', '0.5', '1e999', '9007199254740993', '""', '[]', '{}', '[null]', '[[],{}]'],
  ...['"__proto__"', '"constructor"', '{"toString":0}', '"\\ud800"', '"\\u001b[2J"', '\u001b[2J', '\0', '“'],
  ...['{', '}', '[', ']', '"', ',', ':', '\\', '\n', '\r', '\t', '#', '#{1}', '#inst', '*a', '&a', '\ufeff'],
];
const edits = fc.array(fc.record({ at: fc.nat(), with: fc.constantFrom('', ...TOKENS) }), {
  minLength: 1,
  maxLength: 3,
});
const encodings = fc.constantFrom('utf8', 'utf8', 'utf8', 'utf8', 'utf16le', 'latin1', 'gzip');

/** Replaces a few tokens, encodes the text, and sometimes truncates it. */
function damaged(text: string) {
  const tokens = text.match(/"[^"\n]*"|[\w.-]+|./gs) ?? [];
  const end = fc.nat(5 * text.length).map((cut) => (cut < text.length ? cut : undefined));
  return fc.tuple(edits, encodings, end).map(([changes, encoding, length]) => {
    const changed = [...tokens];
    for (const change of changes) changed[change.at % changed.length] = change.with;
    const joined = changed.join('');
    return (encoding === 'gzip' ? gzipSync(joined) : Buffer.from(joined, encoding)).subarray(0, length);
  });
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: the test looks for them.
const CONTROLS = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/;

test.each([
  ['recording check', 'a recording', RECORDING],
  ['check', 'a recording', RECORDING],
  ['check', 'a JSON history', JSON_HISTORY],
  ['check', 'an EDN history', EDN_HISTORY],
  ['check', 'a Jepsen log', LOG_HISTORY],
])('%s survives damage to %s', async (command, _kind, text) => {
  const run = (bytes: Bytes) => {
    writeFileSync(file, bytes);
    return runHere([...command.split(' '), file]);
  };
  expect(await run(text)).toMatchObject({ code: 0 });
  await asyncProperty(
    damaged(text),
    async (bytes) => {
      const { code, stdout, stderr } = await run(bytes);
      expect(stderr).not.toMatch(/\n\s+at /);
      expect([0, 1, 2]).toContain(code);
      expect(stdout + stderr).not.toMatch(CONTROLS);
    },
    { runs: 40 },
  );
});

const source = (bytes: Bytes) => Readable.from([Buffer.from(bytes)]);
const items = (bytes: Bytes) => collectItems(readItems(source(bytes), '-', {}, new ItemList({})));

test.each([
  [
    'a backup',
    BACKUP,
    (bytes: Bytes) => checkBackup(readLineBatches(source(bytes), 'backup'), new PositionFile()),
  ],
  ['JSON items', ITEMS, items],
  ['CSV items', 'key,value\na,1\n"b,c","x ""y"""\n', items],
  ['.env items', '# comment\nA=1\nexport B="x\\ny"\nC=\'z\'\n', items],
  ['a lesson', LESSON, async (bytes: Bytes) => parseLesson(await readText(source(bytes), 'document'))],
  [
    'a transaction',
    TRANSACTION,
    async (bytes: Bytes) => parseConsoleLine(await readText(source(bytes), 'transaction')),
  ],
  [
    'a configuration file',
    CONFIG,
    (bytes: Bytes) => {
      writeFileSync(file, bytes);
      return readConfigFile(file, {});
    },
  ],
])('the reader survives damage to %s', async (_kind, text, read) => {
  await read(text);
  await asyncProperty(damaged(text), async (bytes) => {
    await read(bytes).catch((error) => {
      expect(error.name, error.stack).toMatch(/^(Usage|BackupFile|Lesson)Error$/);
      expect(error.message).not.toMatch(CONTROLS);
    });
  });
});
