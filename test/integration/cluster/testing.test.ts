// Clusters for the tests of others: in one line of TypeScript, and over HTTP.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../engine/client/client.ts';
import { HOST, reservePort } from '../../../src/cluster/local/node-ports.ts';
import { startCluster, type TestCluster } from '../../../src/testing/testing.ts';
import { isInstalled } from '../redis-clients/redis-server.ts';
import { eventually, program } from './harness.ts';
import { CliProcess, startCli } from './run-cli.ts';

const clusters: TestCluster[] = [];

beforeAll(async () => {
  await program('engine-node.js');
});
afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
});

async function start(nodes?: number): Promise<TestCluster> {
  const cluster = await startCluster(nodes === undefined ? {} : { nodes });
  clusters.push(cluster);
  return cluster;
}

describe('startCluster', () => {
  test('the port of a killed node is reserved, and heal replaces it if another program takes it', async () => {
    const cluster = await start();
    const client = cluster.client();
    await client.set('a', 1);
    const address = cluster.addressOf(await cluster.kill());
    const port = Number(address.split(':')[1]);
    expect(await reservePort(port)).toBeNull();
    const other = createServer((socket) => socket.destroy()).listen(port, HOST);
    onTestFinished(() => void other.close());
    await once(other, 'listening');
    await cluster.heal();
    expect(cluster.addresses).not.toContain(address);
    expect((await client.get('a')).value).toBe(1);
  });

  test('each trouble moves leadership and loses nothing, and heal waits until all nodes have caught up', async () => {
    const cluster = await start();
    const client = cluster.client();
    expect(cluster.addresses).toHaveLength(3);
    let writes = 0;
    for (const trouble of ['fillDisk', 'pause', 'cutOff', 'cutPower', 'kill'] as const) {
      const struck = await cluster[trouble]();
      // A leader notices a full disk only when it writes.
      expect((await client.incr('count')).value).toBe(BigInt(++writes));
      await eventually(`another one leads after ${trouble}`, async () => (await cluster.leader()) !== struck);
      await cluster.heal();
    }
    await expect(cluster.slowDisk(Number.NaN)).rejects.toThrow('number of milliseconds');
    await cluster.slowDisk(5);
    await cluster.slowLinks(5, 1);
    expect(Number((await client.get('count')).value)).toBe(writes);

    // After `heal`, every node also has what was written a moment before.
    await cluster.heal();
    const follower = ((await cluster.leader()) % 3) + 1;
    for (let round = 1; round <= 3; round++) {
      await cluster.cutOff(follower);
      await client.set('round', round);
      await cluster.heal();
      const behind = createClient({ addresses: [cluster.addressOf(follower)] });
      const { value, receipt } = await behind.get('round', { consistency: 'stale' });
      behind.close();
      expect([value, receipt.nodeId]).toEqual([round, follower]);
    }
  });

  test('leader() reports a leader whose disk fault has not struck', async () => {
    const cluster = await start();
    const leader = await cluster.leader();
    await cluster.fillDisk('all');
    expect(await cluster.leader()).toBe(leader);
  });

  test('what is asked for at once is done in turn, and nothing after the end', async () => {
    const cluster = await start();
    await Promise.all([cluster.kill(1), cluster.heal(), cluster.pause(2), cluster.heal(), cluster.heal()]);
    const cut = await cluster.cutOff();
    // No longer the leader, though it does not know it yet.
    expect(await cluster.kill()).not.toBe(cut);
    await expect(cluster.leader()).rejects.toThrow(
      /^No leader can be elected without n\d and n\d\. Heal the cluster/,
    );
    const healing = expect(cluster.heal()).rejects.toThrow();
    await cluster.stop();
    await healing;
    await expect(cluster.heal()).rejects.toThrow('The cluster has been stopped.');
    for (const address of cluster.addresses) await expect(fetch(`http://${address}/livez`)).rejects.toThrow();
  });

  test('a fault takes a follower or all nodes, and heal repairs a damaged disk', async () => {
    const cluster = await start();
    const client = cluster.client();
    await client.set('kept', 1);
    for (const fault of ['corruptRecord', 'wipe', 'pause'] as const) {
      expect(await cluster[fault]('follower')).toBeTypeOf('number');
      await cluster.heal();
    }
    expect(await cluster.dropMessages(5, 'all')).toEqual([1, 2, 3]);
    expect(await cluster.cutOff('all')).toEqual([1, 2, 3]);
    await expect(cluster.leader()).rejects.toThrow('No leader can be elected');
    await cluster.heal();
    const killed = await cluster.kill('follower');
    expect(await cluster.cutPower('all')).toEqual([1, 2, 3].filter((id) => id !== killed));
    await cluster.heal();
    expect((await client.get('kept')).value).toBe(1);

    await cluster.diskFault('sync-lies', 'all');
    await client.set('lost', 1);
    await cluster.run('power-cut all --discard');
    await cluster.heal();
    expect((await client.get('lost')).value).toBeNull();

    await expect(cluster.kill('ledaer')).rejects.toThrow('"leader", "follower", "all" or a node ID');
    await expect(cluster.diskFault('lying')).rejects.toThrow('sync-lies');
    await expect(cluster.wipe('all')).rejects.toThrow('Only one node');
    await expect(cluster.run('explode')).rejects.toThrow('explode');
  });

  test("the recording has the failover and the user's clients, but not the app's", async () => {
    const cluster = await start();
    const directory = await mkdtemp(join(tmpdir(), 'quorumlab-recording-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    await cluster.run('set a 1');
    await cluster.run('watch a');
    await cluster.kill();
    const [host, port] = cluster.addressOf(await cluster.leader()).split(':');
    const redis = new Redis({ host, port: Number(port), connectionName: 'shop' });
    onTestFinished(() => redis.disconnect());
    await redis.ping();
    await cluster.heal();
    const path = join(directory, 'new', 'run.tape.jsonl');
    await cluster.saveRecording(path, { withRequests: true });
    const text = await readFile(path, 'utf8');
    const clients = new Set(text.match(/"outsideClients":\[[^\]]+\]/g));
    expect([...clients]).toContain('"outsideClients":[{"name":"shop","connections":1}]');
    expect(text).not.toMatch(/"outsideClients":\[[^\]]*"connections":[2-9]|"outsideClients":\[[^\]]*\},\{/);
    expect(text).toContain('killed by SIGKILL');
    const check = await promisify(execFile)(process.execPath, [
      await program('cli.js'),
      'recording',
      'check',
      path,
    ]);
    expect(check.stdout).toMatch(/^ok\n/);
  });

  test('a recording is private, and has keys, values and client names only on request', async () => {
    const cluster = await start(1);
    const directory = await mkdtemp(join(tmpdir(), 'quorumlab-recording-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    const [host, port] = cluster.addressOf(1).split(':');
    const redis = new Redis({ host, port: Number(port), connectionName: 'secret-name' });
    onTestFinished(() => redis.disconnect());
    await redis.set('secret-key', 'secret-value');
    const path = join(directory, 'run.tape.jsonl');
    await writeFile(path, '', { mode: 0o644 });
    const saved = async (options?) => {
      await cluster.saveRecording(path, options);
      return readFile(path, 'utf8');
    };
    await expect.poll(saved, { timeout: 30_000 }).toContain('"outsideClients":[{');
    expect(await saved()).not.toContain('secret');
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    const secrets = new Set((await saved({ withRequests: true })).match(/secret-[a-z]+/g));
    expect([...secrets].sort()).toEqual(['secret-key', 'secret-name', 'secret-value']);
  });

  test('several stand side by side, on ports and data of their own', async () => {
    const [one, two] = await Promise.all([start(1), start(1)]);
    await one.client().set('k', 'one');
    expect((await two.client().get('k')).value).toBeNull();
    await expect(startCluster({ nodes: 0 })).rejects.toThrow('an integer from 1 to 9');
    await expect(one.kill(7)).rejects.toThrow('There is no n7: this cluster has n1.');
  });
});

describe('quorumlab testbed', () => {
  test('does the same over HTTP, and ends its clusters when it ends', async () => {
    const command = await startCli(['testbed']);
    const { url } = await command.firstJson<{ url: string }>();
    const ask = async (method: string, path: string, body?: object) => {
      const headers = { 'content-type': 'application/json' };
      const response = await fetch(`${url}${path}`, {
        ...{ method, headers },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
      return { status: response.status, body: (await response.json()) as Record<string, unknown> };
    };
    const started = await ask('POST', '/clusters', { nodes: 3 });
    expect(started).toMatchObject({ status: 200, body: { id: '1', addresses: { length: 3 } } });
    const killed = await ask('POST', '/clusters/1/kill', {});
    expect(killed.body).toEqual({ node: started.body.leader });
    const { body: now } = await ask('GET', '/clusters/1');
    expect(now.leader).not.toBe(killed.body.node);
    expect((await ask('POST', '/clusters/1/heal', {})).status).toBe(200);
    await ask('POST', '/clusters/1/kill-at', { point: 'after-commit', prefix: 'so', nth: 1 });
    expect((await ask('POST', '/clusters/1/run', { line: 'incr sold' })).body).toEqual({ reply: '1' });
    expect((await ask('POST', '/clusters/1/killed', {})).body).toEqual({ node: expect.any(Number) });
    await ask('POST', '/clusters/1/hold-request', { client: 'alice', key: 'sold' });
    const { addresses } = started.body as { addresses: string[] };
    const alice = createClient({ addresses, name: 'alice' });
    const sold = alice.incr('sold').finally(() => alice.close());
    expect((await ask('POST', '/clusters/1/struck', {})).body).toMatchObject({ client: 'alice' });
    expect((await ask('POST', '/clusters/1/release-requests', {})).body).toEqual({ released: 1 });
    expect((await sold).value).toBe(2n);
    expect(await ask('POST', '/clusters/1/lose-reply', { nth: 0 })).toMatchObject({ status: 400 });
    const lying = await ask('POST', '/clusters/1/disk-fault', { node: 'all', name: 'sync-lies' });
    expect(lying.body).toMatchObject({ nodes: { length: 2 } });
    expect(await ask('POST', '/clusters/1/kill', { node_id: 2 })).toMatchObject({ status: 400 });
    expect((await ask('POST', '/clusters/1/kill', { delay_ms: 5 })).body).toEqual({
      error: 'unknown field "delay_ms"; valid fields: "node"',
    });
    expect(await ask('POST', '/clusters/1/heal', { node: 1 })).toMatchObject({ status: 400 });
    for (const action of ['slow-disk', 'slow-links'])
      expect(await ask('POST', `/clusters/1/${action}`, { delay_ms: 1 })).toMatchObject({ status: 200 });
    expect(await ask('POST', '/clusters', { size: 5 })).toMatchObject({ status: 400 });
    expect(await ask('POST', '/clusters/1/kill/2', {})).toMatchObject({ status: 404 });
    expect(await ask('POST', '/clusters/1/kill', { node: 7 })).toMatchObject({ status: 400 });
    expect(await ask('POST', '/clusters/1/slow-disk', {})).toMatchObject({ status: 400 });
    expect(await ask('POST', '/clusters/1/explode', {})).toMatchObject({ status: 404 });
    expect(await ask('GET', '/clusters/2')).toMatchObject({ status: 404 });
    const page = await fetch(`${url}/clusters`, { method: 'POST', body: '{}' });
    expect(page.status).toBe(415);
    command.signal('SIGTERM');
    expect(await command.exited()).toEqual({ code: 0, signal: null });
  });

  test('a stop while a cluster starts leaves neither processes nor folders', async () => {
    const temp = await mkdtemp(join(tmpdir(), 'quorumlab-testbed-'));
    const command = await startCli(['testbed'], { env: { TMPDIR: temp } });
    const { url } = await command.firstJson<{ url: string }>();
    const headers = { 'content-type': 'application/json' };
    const asked = fetch(`${url}/clusters`, { method: 'POST', headers, body: '{}' }).catch(() => null);
    await eventually('it has a folder', async () => (await readdir(temp))[0]);
    command.signal('SIGTERM');
    expect(await command.exited()).toEqual({ code: 0, signal: null });
    expect(await readdir(temp)).toEqual([]);
    await asked;
    await rm(temp, { recursive: true });
  });

  test('it ends with the tests that have started it, however they do', async () => {
    const child = spawn(process.execPath, [await program('cli.js'), 'testbed'], { stdio: 'pipe' });
    const command = new CliProcess(child);
    const { url } = await command.firstJson<{ url: string }>();
    expect((await fetch(`${url}/clusters/1`)).status).toBe(404);
    // As the system does for a process that is killed.
    child.stdin.destroy();
    expect(await command.exited()).toEqual({ code: 0, signal: null });
  });

  test.skipIf(!isInstalled('python3'))('the example in Python does what it says', async () => {
    const page = await readFile('docs/guides/testing.md', 'utf8');
    const example = /```python\n(import[\s\S]*?)```/.exec(page)?.[1] ?? '';
    const command = JSON.stringify([process.execPath, await program('cli.js'), 'testbed']);
    const script = example.replace('["npx", "quorumlab", "testbed"]', command);
    expect(script).not.toBe(example);
    const { stdout } = await promisify(execFile)('python3', ['-c', script], { timeout: 50_000 });
    expect(stdout).toMatch(/^\[('127\.0\.0\.1:\d+'(, )?){3}\] 127\.0\.0\.1:\d+\n$/);
  });
});
