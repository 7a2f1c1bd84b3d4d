// Runs the manual's Sentinel clients and its lock through `everyKillPoint`.
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { createSentinel } from 'redis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { everyKillPoint } from '../../../src/testing/testing.ts';
import { program } from '../cluster/harness.ts';
import { isInstalled } from './redis-server.ts';

const PYTHON = '/usr/bin/python3';
const GUIDE = readFileSync('docs/guides/testing.md', 'utf8');
const REFERENCE = readFileSync('docs/reference/redis.md', 'utf8');
const POINTS = ['before-replication', 'after-commit', 'lose-request', 'lose-reply'];

let outputDir: string;

beforeAll(async () => {
  await program('engine-node.js');
  outputDir = mkdtempSync(join(tmpdir(), 'quorumlab-guide-examples-'));
});
afterAll(() => rmSync(outputDir, { recursive: true }));

const sweep = (body) => everyKillPoint(body, { points: POINTS, outputDir, runTimeoutMs: 60_000 });

/** Returns the guide's example that the pattern captures, with the port of the cluster's Sentinel. */
function exampleOf(pattern: RegExp, { sentinel }): string {
  return pattern.exec(GUIDE)[1].replace('26379', sentinel.split(':')[1]);
}

test("the guide's ioredis client completes a write", async () => {
  const { passed } = await sweep(async (cluster) => {
    const redis = new Function('Redis', `return ${exampleOf(/^(new Redis\(.*\));/m, cluster)}`)(Redis);
    redis.on('error', () => {});
    try {
      await redis.set('color', 'blue');
      expect(await redis.get('color')).toBe('blue');
    } finally {
      redis.disconnect();
    }
  });
  expect(passed).toBe(POINTS.length);
});

test("the guide's node-redis client completes a write", async () => {
  const { passed } = await sweep(async (cluster) => {
    const example = exampleOf(/^(createSentinel\(.*\));/m, cluster);
    const client = new Function('createSentinel', `return ${example}`)(createSentinel);
    await client.on('error', () => {}).connect();
    try {
      await client.set('color', 'blue');
      expect(await client.get('color')).toBe('blue');
    } finally {
      await client.destroy();
    }
  });
  expect(passed).toBe(POINTS.length);
});

test.skipIf(!isInstalled(PYTHON, '-c', 'import redis'))(
  "the guide's redis-py client acquires and releases the documented lock",
  async () => {
    const lock = /```python\n([^`]*def acquire[^`]*)```/.exec(REFERENCE)[1];
    const { passed } = await sweep(async (cluster) => {
      const connect = exampleOf(/```python\n(retry = [^`]*)```/, cluster);
      const script = `${lock}
${connect.replace(/^redis\.Sentinel/m, 'client = $&')}
token = acquire(client, "lock", 600000)
assert token is not None and client.get("lock") == token, "the caller does not recognize its lock"
release(client, "lock", token)
assert client.get("lock") is None, "the lock was not released"`;
      await promisify(execFile)(PYTHON, ['-c', script], { timeout: 60_000 });
    });
    expect(passed).toBe(2 * POINTS.length);
  },
);
