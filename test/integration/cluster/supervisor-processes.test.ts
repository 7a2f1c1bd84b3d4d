// The supervisor and the cluster's directory, with processes that implement only the control protocol.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import { ANOTHER_FOLDER } from '../../../src/backend/app-paths.ts';
import { Supervisor } from '../../../src/backend/cluster/supervisor.ts';
import { createChildProcessLauncher } from '../../../src/cluster/local/child-process-launcher.ts';
import { type ClusterFolder, openClusterFolder } from '../../../src/cluster/local/cluster-folder.ts';
import { chooseNodePorts, HOST } from '../../../src/cluster/local/node-ports.ts';
import { guardProcess } from '../../../src/cluster/local/process-guard.ts';
import { freeFirstPort } from '../../support/free-ports.ts';
import { waitUntil } from '../../support/wait-until.ts';

const TINY_NODE = resolve(import.meta.dirname, 'backend-fixtures/tiny-node.mjs');
const nodeIds = [1, 2, 3];

let root: string;
let folder: ClusterFolder;
let supervisor: Supervisor;
let changes: ProcessView[];
let remarks: string[];

function setMode(nodeId: number, mode: string): void {
  writeFileSync(join(folder.path, `mode-n${nodeId}`), mode);
}

function view(nodeId: number): ProcessView {
  const found = supervisor.processes().find((process) => process.nodeId === nodeId);
  if (found === undefined) throw new Error(`no n${nodeId}`);
  return found;
}

/** Linux's letter for a process: R, S, T (stopped), Z; empty when there is none. */
function processState(pid: number): string {
  try {
    return execFileSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' })
      .trim()
      .slice(0, 1);
  } catch {
    return '';
  }
}

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'quorumlab-supervisor-'));
  folder = await openClusterFolder({ path: join(root, 'cluster'), wayOut: ANOTHER_FOLDER });
  const firstPort = await freeFirstPort();
  const choosePorts = async () => (await chooseNodePorts(nodeIds, { firstPort })).ports;
  changes = [];
  remarks = [];
  supervisor = new Supervisor({
    folder,
    ports: await choosePorts(),
    choosePorts,
    launcher: createChildProcessLauncher({ entryPath: TINY_NODE }),
    listener: {
      onProcess: (process) => changes.push(process),
      onStatus: () => undefined,
      onEvents: () => undefined,
      onRemark: (text) => remarks.push(text),
      onCluster: () => undefined,
      onGone: () => undefined,
    },
  });
});

afterEach(async () => {
  supervisor.killAll();
  await waitUntil('all nodes end', () => supervisor.processes().every(({ pid }) => pid === 0));
  await folder.close();
  rmSync(root, { recursive: true, force: true });
});

