// A node process with its own disk, so that no other node's fsync makes its files durable.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { createNodeFileSystem } from '../../engine/node/disk/node-file-system.ts';
import { ExitCode, type NodeMessage } from '../../engine/protocol/control/control.ts';
import { verifyLog } from '../../engine/storage/log/log-inspect.ts';
import { inspectSnapshots, snapshotPoint } from '../../src/cli/storage/node-folder.ts';
import { createChildProcessLauncher } from '../../src/cluster/local/child-process-launcher.ts';
import type { NodeProcess, NodeSettings, ProcessEnd } from '../../src/cluster/local/node-launcher.ts';
import { inProject } from '../lib/paths.mjs';
import { say } from '../lib/terminal.mjs';
import { waitFor } from '../windows/support.mjs';
import { Disk } from './disk.ts';

export const NODE_IDS = [1, 2, 3];
const HOST = '127.0.0.1';
const launcher = createChildProcessLauncher({ entryPath: inProject('out', 'main', 'engine-node.js') });

export class DiskNode {
  readonly name: string;
  readonly address: string;
  readonly disk: Disk;
  /** The names of the snapshots that `verifyFiles` has read. */
  readonly snapshots = new Set<string>();
  readonly #settings: NodeSettings;
  #process: NodeProcess | undefined;
  #end: ProcessEnd | undefined;
  #isReady = false;

  constructor(parent: string, nodeId: number, basePort: number) {
    const clientPort = (id: number) => basePort + id - 1;
    const peerPort = (id: number) => clientPort(id) + 100;
    this.name = `n${nodeId}`;
    this.address = `${HOST}:${clientPort(nodeId)}`;
    this.disk = new Disk(join(parent, this.name), '64M');
    this.#settings = {
      clusterId: 'disks',
      nodeId,
      dataDir: join(this.disk.directory, 'data'),
      wasMember: false,
      client: { host: HOST, port: clientPort(nodeId) },
      peer: { host: HOST, port: peerPort(nodeId) },
      peers: NODE_IDS.map((id) => ({
        id,
        client: `${HOST}:${clientPort(id)}`,
        peer: `${HOST}:${peerPort(id)}`,
      })),
      // Small sizes make new segments, snapshots and snapshot transfers frequent.
      logSegmentBytes: 256 * 1024,
      snapshotLogBytes: 1024 * 1024,
      snapshotTrailingBytes: 0,
    };
  }

  async start(): Promise<void> {
    this.#isReady = false;
    this.#end = undefined;
    this.#process = launcher.launch({
      settings: this.#settings,
      logPath: `${this.disk.directory}.log`,
      listener: {
        onSpawned: () => {},
        onMessage: (message) => this.#receive(message),
        onLine: (line) => say(`  ${this.name}: ${line}`),
        onExit: (end) => {
          this.#end = end;
        },
      },
    });
    await waitFor(`${this.name} to start`, () => this.#isReady || this.#end !== undefined);
    assert(this.#isReady, `${this.name} did not start`);
    this.#settings.wasMember = true;
  }

  async kill(): Promise<void> {
    this.#process?.kill();
    await waitFor(`${this.name} to exit`, () => this.#end !== undefined);
    assert.equal(this.#end?.signal, 'SIGKILL', `${this.name} exited although its disk was working`);
  }

  /** Makes the device fail until the node exits. */
  async failDevice(): Promise<void> {
    this.disk.setFailing(true);
    await waitFor(`${this.name} to exit after a device error`, () => this.#end !== undefined);
    this.disk.setFailing(false);
    const code = this.#end?.code;
    assert.equal(code, ExitCode.diskFailed, `${this.name} exited with code ${code} after a device error`);
  }

  /** Rejects any damage but a torn tail. It must precede the start, which would repair a hole from the peers. */
  async verifyFiles(): Promise<void> {
    const fs = createNodeFileSystem();
    const path = this.#settings.dataDir;
    // Taking the lock would remove the stale lock file, which the next start has to handle.
    const lock = { release: () => Promise.resolve() };
    const snapshots = await inspectSnapshots({ fs, path, shown: path, lock, names: await fs.readdir(path) });
    for (const { name, problem } of snapshots) {
      assert(problem === null, `${name} of ${this.name} is damaged: ${problem?.message}`);
      this.snapshots.add(name);
    }
    const log = await verifyLog(fs, path, snapshotPoint(snapshots), null);
    for (const { kind, message } of log.verdicts)
      assert(kind === 'tornTail', `the log of ${this.name} is damaged: ${message}`);
    assert(log.lastIndex >= log.lastDurableIndexKnown, `${this.name} lost entries after ${log.lastIndex}`);
  }

  #receive(message: NodeMessage): void {
    if (message.type === 'ready') this.#isReady = true;
    if (message.type !== 'events') return;
    for (const { event } of message.events) {
      if (event.type === 'alarmRaised' && (event.alarm === 'refetching' || event.alarm === 'diverged'))
        assert.fail(`${this.name} lost data: ${event.message}`);
    }
  }
}
