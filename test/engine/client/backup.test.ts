// [K11] Backup and restore from end to end, without sockets: a state machine and its replies on one side, the client's
// encoding, the file and its reading on the other.
import { setImmediate } from 'node:timers/promises';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  checkBackup as checkLines,
  itemsOf,
  takeBackup,
  writeBackup,
} from '../../../engine/client/backup-file.ts';
import { type LoadProgress, loadItems } from '../../../engine/client/bulk-loader.ts';
import type { Client } from '../../../engine/client/client.ts';
import { refusedLocally } from '../../../engine/client/client-error.ts';
import { readItem } from '../../../engine/client/item-line.ts';
import { ReplyReader } from '../../../engine/client/reply-reader.ts';
import { Keyspace } from '../../../engine/kv/keyspace.ts';
import type { ScanItem } from '../../../engine/kv/records/key-record.ts';
import { JsonText } from '../../../engine/protocol/bytes/json-text.ts';
import { encodeRequest, type OkReply, type Reply } from '../../../engine/protocol/json-lines/client.ts';
import { valueFields } from '../../../engine/protocol/json-lines/client-value.ts';
import { DEFAULT_JSON_LIMITS } from '../../../engine/protocol/json-lines/line.ts';
import { writeReply } from '../../../engine/protocol/json-lines/reply.ts';
import { parseRequest } from '../../../engine/protocol/json-lines/request.ts';
import type { Expiry, Operation, StoredValue } from '../../../engine/protocol/operations/command.ts';
import { encodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import { Backups } from '../../../engine/server/json-lines/backups.ts';
import { PositionFile } from '../../../src/cli/keys/position-file.ts';
import { byteString } from '../protocol/operations/arbitraries.ts';
import { checkProperty } from '../storage/check-property.ts';

const checkBackup = (lines) => checkLines(lines, new PositionFile());
const status = async () => ({ status: { role: 'leader', limits: DEFAULT_JSON_LIMITS } });

const OPEN = { closed: false };
/** Pages are read ahead in a test that awaits them, and otherwise on request. */
function backupsOf(
  keyspace: Keyspace,
  random = 0,
  budget = { isTurnOver: false, spent: (_ms: number) => {} },
) {
  let now = 0;
  return new Backups(keyspace, { random: () => random, now: () => now++, nextTurn: queueMicrotask }, budget);
}
const LINES = { id: null, form: 'lines' } as const;

/** As much of a node, and of the client that talks to it, as a backup needs. */
class OneNode {
  readonly keyspace = new Keyspace();
  readonly #backups = backupsOf(this.keyspace);

  write(command: Operation, time = 0): void {
    const { data } = encodeProposal({ command, session: null, ...(time === 0 ? {} : { time }) });
    this.keyspace.apply(this.keyspace.lastApplied + 1, 1, data);
  }

  readonly client: Pick<Client, 'backupLines' | 'bulkLoad' | 'status'> = {
    status,
    backupLines: () => this.#backup(),
    bulkLoad: async (itemsJson, { baseRevision }) => {
      const request = encodeRequest({ command: 'bulk_load', itemsJson, base_revision: baseRevision });
      const parsed = parseRequest(request.trimEnd());
      if (parsed.type !== 'write') throw refusedLocally(parsed.code, parsed.reply);
      const { data } = encodeProposal(parsed.proposal);
      const { fields, revision } = okOf(
        writeReply(null, this.keyspace.apply(this.keyspace.lastApplied + 1, 1, data)),
      );
      return { ...fields, replacedAt: fields.replaced_at, revision };
    },
  };

  async *#backup() {
    let reply = okOf(this.#backups.begin(LINES, OPEN, 0));
    for (;;) {
      yield { ...reply, keys: reply.fields.lines };
      if (reply.cursor === null) return;
      reply = okOf(this.#backups.continue(null, OPEN, reply.cursor, 0));
    }
  }

  /** All that a client can see, but for revisions: they are the log's. */
  dump(): Omit<ScanItem, 'revision'>[] {
    const range = { prefix: '', start: '', end: null, after: null, limit: 1e9 };
    return this.keyspace.scan(range).items.map(({ revision: _, ...rest }) => rest);
  }
}

function replyOf(sent: string | Uint8Array): Reply {
  const replies: Reply[] = [];
  new ReplyReader((reply) => replies.push(reply) > 0).push(Buffer.from(sent));
  return replies[0];
}

function okOf(sent: string | Uint8Array): OkReply {
  const reply = replyOf(sent);
  if (reply.status !== 'ok') throw new Error(JSON.stringify(reply));
  return reply;
}

async function linesOf(node: OneNode, whenPaged: () => void = () => {}): Promise<string[]> {
  const pieces: Uint8Array[] = [];
  for await (const piece of takeBackup(node.client)) {
    pieces.push(piece);
    whenPaged();
  }
  return Buffer.concat(pieces).toString().trimEnd().split('\n');
}

async function* each(lines: readonly string[]): AsyncGenerator<string[]> {
  for (let at = 0; at < lines.length; at += 3) yield lines.slice(at, at + 3);
}

async function restore(client, lines: readonly string[], options = {}) {
  const checked = await checkBackup(each(lines));
  return loadItems({ status, ...client }, itemsOf(each(lines)), { ...checked, ...options });
}

function fileOf(items: readonly (object | string)[]): string[] {
  const lines = items.map((item) => (typeof item === 'string' ? item : JSON.stringify(item)));
  return ['{"format":"quorumlab-backup","version":1}', ...lines, `{"end":true,"keys":${items.length}}`];
}

const NOW = Date.UTC(2200, 0, 1);
const json = fc.oneof(
  fc
    .jsonValue({ maxDepth: 3 })
    .filter((value) => typeof value !== 'string')
    .map((value) => JSON.stringify(value)),
  fc.constantFrom(
    '9007199254740993',
    '-12345678901234567890',
    '1.0',
    '1e400',
    '-0',
    '{"b":1,"1":2}',
    '{"a":1,"a":[2,{"n":9007199254740993}]}',
    '["\\u0041","\\ud800","grün\u2028"]',
    `${'['.repeat(9000)}${']'.repeat(9000)}`,
  ),
);
const stored: fc.Arbitrary<StoredValue> = fc.oneof(
  byteString().map((value): StoredValue => ({ value, kind: 0 })),
  json.map((text): StoredValue => ({ value: Buffer.from(text).toString('latin1'), kind: 1 })),
);
const expiry = fc.oneof(
  fc.constant<Expiry>({ type: 'none' }),
  fc.integer({ min: NOW - 5, max: NOW + 5 }).map((ms): Expiry => ({ type: 'at', ms })),
);
const states = fc.array(fc.tuple(byteString(), stored, expiry), { maxLength: 12 });

test('any state comes back as it was: keys of any bytes, values of every kind, ends', async () => {
  await checkProperty(
    fc.asyncProperty(states, async (keys) => {
      const from = new OneNode();
      for (const [key, value, end] of keys) {
        from.write(
          { type: 'setWith', key, ...value, when: 'always', expiry: end, returnsPrevious: false },
          NOW,
        );
      }
      const lines = await linesOf(from);
      expect(await checkBackup(each(lines))).toMatchObject({ keys: from.dump().length });
      const to = new OneNode();
      const first = await restore(to.client, lines);
      expect(first).toMatchObject({ keys: from.dump().length, replaced: 0, replacedFirst: [] });
      expect(to.dump()).toEqual(from.dump());
      // Once more changes nothing, and says so.
      const { keys: count, replaced } = await restore(to.client, lines);
      expect(replaced).toBe(count);
      expect((await linesOf(to)).slice(1)).toEqual(lines.slice(1));
    }),
  );
});

test('a backup is of one revision, whatever is written between its pages', async () => {
  const node = new OneNode();
  const long = 'x'.repeat(100_000);
  for (let at = 0; at < 20; at++) node.write({ type: 'set', key: `k${at}`, value: long, kind: 0 });
  const before = node.dump();
  let pages = 0;
  const lines = await linesOf(node, () => {
    pages++;
    for (let at = 0; at < 20; at++) node.write({ type: 'set', key: `k${at}`, value: 'later', kind: 0 });
    node.write({ type: 'delete', key: 'k9' });
    node.write({ type: 'set', key: `new${pages}`, value: '', kind: 0 });
  });
  expect(pages).toBeGreaterThan(4);
  expect(JSON.parse(lines[0] ?? '')).toMatchObject({ revision: 20 });
  const to = new OneNode();
  await restore(to.client, lines);
  expect(to.dump()).toEqual(before);
});

test('a restore that ended early goes on, and does not take its own keys for older ones', async () => {
  const from = new OneNode();
  for (let at = 1000; at < 4500; at++) from.write({ type: 'set', key: `k${at}`, value: 'v', kind: 0 });
  const lines = await linesOf(from);
  const to = new OneNode();
  for (const key of ['k1000', 'k1001', 'k4000']) to.write({ type: 'set', key, value: 'old', kind: 0 });
  const stop = new AbortController();
  const first = await restore(to.client, lines, {
    signal: stop.signal,
    onProgress: () => stop.abort(),
  });
  expect(first).toMatchObject({ keys: 1000, replaced: 2, replacedFirst: ['k1000', 'k1001'] });
  expect(first.reached).toEqual({ done: 1000, began: 3 });
  // As if the last keys had been written, and the reply been lost.
  const before = { ...first.reached, done: 500 };
  const second = await restore(to.client, lines, { from: before });
  expect(second).toMatchObject({ keys: 3000, replaced: 1, replacedFirst: ['k4000'] });
  expect(second.reached).toEqual({ done: 3500, began: 3 });
  expect((await linesOf(to)).slice(1)).toEqual(lines.slice(1));
});

test('the last item for a key decides, whatever is delayed, fails or is resumed', async () => {
  const item = fc.record({ key: fc.nat(150).map(String), isExpired: fc.nat(5).map((n) => n === 0) });
  const delays = fc.array(fc.nat(6), { minLength: 20 });
  await checkProperty(
    fc.asyncProperty(fc.array(item, { size: 'large' }), delays, fc.nat(30), async (items, turns, failAt) => {
      const node = new OneNode();
      const expected = new Map(Array.from({ length: 100 }, (_, at) => [String(at), 'old']));
      for (const [key, value] of expected) node.write({ type: 'set', key, value, kind: 0 }, 1000);
      for (const { key } of items) {
        const last = items.findLastIndex((each) => each.key === key);
        if (!items[last].isExpired) expected.set(key, `v${last}`);
      }
      const lines = fileOf(
        items.map(({ key, isExpired }, at) => ({
          key,
          value: `v${at}`,
          expires_at: isExpired ? 5 : undefined,
        })),
      );
      let [calls, inFlight, from] = [0, 0, null];
      const bulkLoad = async (itemsJson, options) => {
        if (itemsJson.length > 3) throw refusedLocally('TOO_LARGE', 'setting bulkItemsMax');
        const call = calls++;
        inFlight++;
        for (let turn = 0; turn < turns[call % turns.length]; turn++) await setImmediate();
        inFlight--;
        if (call === failAt) throw refusedLocally('UNAVAILABLE', 'no leader');
        return node.client.bulkLoad(itemsJson, options);
      };
      const onProgress = ({ reached }) => (from = reached);
      await restore({ bulkLoad }, lines, { onProgress }).catch((error) => {
        expect([error.code, inFlight]).toEqual(['UNAVAILABLE', 0]);
        return restore({ bulkLoad }, lines, { from });
      });
      expect(new Map(node.dump().map(({ key, value }) => [key, value]))).toEqual(expected);
    }),
  );
});

test('batches are concurrent unless a key repeats, and a failed one stops the progress', async () => {
  const items = Array.from({ length: 9000 }, (_, at) => ({
    key: at === 5500 ? 'k4500' : `k${at}`,
    value: `${at}`,
  }));
  const node = new OneNode();
  let [calls, inFlight, inFlightMax, from] = [0, 0, 0, null];
  const bulkLoad = async (itemsJson, options) => {
    const call = calls++;
    inFlightMax = Math.max(inFlightMax, ++inFlight);
    // Later batches overtake earlier ones.
    for (let turn = call; turn < 20; turn++) await setImmediate();
    inFlight--;
    if (call === 6) throw refusedLocally('UNAVAILABLE', 'no leader');
    return node.client.bulkLoad(itemsJson, options);
  };
  const onProgress = ({ reached }) => (from = reached);
  await expect(restore({ bulkLoad }, fileOf(items), { onProgress })).rejects.toThrow('no leader');
  expect([inFlightMax, inFlight, from.done, node.dump().length]).toEqual([4, 0, 6000, 7999]);
  expect(await restore({ bulkLoad }, fileOf(items), { from })).toMatchObject({ keys: 3000, replaced: 0 });
  expect(node.dump()).toHaveLength(8999);
  expect(node.keyspace.get('k4500').value).toBe('5500');
});

test('a key that another client writes during a restore counts as replaced, and a repeated key does not', async () => {
  const node = new OneNode();
  const items = Array.from({ length: 3000 }, (_, at) => ({ key: `k${at % 2999}`, value: 'v' }));
  const onProgress = ({ reached }) => {
    if (reached.done === 1000) node.write({ type: 'set', key: 'k1500', value: 'live', kind: 0 });
  };
  const restored = await restore(node.client, fileOf(items), { onProgress });
  expect(restored).toMatchObject({ replaced: 1, replacedFirst: ['k1500'] });
});

test('the keys that batches after a failed one have replaced are reported once', async () => {
  const node = new OneNode();
  node.write({ type: 'set', key: 'k2500', value: 'old', kind: 0 });
  const lines = fileOf(Array.from({ length: 3000 }, (_, at) => ({ key: `k${at}`, value: 'v' })));
  let calls = 0;
  let last: LoadProgress | undefined;
  const bulkLoad = async (itemsJson, options) => {
    if (++calls === 2) throw refusedLocally('UNAVAILABLE', 'no leader');
    return node.client.bulkLoad(itemsJson, options);
  };
  await expect(restore({ bulkLoad }, lines, { onProgress: (now) => (last = now) })).rejects.toThrow('leader');
  expect(last).toMatchObject({ keys: 1000, replaced: 1, replacedFirst: ['k2500'], reached: { done: 1000 } });
  expect(await restore({ bulkLoad }, lines, { from: last?.reached })).toMatchObject({ replaced: 0 });
});

test.each([4096, 200_000, 600_000])('at most 1 MiB of values of %i bytes is in flight', async (length) => {
  const items = Array.from({ length: 5e6 / length }, (_, at) => ({
    key: `k${at}`,
    value: 'v'.repeat(length),
  }));
  let [inFlight, inFlightMax] = [0, 0];
  const bulkLoad = async (itemsJson) => {
    inFlight += itemsJson.length * length;
    inFlightMax = Math.max(inFlightMax, inFlight);
    await setImmediate();
    inFlight -= itemsJson.length * length;
    return { count: itemsJson.length, replaced: 0, replacedAt: [], revision: 1 };
  };
  expect(await restore({ bulkLoad }, fileOf(items))).toMatchObject({ keys: items.length });
  expect(inFlightMax).toBeLessThanOrEqual(2 ** 20);
});

test('an item over a limit is reported before the first write, and only then', async () => {
  const text = fc.array(fc.constantFrom('a', 'é', '€', '😀', '"', '\u0001'), { maxLength: 300, size: 'max' });
  const string = text.map((parts) => parts.join(''));
  const value = fc.oneof(
    string,
    string.map((each) => [each, 1]),
  );
  const items = fc.array(fc.record({ key: string, value }), { minLength: 1, maxLength: 5 });
  const limit = fc.integer({ min: 300, max: 900 });
  await checkProperty(
    fc.asyncProperty(items, limit, limit, async (given, keyBytesMax, valueBytesMax) => {
      const limits = { ...DEFAULT_JSON_LIMITS, keyBytesMax, valueBytesMax };
      const isRejected = (item) =>
        parseRequest(JSON.stringify({ command: 'bulk_load', items: [item] }), limits).type === 'refused';
      const node = new OneNode();
      const client = { ...node.client, status: async () => ({ status: { role: 'leader', limits } }) };
      const error = await restore(client, fileOf(given)).then(
        () => null,
        (thrown) => thrown,
      );
      expect(error !== null).toBe(given.some(isRejected));
      if (error === null) return;
      expect(isRejected(given[Number(/^line (\d+): /.exec(error.message)[1]) - 2])).toBe(true);
      expect(node.dump()).toEqual([]);
    }),
  );
});

test("the leader's limit on a request is checked before the first write", async () => {
  const limits = { ...DEFAULT_JSON_LIMITS, lineBytesMax: 2000 };
  const ask = async ({ address } = {}) => ({
    status: address === 'n2' ? { limits } : { role: 'follower', leader: 'n2', limits: DEFAULT_JSON_LIMITS },
  });
  const lines = fileOf([
    { key: 'a', value: 'x'.repeat(1500) },
    { key: 'b', value: '"'.repeat(1000) },
  ]);
  await expect(restore({ status: ask }, lines)).rejects.toThrow(/^line 3: .* key "b" .*lineBytesMax/);
});

test.each([600_000, 3_000_000])(
  'a value of %i JSON values is rejected with its line and key',
  async (count) => {
    const lines = fileOf([{ key: 'samples', value: Array(count).fill(1) }]);
    await expect(checkBackup(each(lines))).rejects.toThrow(
      'line 2: the value of the key "samples" is over the limit of 500000 JSON values',
    );
  },
);

test('an item that the node rejects although its limits allowed it is named, and the progress ends before it', async () => {
  const lines = fileOf(['a', 'k'.repeat(70_000), 'b'].map((key) => ({ key, value: 1 })));
  let done = 0;
  const client = { ...new OneNode().client, status: async () => ({ status: {} }) };
  const restored = restore(client, lines, {
    onProgress: ({ reached }) => (done = reached.done),
  });
  await expect(restored).rejects.toThrow(/^cannot write the key "k{80}…": .*keyBytesMax/);
  expect(done).toBe(1);
});

test.each([
  ['fewer items', (lines) => each(lines.slice(0, 1500))],
  ['more items', (lines) => each([...lines, ...lines.slice(1)])],
  [
    'cannot read the file again: invalid item',
    async function* (lines) {
      yield lines.slice(0, 1500);
      throw new Error('invalid item');
    },
  ],
])('a file that changes after its validation fails like a request: %s', async (reason, change) => {
  const lines = fileOf(Array.from({ length: 1800 }, (_, at) => ({ key: `k${at}`, value: 'v' })));
  const checked = await checkBackup(each(lines));
  const node = new OneNode();
  const failure = { name: 'ClientError', code: 'INVALID_ARGUMENT', message: expect.stringContaining(reason) };
  await expect(loadItems(node.client, itemsOf(change(lines)), checked)).rejects.toMatchObject(failure);
  expect(node.dump()).toHaveLength(1000);
});

test('a restore leaves out the keys that etcd does not take, and ends when it takes none', async () => {
  const from = new OneNode();
  for (const at of ['', ...Array(200).keys()]) {
    from.write({ type: 'set', key: `${at}`, value: 'v', kind: 0 });
  }
  const lines = await linesOf(from);
  const to = new OneNode();
  let isFull = true;
  const client = {
    status: async () => ({ status: { engine: 'etcd' } }),
    bulkLoad: async (itemsJson, options) => {
      if (to.dump().length > 100 && isFull)
        throw refusedLocally('NO_SPACE', 'etcdserver: mvcc: database space exceeded');
      if (itemsJson.length > 64)
        throw refusedLocally('TOO_LARGE', 'etcdserver: too many operations in txn request');
      if (itemsJson.some((json) => JSON.parse(json).key === ''))
        throw refusedLocally('INVALID_ARGUMENT', 'etcdserver: key is not provided');
      return to.client.bulkLoad(itemsJson, options);
    },
  };
  const told: LoadProgress[] = [];
  const onProgress = (now: LoadProgress) => told.push(now);
  const restored = restore(client, lines, { onProgress });
  await expect(restored).rejects.toMatchObject({ code: 'NO_SPACE' });
  const last = told.at(-1);
  expect(last?.leftOut).toEqual({ keys: 1, first: '', why: 'etcdserver: key is not provided' });
  expect(last?.reached.done).toBe(to.dump().length + 1);
  isFull = false;
  const rest = await restore(client, lines, { from: last?.reached });
  expect(rest).toMatchObject({ replaced: 0, reached: { done: 201 } });
  expect(to.dump()).toHaveLength(200);
});

test('a node that is lost in the middle: a file is begun anew, and no other error is tried again', async () => {
  const node = new OneNode();
  for (let at = 0; at < 8; at++)
    node.write({ type: 'set', key: `k${at}`, value: 'x'.repeat(100_000), kind: 0 });
  const lost = refusedLocally('UNAVAILABLE', 'connection reset');
  let losses = 2;
  const client: Pick<Client, 'backupLines'> = {
    async *backupLines() {
      for await (const page of node.client.backupLines()) {
        yield page;
        if (losses-- > 0) throw lost;
      }
    },
  };
  let text = '';
  const write = async (pieces: AsyncIterable<Uint8Array>) => {
    text = '';
    for await (const piece of pieces) text += Buffer.from(piece);
  };
  expect(await writeBackup(client, write)).toEqual({ keys: 8, revision: 8 });
  expect(await checkBackup(each(text.trimEnd().split('\n')))).toMatchObject({ keys: 8 });
  losses = 1;
  await expect(writeBackup(client, write, { beginningsMax: 1 })).rejects.toBe(lost);
  const full = () => Promise.reject(new Error('ENOSPC'));
  await expect(writeBackup(client, full)).rejects.toThrow('ENOSPC');
});

test('a page that got lost ends the backup, and so does a long silence; the view is given back', () => {
  const node = new OneNode();
  for (let at = 0; at < 8; at++)
    node.write({ type: 'set', key: `k${at}`, value: 'x'.repeat(100_000), kind: 0 });
  const backups = backupsOf(node.keyspace);
  const { cursor } = okOf(backups.begin(LINES, OPEN, 0));
  backups.continue(null, OPEN, String(cursor), 0);
  expect(replyOf(backups.continue(null, OPEN, String(cursor), 0))).toMatchObject({ code: 'REFUSED' });
  const slow = okOf(backups.begin(LINES, { closed: true }, 20_000)).cursor;
  backups.expire(45_000);
  const next = okOf(backups.continue(null, { closed: true }, String(slow), 45_000)).cursor;
  backups.expire(80_000);
  expect(replyOf(backups.continue(null, OPEN, String(next), 80_000))).toMatchObject({ code: 'REFUSED' });
  backups.expire(Infinity);
  // There is room for four. Who has asked for no page in a while makes way, first of all who is gone.
  const gone = { closed: true };
  const begun = [OPEN, gone, OPEN, OPEN].map((client) => okOf(backups.begin(LINES, client, 80_000)).cursor);
  expect(replyOf(backups.begin(LINES, OPEN, 82_000))).toMatchObject({ code: 'UNAVAILABLE' });
  expect(replyOf(backups.begin(LINES, OPEN, 84_000))).toMatchObject({ status: 'ok' });
  const goesOn = (at: number) => replyOf(backups.continue(null, OPEN, String(begun[at]), 84_000));
  expect([goesOn(0), goesOn(1)]).toMatchObject([{ status: 'ok' }, { code: 'REFUSED' }]);
  // After a restart of its node, say, a cursor names nobody else's backup.
  const [before, after] = [0.1, 0.2].map((random) => backupsOf(node.keyspace, random)) as [Backups, Backups];
  after.begin(LINES, OPEN, 0);
  const old = okOf(before.begin(LINES, OPEN, 0)).cursor;
  expect(replyOf(after.continue(null, OPEN, String(old), 0))).toMatchObject({ code: 'REFUSED' });
});

test.each([
  { minutes: 10, rewrites: 0, status: 'ok' },
  { minutes: 31, rewrites: 0, status: 'error' },
  { minutes: 1, rewrites: 70, status: 'error' },
])(
  'a backup that pauses for $minutes min while $rewrites MiB change: $status',
  ({ minutes, rewrites, status }) => {
    const node = new OneNode();
    const write = (at: number) =>
      node.write({ type: 'set', key: `k${at}`, value: 'x'.repeat(2 ** 20), kind: 0 });
    for (let at = 0; at < Math.max(2, rewrites); at++) write(at);
    const backups = backupsOf(node.keyspace);
    const { cursor } = okOf(backups.begin(LINES, OPEN, 0));
    for (let at = 0; at < rewrites; at++) write(at);
    backups.expire(minutes * 60_000);
    expect(replyOf(backups.continue(null, OPEN, String(cursor), minutes * 60_000)).status).toBe(status);
  },
);

describe('a file that is not whole is refused by its line, before anything is written', () => {
  const head = '{"format":"quorumlab-backup","version":1,"revision":1,"taken_at":"now"}';
  test.each([
    [[], 'line 1: the file is empty'],
    [['{"key":"a","value":1}'], 'line 1: the file was not created by `quorumlab backup`'],
    [[head.replace('"version":1', '"version":2')], 'line 1: unsupported backup version 2'],
    [[head, '{"key":"a","value":1}'], 'line 2: the backup is truncated'],
    [
      [head, '{"key":"a","value":1}', '{"end":true,"keys":2}'],
      'line 3: the backup declares 2 keys but contains 1',
    ],
    [[head, '{"key":"a","value":', '{"end":true,"keys":1}'], 'line 2: invalid JSON'],
    [[head, '', '{"key":"a","value":"AB==","encoding":"base64"}'], 'line 3: "value" is not valid base64'],
    [[head, '{"key":"?","key_encoding":"base64","value":1}'], 'line 2: "key" is not valid base64'],
    [[head, '{"key":"a","value":"x","encoding":"hex"}'], 'line 2: the encoding must be "base64"'],
    [[head, '{"key":"a","value":1,"expires_at":"soon"}'], 'line 2: "expires_at" must be an integer'],
    [[head, '["a",1]', ''], 'line 2: the backup is truncated'],
    [[head.replace('"version":1', '"version":"1"')], '"version" must be a number, but is the string "1"'],
    [[head.replace('"revision":1', '"revision":{}')], '"revision" must be a number, but is an object'],
    [[head, '{"end":true,"keys":"0"}'], 'line 2: "keys" must be a number, but is the string "0"'],
    [[head, '{"end":true}'], 'line 2: "keys" is missing'],
    [[head, '\x1b[31m'], '"\\u001b[31m"'],
    [[head, '{"end":true,"keys":0}', head], 'line 3: unexpected data after the end'],
  ])('%j', async (lines, message) => {
    await expect(checkBackup(each(lines))).rejects.toThrow(message);
  });
});

test('a reformatted backup is restored, and an expired entry is counted and leaves the live key', async () => {
  const lines = [
    ' ',
    '{"version":1,"format":"quorumlab-backup","revision":1,"taken_at":"now"}',
    '{"key":"end","value":{"end":true},"expires_at":5}',
    `{"key":"b","value":1,"expires_at":${2 ** 47}}`,
    '{ "keys": 2, "end": true }',
    '  ',
  ];
  expect(await checkBackup(each(lines))).toMatchObject({ keys: 2, revision: 1, takenAt: 'now' });
  const node = new OneNode();
  node.write({ type: 'set', key: 'end', value: 'live', kind: 0 }, 1000);
  const restored = await restore(node.client, lines);
  expect(restored).toMatchObject({ keys: 1, replaced: 0, expired: 1, reached: { done: 2 } });
  expect(node.dump()).toMatchObject([{ key: 'b' }, { key: 'end', value: 'live' }]);
});

test('a value with as many JSON values as a node accepts is restored', async () => {
  const value = new JsonText(`[${Array(500_000).fill(1_700_000_000)}]`);
  const line = `{"key":"/w==","key_encoding":"base64","value":${value},"expires_at":${NOW}}`;
  const node = new OneNode();
  await restore(node.client, fileOf([line]));
  expect(node.dump()[0]?.value === value.text).toBe(true);
});

test.each(['1.0', '0.0000001', '-0', '{"price":19.90,"10":"x","2":"y"}', '{"a":1,"a":2}', '["\\u0041\\/"]'])(
  'JSON is read from the file as it is written there: %s',
  (text) => {
    const line = `{"key":"k","value":${text}}`;
    expect(readItem(line)).toEqual(['k', new JsonText(text), {}]);
    expect(String(readItem(line)[1])).toBe(text);
  },
);

test('text that JSON makes six times as long goes as base64', async () => {
  const [from, to] = [new OneNode(), new OneNode()];
  from.write({ type: 'set', key: 'k', value: '\u0001'.repeat(2 * 1024 * 1024), kind: 0 });
  const lines = await linesOf(from);
  expect(lines[1].length).toBeLessThan(3 * 1024 * 1024);
  await restore(to.client, lines);
  expect(to.dump()[0].value === from.dump()[0].value).toBe(true);
});

test('a line in the layout of a node is read like the same line with a space', async () => {
  const part = fc.constantFrom(
    ...'"\\{}[],: 1a\n\té\ud800',
    '\\ud800',
    '\\n',
    '\\"',
    'true',
    '1e5',
    '"x"',
    ',"key":',
    ',"ttl_ms":',
  );
  const text = fc.array(part, { maxLength: 5 }).map((parts) => parts.join(''));
  const value = fc.oneof(
    json,
    text,
    text.map((each) => `"${each}"`),
    text.map((each) => `[${each}]`),
  );
  const end = fc.constantFrom('', ...[0, 5, '05', 2 ** 48].map((ms) => `,"expires_at":${ms}`));
  const outcomeOf = (item) => (typeof item === 'string' ? 'rejected' : item);
  await checkProperty(
    fc.asyncProperty(fc.oneof(fc.constant('k'), text), value, end, async (key, source, expiry) => {
      const line = `{"key":"${key}","value":${source}${expiry}}`;
      expect(outcomeOf(readItem(line))).toEqual(outcomeOf(readItem(` ${line}`)));
    }),
  );
});

test.each([
  [false, [1]],
  [true, []],
])('reading ahead counts against the read budget (used up: %s)', async (isTurnOver, expected) => {
  const node = new OneNode();
  for (const key of 'abc') node.write({ type: 'set', key, value: 'x'.repeat(300_000), kind: 0 });
  const spent: number[] = [];
  const backups = backupsOf(node.keyspace, 0, { isTurnOver, spent: (ms) => spent.push(ms) });
  const { cursor } = okOf(backups.begin(LINES, OPEN, 0));
  await setImmediate();
  expect(spent).toEqual(expected);
  expect(JSON.parse(Buffer.from(okOf(backups.continue(null, OPEN, cursor, 0)).lines)).key).toBe('b');
});

test('[K11] the longest key with the longest JSON fits into a line, though every byte is escaped', () => {
  const { keyBytesMax, valueBytesMax, lineBytesMax } = DEFAULT_JSON_LIMITS;
  const value = new JsonText(JSON.stringify(['"'.repeat(valueBytesMax / 2 - 2)]));
  const item = { key: '\u0001'.repeat(keyBytesMax), ...valueFields(value) };
  expect(JSON.stringify({ command: 'bulk_set', items: [item] }).length).toBeLessThan(lineBytesMax);
});