describe('a node', () => {
  it('is running once it says so, with its own pid and ports', async () => {
    await supervisor.startAll();
    for (const id of nodeIds) {
      expect(view(id)).toMatchObject({ state: 'running', restarts: 0, exit: null });
      expect(processState(view(id).pid)).not.toBe('');
    }
    expect(new Set(supervisor.processes().flatMap((p) => [p.clientAddress, p.peerAddress])).size).toBe(6);
    const order = changes.filter(({ nodeId }) => nodeId === 1).map(({ state }) => state);
    expect([...new Set(order)]).toEqual(['starting', 'running']);
  });

  it('that is killed is dead by SIGKILL, and known so as soon as the system has let go of it', async () => {
    await supervisor.startAll();
    const { pid } = view(1);
    void supervisor.kill(1);
    await waitUntil('its process is gone', () => processState(pid) === '');
    expect(view(1)).toMatchObject({
      state: 'crashed',
      pid: 0,
      exit: { code: null, signal: 'SIGKILL', reason: 'killed by SIGKILL' },
    });
    await expect(supervisor.kill(1)).rejects.toThrow(/n1 is not running\. Start it with "restart n1"/);
  });

  it('that another process kills is distinguished from one that was stopped', async () => {
    await supervisor.startAll();
    process.kill(view(2).pid, 'SIGTERM');
    await waitUntil('n2 is crashed', () => view(2).state === 'crashed');
    expect(view(2).exit?.reason).toBe('terminated by SIGTERM');
    await supervisor.stop(3);
    expect(view(3)).toMatchObject({ state: 'stopped', exit: { code: 0, reason: 'stopped' } });
  });

  it('starts again on the same ports and folder, and counts it', async () => {
    await supervisor.startAll();
    const before = view(1);
    void supervisor.kill(1);
    await waitUntil('n1 is crashed', () => view(1).state === 'crashed');
    await supervisor.restart(1);
    const { clientAddress, peerAddress, dataDir } = before;
    expect(view(1)).toMatchObject({ state: 'running', restarts: 1, clientAddress, peerAddress, dataDir });
    expect(view(1).pid).not.toBe(before.pid);
  });

  it('that cannot start is crashed with the last line of its standard error', async () => {
    setMode(2, 'bad-configuration');
    await supervisor.startAll();
    expect(view(2).state).toBe('crashed');
    expect(view(2).exit?.reason).toBe(
      'its configuration, port or data directory is unusable: port 7001 is taken by another program',
    );
    await expect(supervisor.restart(2)).rejects.toThrow(/n2 exited during startup: .*7001 is taken/);
    expect(view(1).state).toBe('running');
  });

  it('that ignores a stop is killed after four seconds', async () => {
    setMode(1, 'ignores-stop');
    await supervisor.startAll();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const stopped = supervisor.stop(1);
    await vi.advanceTimersByTimeAsync(4_000).finally(() => vi.useRealTimers());
    await stopped;
    expect(view(1)).toMatchObject({ state: 'crashed', exit: { signal: 'SIGKILL' } });
    expect(remarks.join()).toContain('did not stop within 4 s');
  });

  it('that refuses or dies during a request makes the request fail in words', async () => {
    await supervisor.startAll();
    await expect(supervisor.act(1, { kind: 'campaign' })).rejects.toThrow('n1: it is the leader already');
    await expect(supervisor.act(2, { kind: 'powerCut', seed: 1 })).rejects.toThrow(
      /n2 exited before it replied: power cut/,
    );
    expect(view(2).exit?.reason).toContain('power cut');
    await expect(supervisor.act(9, { kind: 'campaign' })).rejects.toThrow(
      /There is no n9: this cluster has n1, n2, n3/,
    );
  });
});

