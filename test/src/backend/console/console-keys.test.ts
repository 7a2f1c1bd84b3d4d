// What the console makes of the answers to its key commands.
import { expect, test } from 'vitest';
import type { Client } from '../../../../engine/client/client.ts';
import { answerKeyCommand } from '../../../../src/backend/console/console-keys.ts';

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
  const { lines } = await answerKeyCommand({ run } as unknown as Client, { type: 'operations', operations });
  expect(reads).toBe(4);
  expect(lines[0]?.text.slice(0, 16)).toBe('get k: "\\xab\\xab');
  expect(lines.at(-1)?.text).toBe('4 of 200 keys: the console cannot show more');
});
