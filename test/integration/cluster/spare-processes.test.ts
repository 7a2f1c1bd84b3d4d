// The node processes that test clusters take and return.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, parse } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { createClient } from '../../../engine/client/client.ts';
import { commandOf, createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import { SpareProcesses } from '../../../src/cluster/local/spare-processes.ts';
import { startLocalCluster } from '../../../src/cluster/local/start-local-cluster.ts';
import { eventually, program } from './harness.ts';

const SLOW_FSYNC = { id: 'slow', operations: ['sync'], effect: { kind: 'delay', delayMs: 1 } };
const HAS_PROC = existsSync('/proc/self/fd');

let entryPath = '';
beforeAll(async () => {
  entryPath = await program('engine-node.js');
});

/** Returns the children of `parent` that were started as spares, whether or not a node has taken them since. */
function sparePids(parent = process.pid): number[] {
  const { stdout } = spawnSync('pgrep', ['-P', String(parent), '-f', '--', '--spare'], { encoding: 'utf8' });
  return stdout.split('\n').filter(Boolean).map(Number);
}

function isRunning(pid: number): boolean {
  return /^\s*[^Z\s]/.test(spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout);
}

describe('a launcher with spares', () => {
  function createSpares() {
    const spares = new SpareProcesses();
    onTestFinished(() => spares.discardAll());
    const add = () => {
      const before = sparePids();
      const loaded = new Promise<void>((resolve) => spares.add(commandOf({ entryPath }), resolve));
      return { pid: sparePids().find((pid) => !before.includes(pid)), loaded };
    };
    const startNode = async (options = {}) => {
      const launcher = createChildProcessLauncher({ entryPath, spares, ...options });
      const cluster = await startLocalCluster({ nodes: 1, launcher });
      onTestFinished(() => cluster.close());
      return cluster;
    };
    return { spares, add, startNode };
  }

  test('takes a spare at each start, even one that is still loading', async () => {
    const { add, startNode } = createSpares();
    const [first, second] = [add(), add()];
    const cluster = await startNode();
    const node = cluster.node(1);
    const pids = [node.view.pid];
    for (const _ of [2, 3]) {
      await node.stop();
      await cluster.start(node);
      pids.push(node.view.pid);
    }
    expect(pids.slice(0, 2)).toEqual([first.pid, second.pid]);
    expect(new Set(pids).size).toBe(3);
  });

  test('stops or kills a node whose spare has not confirmed its arguments yet', async () => {
    const { add, startNode } = createSpares();
    const cluster = await startNode();
    const node = cluster.node(1);
    await node.stop();
    for (const end of [() => node.stop(), () => cluster.kill()]) {
      const { pid } = add();
      await Promise.allSettled([cluster.start(node), end()]);
      expect([node.alive, isRunning(pid)]).toEqual([false, false]);
    }
  });

  test.each([
    [
      'environment',
      () => {
        vi.stubEnv('QUORUMLAB_DEBUG', '1');
        onTestFinished(() => void vi.unstubAllEnvs());
      },
    ],
    ['flags', () => ({ arguments: ['--stack-trace-limit=11'] })],
  ])('discards the spares after a change of the %s', async (_, change) => {
    const { add, startNode } = createSpares();
    const { pid, loaded } = add();
    await loaded;
    const cluster = await startNode(change());
    expect(cluster.node(1).view.pid).not.toBe(pid);
    await eventually('the spare has exited', () => !isRunning(pid));
  });

  test('resolves NODE_OPTIONS from the working directory, and discards the spares when it changes', async () => {
    const { spares, add } = createSpares();
    const [before, directory] = [process.cwd(), mkdtempSync(join(tmpdir(), 'quorumlab-spares-'))];
    onTestFinished(() => {
      vi.unstubAllEnvs();
      process.chdir(before);
      rmSync(directory, { recursive: true });
    });
    writeFileSync(join(directory, 'preload.cjs'), '');
    process.chdir(directory);
    vi.stubEnv('NODE_OPTIONS', '--require ./preload.cjs');
    const { pid, loaded } = add();
    await loaded;
    if (HAS_PROC) expect(readlinkSync(`/proc/${pid}/cwd`)).toBe(parse(directory).root);
    process.chdir(before);
    expect(spares.count(commandOf({ entryPath }))).toBe(0);
  });

  test('discards the spares after their program has been replaced', async () => {
    const { spares } = createSpares();
    const directory = mkdtempSync(join(tmpdir(), 'quorumlab-spares-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const command = commandOf({ entryPath: join(directory, 'node.mjs') });
    const source = `import ${JSON.stringify(pathToFileURL(entryPath))};`;
    writeFileSync(command.program, source);
    await new Promise<void>((resolve) => spares.add(command, resolve));
    expect(spares.count(command)).toBe(1);
    // Some file systems store times in whole seconds.
    await eventually('the spare is discarded', () => {
      writeFileSync(command.program, source);
      return spares.count(command) === 0;
    });
  });

  test('ignores a spare that cannot be started', () => {
    const { spares } = createSpares();
    const command = commandOf({ entryPath, arguments: ['\0'] });
    spares.add(command);
    expect(spares.count(command)).toBe(0);
  });

  test('skips a dead spare, also before its exit is reported', async () => {
    const { spares, add, startNode } = createSpares();
    const cluster = await startNode();
    const node = cluster.node(1);
    await node.stop();
    const [dead, alive] = [add(), add()];
    await Promise.all([dead.loaded, alive.loaded]);
    process.kill(dead.pid, 'SIGKILL');
    expect(spares.count(commandOf({ entryPath }))).toBe(2);
    await cluster.start(node);
    expect(node.view).toMatchObject({ state: 'running', pid: alive.pid });
  });
});

describe('a recalled process', () => {
  /** Makes SIGUSR2 write what the process holds. Other variables make a node leak what they name. */
  const PROBE = `
    const fs = require('node:fs');
    const timers = new Set();
    require('node:async_hooks').createHook({
      init: (id, type) => type === 'Timeout' && timers.add(id),
      destroy: (id) => timers.delete(id),
    }).enable();
    const nodes = [];
    const { Server } = require('node:net');
    const { listen } = Server.prototype;
    Server.prototype.listen = function (...values) {
      nodes.push(new WeakRef(this));
      if (process.env.LEAK === 'file') fs.openSync(__filename);
      if (process.env.LEAK === 'socket') require('node:dgram').createSocket('udp4').bind(0, '127.0.0.1').unref();
      if (process.env.LEAK === 'work') setInterval(() => {}, 1000);
      return listen.apply(this, values);
    };
    process.on('SIGUSR2', () => {
      gc();
      const listeners = process.eventNames().flatMap((name) => process.listeners(name).map(() => String(name)));
      const servers = nodes.filter((node) => node.deref()).length;
      const held = { timers: timers.size, servers, listeners: listeners.sort(), files: fs.readdirSync('/dev/fd').length };
      fs.writeFileSync(__filename + '.tmp', JSON.stringify(held));
      fs.renameSync(__filename + '.tmp', __filename + process.pid);
    });`;

  function createPool() {
    const spares = new SpareProcesses();
    const directory = mkdtempSync(join(tmpdir(), 'quorumlab-spares-'));
    const probe = join(directory, 'probe.cjs');
    writeFileSync(probe, PROBE);
    vi.stubEnv('QUORUMLAB_CODE_CACHE', 'off');
    onTestFinished(() => {
      spares.discardAll();
      vi.unstubAllEnvs();
      rmSync(directory, { recursive: true });
    });
    const options = { entryPath, spares, arguments: ['--expose-gc', '--require', probe] };
    const launcher = createChildProcessLauncher({ ...options, reusesProcesses: () => true });
    const start = async (nodes = 1) => {
      const cluster = await startLocalCluster({ nodes, launcher });
      onTestFinished(() => cluster.close());
      return cluster;
    };
    const heldBy = async (pid: number) => {
      rmSync(probe + pid, { force: true });
      process.kill(pid, 'SIGUSR2');
      await eventually('the probe has reported', () => existsSync(probe + pid));
      return JSON.parse(readFileSync(probe + pid, 'utf8'));
    };
    return { spares, command: () => commandOf(options), start, heldBy };
  }

  test('holds what a new spare holds, and its next node starts empty', async () => {
    const { spares, command, start, heldBy } = createPool();
    const before = sparePids();
    await new Promise<void>((resolve) => spares.add(command(), resolve));
    const unused = await heldBy(sparePids().find((pid) => !before.includes(pid)));
    const seen = new Set<number>();
    for (let round = 0; round < 4; round++) {
      const cluster = await start(3);
      const pids = cluster.nodes.map(({ view }) => view.pid);
      const client = createClient({ addresses: cluster.addresses });
      onTestFinished(() => client.close());
      expect((await client.get('key')).found).toBe(false);
      const write = async () => (await client.set('key', round, { ttlMs: 600_000 })).revision;
      // A revision is a log index, so the session and each election precede the first write.
      expect(await write()).toBeLessThan(20);
      for (let count = 0; count < 20; count++) await write();
      for (const { status } of cluster.nodes) expect(status.faults.links).toEqual([]);
      await (await fetch(`http://${cluster.addresses[0]}/metrics`)).text();
      const links = [{ id: 'slow', peer: 2, effect: { kind: 'cut' } }];
      await cluster.node(1).setFaults({ disk: [], links });
      await cluster.close();
      client.close();
      // A busy machine can miss the deadline of the recall.
      for (const pid of pids.filter(isRunning))
        await expect.poll(() => heldBy(pid), { timeout: 10_000 }).toEqual(unused);
      for (const pid of pids) seen.add(pid);
    }
    expect(seen.size).toBeLessThan(12);
  });

  test.each([
    ['has left a file open', 'file', () => {}],
    ['has left a socket open', 'socket', () => {}],
    ['has pending work', 'work', () => {}],
    ['is paused', '', (node) => node.pause()],
    ['does not respond', '', (node) => process.kill(node.view.pid, 'SIGSTOP')],
    ['has a disk fault', '', (node) => node.setFaults({ disk: [SLOW_FSYNC], links: [] })],
  ])('is killed if its node %s', async (_, leak, harm) => {
    const { spares, command, start } = createPool();
    vi.stubEnv('LEAK', leak);
    const cluster = await start();
    const { pid } = cluster.node(1).view;
    await harm(cluster.node(1));
    await cluster.close();
    expect([isRunning(pid), spares.count(command())]).toEqual([false, 0]);
  });
});

describe('the test library', () => {
  /** Runs a program that prints one line, and then runs until its input ends. */
  async function startRunner(body: string) {
    const library = JSON.stringify(join(dirname(entryPath), 'testing.js'));
    const script = `const { startCluster } = await import(${library}); ${body}; process.stdin.resume();`;
    const runner = spawn(process.execPath, ['--input-type=module', '-e', script], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    onTestFinished(() => void runner.kill('SIGKILL'));
    const exited = once(runner, 'exit');
    const [line] = await once(createInterface(runner.stdout), 'line');
    return { runner, exited, line };
  }

  test.each([
    ['has nothing left to do', (runner) => runner.stdin.end(), [0, null]],
    ['is killed', (runner) => runner.kill('SIGKILL'), [null, 'SIGKILL']],
  ])('keeps spares after a stop, which end when the runner %s', async (_, end, exit) => {
    const { runner, exited } = await startRunner(
      'await (await startCluster({ nodes: 1 })).stop(); console.log()',
    );
    await eventually('there are two spares', () => sparePids(runner.pid).length === 2);
    const pids = sparePids(runner.pid);
    end(runner);
    expect(await exited).toEqual(exit);
    await eventually('the spares have exited', () => !pids.some(isRunning));
  });

  test("reuses a cluster's processes, whose CPU time counts from the start of their next node", async () => {
    const { line } = await startRunner(`
      const { Redis } = await import('ioredis');
      const infos = [];
      while (infos.length < 2 || infos.at(-1).pid !== infos.at(-2).pid) {
        const cluster = await startCluster({ nodes: 1 });
        const redis = new Redis(cluster.addresses[0]);
        const read = async (name) => Number(new RegExp(name + ':(.*)').exec(await redis.info('everything'))[1]);
        const first = await read('used_cpu_user');
        while (infos.length % 2 === 0 && (await read('used_cpu_user')) < 0.5);
        infos.push({ pid: await read('process_id'), first });
        redis.disconnect();
        await cluster.stop();
      }
      console.log(infos.at(-1).first)`);
    expect(Number(line)).toBeLessThan(0.5);
  });

  test('leaves no timer that keeps the runner alive after an immediate stop', async () => {
    const { line } = await startRunner(`
      await (await startCluster({ nodes: 1 })).stop();
      console.log(process.getActiveResourcesInfo().includes('Timeout'))`);
    expect(line).toBe('false');
  });

  test('survives the deletion of the working directory', async () => {
    const { line } = await startRunner(`
      const { mkdtempSync, rmdirSync } = await import('node:fs');
      const { setTimeout: sleep } = await import('node:timers/promises');
      const cluster = await startCluster({ nodes: 1 });
      const directory = mkdtempSync(${JSON.stringify(join(tmpdir(), 'quorumlab-spares-'))});
      process.on('uncaughtException', (error) => console.log(error.message));
      process.chdir(directory);
      rmdirSync(directory);
      await cluster.stop();
      await sleep(20);
      console.log('survived')`);
    expect(line).toBe('survived');
  });

  test('leaves no process behind when a worker thread is terminated', async () => {
    const inWorker = `
      const { startCluster } = await import(${JSON.stringify(join(dirname(entryPath), 'testing.js'))});
      const { parentPort } = await import('node:worker_threads');
      await (await startCluster({ nodes: 1 })).stop();
      setTimeout(() => parentPort.postMessage(null), 20);`;
    const { runner } = await startRunner(`
      const { Worker } = await import('node:worker_threads');
      const worker = new Worker(${JSON.stringify(inWorker)}, { eval: true });
      await new Promise((resolve) => worker.once('message', resolve));
      await worker.terminate();
      console.log()`);
    expect(spawnSync('pgrep', ['-P', String(runner.pid)], { encoding: 'utf8' }).stdout).toBe('');
  });

  test('starts no spare between a fault and the heal', async () => {
    const { line } = await startRunner(`
      const { subscribe } = await import('node:diagnostics_channel');
      const { setTimeout: sleep } = await import('node:timers/promises');
      const cluster = await startCluster({ nodes: 1 });
      await cluster.kill();
      let started = 0;
      subscribe('child_process', () => started++);
      await sleep(300);
      const duringFault = started;
      await cluster.heal();
      const afterHeal = started;
      while (started === afterHeal) await sleep(20);
      await cluster.stop();
      console.log(duringFault)`);
    expect(line).toBe('0');
  });
});