describe.skipIf(process.platform === 'win32')('pausing', () => {
  it('stops the process, refuses orders meanwhile, and wakes it', async () => {
    await supervisor.startAll();
    await supervisor.pause(1);
    expect(view(1).state).toBe('paused');
    await waitUntil('n1 is stopped', () => processState(view(1).pid) === 'T');
    await expect(supervisor.act(1, { kind: 'snapshot' })).rejects.toThrow(/paused\. Run "resume n1" first/);
    await expect(supervisor.pause(1)).rejects.toThrow(/already paused/);
    supervisor.resume(1);
    expect(view(1).state).toBe('running');
    await waitUntil('n1 resumes', () => processState(view(1).pid) !== 'T');
    await supervisor.act(1, { kind: 'snapshot' });
    expect(() => supervisor.resume(1)).toThrow(/not paused/);
  });

  it('a paused node can be killed and stopped', async () => {
    await supervisor.startAll();
    await supervisor.pause(1);
    await supervisor.pause(2);
    void supervisor.kill(1);
    await waitUntil('n1 is dead', () => view(1).state === 'crashed');
    await supervisor.stop(2);
    expect(view(2).state).toBe('stopped');
  });

  it('a paused process is woken when its panel is killed, and left alone when it was resumed', async () => {
    // A panel of its own: this test cannot kill the process that it runs in.
    const guardPath = resolve(import.meta.dirname, '../../../src/cluster/local/process-guard.ts');
    const panelScript = `
      const { guardProcess } = await import(process.argv[1]);
      guardProcess(Number(process.argv[2]), 'CONT');
      process.kill(Number(process.argv[2]), 'SIGSTOP');
      console.log('guarding');
      setInterval(() => {}, 1000);`;
    const node = spawn('sleep', ['60'], { detached: true });
    const panel = spawn(process.execPath, [
      '--import',
      'tsx',
      '--input-type=module',
      '-e',
      panelScript,
      guardPath,
      String(node.pid),
    ]);
    let output = '';
    panel.stdout.on('data', (chunk) => {
      output += chunk;
    });
    await waitUntil('the panel guards', () => output.includes('guarding'));
    await waitUntil('it is stopped', () => processState(node.pid ?? 0) === 'T');
    panel.kill('SIGKILL');
    await waitUntil('the node wakes', () => processState(node.pid ?? 0) === 'S');

    const guard = guardProcess(node.pid ?? 0, 'CONT');
    process.kill(node.pid ?? 0, 'SIGSTOP');
    await waitUntil('it is stopped', () => processState(node.pid ?? 0) === 'T');
    const guards = () =>
      execFileSync('ps', ['-eo', 'args'], { encoding: 'utf8' })
        .split('\n')
        .filter((line) => line.includes(`kill -CONT`) && line.endsWith(` ${node.pid}`));
    expect(guards().length).toBe(1);
    guard.release();
    await waitUntil('the guard is gone', () => guards().length === 0);
    expect(processState(node.pid ?? 0)).toBe('T');
    node.kill('SIGKILL');
  });
});

describe('ports', () => {
  it('that are taken are replaced by some that no outgoing connection is ever given', async () => {
    const blocker = createServer().listen(0, HOST);
    await once(blocker, 'listening');
    const { port } = blocker.address() as AddressInfo;
    const remembered = [{ nodeId: 1, client: port, peer: 0 }];
    const { ports, taken } = await chooseNodePorts([1], { remembered });
    expect(taken).toContain(port);
    // Where those of Linux begin.
    expect(ports[0]?.client).toBeLessThan(32_768);
    blocker.close();
  });
});

