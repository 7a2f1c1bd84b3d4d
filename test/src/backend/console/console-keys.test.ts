// What the console makes of the answers to its key commands.
import { expect, onTestFinished, test } from 'vitest';
import { type Client, createClient } from '../../../../engine/client/client.ts';
import { ClientError } from '../../../../engine/client/client-error.ts';
import { keyReply } from '../../../../src/backend/console/console.ts';
import { answerKeyCommand } from '../../../../src/backend/console/console-keys.ts';
import { leads, ScriptedNode } from '../../../engine/client/scripted-node.ts';
import { openMemoryBackend } from '../memory-launches.ts';
import { openSandbox } from '../steps/sandbox.ts';

test('keys that come in several pages are listed up to the limit', async () => {
  const asked: unknown[] = [];
  const scanPage: Client['scanPage'] = async ({ cursor = '0', limit } = {}) => {
    asked.push([cursor, limit]);
    const items = [{ key: `k${cursor}`, value: 'v', revision: 1, expiresAt: null }];
    const receipt = { node: '', nodeId: 1, index: 1, term: 1, attempts: 1, elapsedMs: 1 };
    return { items, cursor: String(Number(cursor) + 1), receipt };
  };
  const client = { scanPage } as unknown as Client;
  const { lines } = await answerKeyCommand(client, { type: 'scan', prefix: 'k', limit: 2 });
  expect(asked).toEqual([
    ['0', 2],
    ['1', 1],
  ]);
  expect(lines.map(({ text }) => text)).toEqual([
    'k0  "v"',
    'k1  "v"',
    '2 keys; more keys exist: use --limit 20',
  ]);
});

test('of many long values only so many are read as fit an answer', async () => {
  let reads = 0;
  const value = new Uint8Array(1024 * 1024).fill(0xab);
  const run = async () => {
    reads++;
    return { error: null, success: null, length: null, revision: 1, value, receipt: null };
  };
  const operations = Array.from({ length: 200 }, () => ({ command: 'get', key: 'k' }) as const);
  const { lines } = await answerKeyCommand({ run } as unknown as Client, {
    type: 'operations',
    isSeparate: true,
    operations,
  });
  expect(reads).toBe(4);
  expect(lines[0]?.text.slice(0, 16)).toBe('get k: "\\xab\\xab');
  expect(lines.at(-1)?.text).toBe('2 of 200 keys: the console cannot show more');
});

test('a partial failure of separate requests lists the result of each key', async () => {
  const run = async ({ key }) => {
    if (key === 'b') throw new ClientError('no reply', { code: 'TIMEOUT', outcome: 'unknown' });
    return { error: null, success: true, count: null, value: null, receipt: null };
  };
  const operations = ['a', 'b', 'c'].map((key) => ({ command: 'delete', key }));
  const { ok, code, lines } = await answerKeyCommand(
    { run },
    { type: 'operations', isSeparate: true, operations },
  );
  expect([ok, code]).toEqual([false, 'TIMEOUT']);
  expect(lines.map(({ text }) => text)).toEqual([
    'delete a: OK',
    expect.stringMatching(/^delete b: TIMEOUT: .* \(outcome unknown\)$/),
    'delete c: OK',
  ]);
});

test('a typed command with several keys is one log entry, and replays through undo and a link', async () => {
  const { host, run, state, view } = await openSandbox();
  const lastIndex = async () => (await view()).nodes[0].status.raft.lastIndex;
  await run(String.raw`timeout n1, settle, mset a 1 "\xff" "\x00\xfe", settle`);
  const before = await lastIndex();
  await run('del a b, settle');
  expect(await lastIndex()).toBe(before + 1);
  await run(String.raw`mget a "\xff", settle, exists a "\xff", settle`);
  expect((await view()).step.finished.slice(-2).map(({ text }) => text)).toEqual([
    String.raw`get a: (nil) get "\xff": "\x00\xfe"`,
    '1',
  ]);
  const made = await state();
  await run('undo 8, redo 8');
  expect(await state()).toEqual(made);
  const other = await openSandbox();
  await other.host.call('sandbox:load', { link: (await host.call('link:create')).split('sandbox=')[1] });
  expect((await other.state()).logs).toEqual(made.logs);
});

test('an atomic read falls back to separate reads on a full disk, and never has an unknown outcome', async () => {
  const run = async () => ({
    error: null,
    success: null,
    length: null,
    revision: 1,
    value: 'v',
    receipt: null,
  });
  const failing = (code, outcome) => ({
    run,
    txn: () => Promise.reject(new ClientError('the write failed', { code, outcome })),
  });
  const command = {
    type: 'operations',
    operations: ['a', 'b'].map((key) => ({ command: 'get', key })),
  };
  const { lines } = await answerKeyCommand(failing('NO_SPACE', 'definite'), command);
  expect(lines.map(({ text }) => text)).toEqual([
    'get a: "v"',
    'get b: "v"',
    expect.stringContaining('read separately'),
  ]);
  await expect(answerKeyCommand(failing('TIMEOUT', 'unknown'), command)).rejects.toMatchObject({
    code: 'TIMEOUT',
    outcome: 'definite',
  });
});

test('a write without a reply advises a read, and no retry in a session', async () => {
  const node = new ScriptedNode(leads(1, () => undefined));
  await node.start();
  let deadlineMs = 30_000;
  const client = createClient({ addresses: [node.address], deadlineMs: () => deadlineMs });
  onTestFinished(async () => {
    client.close();
    await node.kill();
  });
  await client.openSession();
  deadlineMs = 300;
  const command = { type: 'operations', operations: [{ command: 'delete', key: 'a' }] } as const;
  const { lines } = await keyReply(client, command, { view: () => ({ nodes: [] }), writes: undefined });
  expect(lines).toEqual([
    {
      tone: 'error',
      text: expect.stringMatching(/^TIMEOUT: .* not that it failed, because it may be applied later$/),
    },
  ]);
});

test('the first line of a reply tells what was not applied, and why', async () => {
  const host = await openMemoryBackend();
  onTestFinished(() => host.close());
  await host.started;
  const headline = async (line: string) => {
    const [{ tone, text, suffix = '' }] = (await host.call('console:execute', { line })).lines;
    return `${tone}: ${text}${suffix}`;
  };
  expect(await headline('txn set stock 3; get none')).toBe('ok: Committed as one log entry');
  expect(await headline('txn cas stock 5 4; set order paid')).toBe(
    'note: Committed as one log entry, but cas stock was not applied. Use "txn if" to make the other writes conditional',
  );
  expect(await headline('txn if order exists then set stock 1 --only-if absent; del none; get order')).toBe(
    'note: then: the conditions hold, but 2 operations were not applied',
  );
  expect(await headline('cas stock 3.0 2')).toBe(
    'note: Not applied: the current value is "3". The key holds text, which must match exactly',
  );
  expect(await headline('cas order new paid')).toBe('note: Not applied: the current value is "paid"');
  expect(await headline('cas stock 6 7')).toBe('note: Not applied: the current value is "3"');
  expect(await headline('txn if order exists then cas stock 5 4; set order paid')).toBe(
    'note: then: the conditions hold, but cas stock was not applied. The other writes were applied',
  );
  expect(await headline('txn set a 1; incr order')).toContain('operation 2 (incr order): the value is not');
  expect(await headline('txn if a exists then incr a else incr order')).toContain('1 (incr a or incr order)');
  expect(await headline('bulk-set b=1 b=2')).toBe('ok: OK, 1 key: b');
  expect(await headline('del st*')).toContain('A * in a key is literal');
});
