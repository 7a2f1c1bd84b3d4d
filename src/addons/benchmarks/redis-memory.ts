// Measures how much memory Redis needs for a key, for comparison. It gets the same keys and values, and writes nothing to disk.

import { spawn } from 'node:child_process';
import getPort from 'get-port';
import { sleep } from '../../../engine/client/timer.ts';
import { endWithThisProcess } from '../../cluster/local/process-guard.ts';
import { askRedis } from './ask-redis.ts';

const HOST = '127.0.0.1';
const BATCH = 10_000;
const READY_MS = 10_000;

/** By how many bytes the resident memory grows for each key. Null when Redis is not installed. */
export async function redisBytesPerKey(
  keys: number,
  item: (position: number) => readonly [key: string, value: string],
): Promise<number | null> {
  const port = await getPort({ host: HOST });
  const flags = ['--port', String(port), '--bind', HOST, '--save', '', '--appendonly', 'no'];
  const server = endWithThisProcess(spawn('redis-server', flags, { stdio: 'ignore' }));
  const missing = new Promise<null>((resolve) => server.once('error', () => resolve(null)));
  const measured = measure(port, keys, item);
  // When Redis is not installed this rejects later, and `missing` has told it already.
  measured.catch(() => {});
  try {
    return await Promise.race([missing, measured]);
  } finally {
    server.kill('SIGKILL');
  }
}

async function measure(
  port: number,
  keys: number,
  item: (position: number) => readonly [string, string],
): Promise<number> {
  await listening(port);
  const before = await residentBytes(port);
  for (let first = 0; first < keys; first += BATCH) {
    const length = Math.min(BATCH, keys - first);
    const commands = Array.from({ length }, (_, offset) => {
      const [key, value] = item(first + offset);
      return `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$${value.length}\r\n${value}\r\n`;
    });
    await askRedis(port, commands.join(''), (reply) => reply.length >= length * '+OK\r\n'.length);
  }
  return ((await residentBytes(port)) - before) / keys;
}

async function residentBytes(port: number): Promise<number> {
  const info = await askRedis(port, 'INFO memory\r\n', (reply) => /used_memory_rss:\d+\r\n/.test(reply));
  return Number(/used_memory_rss:(\d+)/.exec(info)?.[1] ?? 0);
}

async function listening(port: number): Promise<void> {
  const deadline = performance.now() + READY_MS;
  for (;;) {
    const answer = await askRedis(port, 'PING\r\n', (reply) => reply.includes('PONG')).catch(() => null);
    if (answer !== null) return;
    if (performance.now() > deadline) throw new Error('redis-server did not start');
    await sleep(50);
  }
}