describe('the folder', () => {
  it('remembers its cluster id, belongs to its owner alone, and to one panel at a time', async () => {
    const { clusterId, path } = folder;
    expect(statSync(path).mode & 0o777).toBe(0o700);
    expect(statSync(join(path, 'cluster.json')).mode & 0o777).toBe(0o600);
    await expect(openClusterFolder({ path, wayOut: ANOTHER_FOLDER })).rejects.toThrow(
      new RegExp(`in use by the running process ${process.pid}; .*QUORUMLAB_DATA_DIR`),
    );
    await folder.close();
    folder = await openClusterFolder({ path, wayOut: ANOTHER_FOLDER });
    expect(folder.clusterId).toBe(clusterId);
  });

  it('that cannot be made is refused, and says what to do', async () => {
    // Below /proc the system answers as if a parent were missing, for ever.
    const path = process.platform === 'linux' ? '/proc/quorumlab' : join(folder.path, 'cluster.json', 'x');
    await expect(openClusterFolder({ path, wayOut: ANOTHER_FOLDER })).rejects.toThrow(
      /Cannot create the directory.*QUORUMLAB_DATA_DIR=DIR, or --ephemeral/,
    );
  });

  it('is emptied by a reset, and begins a new cluster on the same ports', async () => {
    await supervisor.startAll();
    const before = { clusterId: folder.clusterId, processes: supervisor.processes() };
    writeFileSync(join(folder.nodeDir(1), 'old-data'), 'x');
    await supervisor.reset();
    expect(folder.clusterId).not.toBe(before.clusterId);
    expect(readFileSync(join(folder.nodeDir(1), 'cluster'), 'utf8')).toBe(folder.clusterId);
    expect(statSync(join(folder.nodeDir(1), 'old-data'), { throwIfNoEntry: false })).toBeUndefined();
    expect(supervisor.processes().map(({ clientAddress }) => clientAddress)).toEqual(
      before.processes.map(({ clientAddress }) => clientAddress),
    );
  });

  it('that finds a port taken since it was chosen starts again on other ports', async () => {
    const port = view(2).clientAddress.split(':')[1];
    const other = createServer().listen(Number(port), HOST);
    onTestFinished(() => void other.close());
    await once(other, 'listening');
    setMode(2, `taken ${port}`);
    await supervisor.startAll();
    expect(supervisor.processes().map(({ state }) => state)).toEqual(['running', 'running', 'running']);
    expect(view(2).clientAddress).not.toBe(`${HOST}:${port}`);
    expect(folder.nodes.map(({ client }) => `${HOST}:${client}`)).toEqual(
      supervisor.processes().map(({ clientAddress }) => clientAddress),
    );
  });

  it('that is reset during a restart has every node in the new cluster, each started once', async () => {
    setMode(1, 'ignores-stop');
    await supervisor.startAll();
    const restart = supervisor.restart(1);
    const refused = expect(restart).rejects.toThrow(/canceled because the cluster was reset/);
    await supervisor.reset();
    await refused;
    for (const id of nodeIds) {
      expect(view(id)).toMatchObject({ state: 'running', restarts: 0 });
      expect(readFileSync(join(folder.nodeDir(id), 'cluster'), 'utf8')).toBe(folder.clusterId);
    }
  });

  it('whose cluster.json cannot be written keeps running, reports the failure once, and writes the file later', async () => {
    mkdirSync(join(folder.path, 'cluster.json.new'));
    await supervisor.startAll();
    expect(supervisor.processes().map(({ state }) => state)).toEqual(['running', 'running', 'running']);
    expect(remarks.filter((text) => text.startsWith('Cannot write cluster.json'))).toHaveLength(1);
    expect(folder.isMember(1)).toBe(false);
    rmdirSync(join(folder.path, 'cluster.json.new'));
    await supervisor.restart(1);
    expect(folder.isMember(1)).toBe(true);
  });

  it('that is ephemeral is gone at the end', async () => {
    const temporary = await openClusterFolder({ path: null, wayOut: ANOTHER_FOLDER });
    expect(temporary.ephemeral).toBe(true);
    await temporary.close();
    expect(statSync(temporary.path, { throwIfNoEntry: false })).toBeUndefined();
  });

  it('of an earlier `quorumlab cluster` is opened with the nodes and the data that it has', async () => {
    await folder.close();
    mkdirSync(join(folder.path, 'n5'));
    writeFileSync(join(folder.path, 'n5', 'log'), 'x');
    writeFileSync(join(folder.path, 'cluster.json'), '{"clusterId":"an older one","nodes":5}\n');
    folder = await openClusterFolder({ path: folder.path, wayOut: ANOTHER_FOLDER });
    expect(folder.clusterId).toBe('an older one');
    expect(folder.nodes.map(({ nodeId }) => nodeId)).toEqual([1, 2, 3, 4, 5]);
    expect([1, 5].map((nodeId) => folder.isMember(nodeId))).toEqual([false, true]);
  });

  it('with an unreadable cluster.json is refused, and says what to do', async () => {
    await folder.close();
    writeFileSync(join(folder.path, 'cluster.json'), '{"version":');
    await expect(openClusterFolder({ path: folder.path, wayOut: ANOTHER_FOLDER })).rejects.toThrow(
      /cluster\.json is corrupt.*aside/,
    );
    rmSync(join(folder.path, 'cluster.json'));
    folder = await openClusterFolder({ path: folder.path, wayOut: ANOTHER_FOLDER });
  });
});
