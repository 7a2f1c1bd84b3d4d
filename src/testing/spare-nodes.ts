// Decides when the test clusters of this process get spare node processes. A spare uses a core while it loads, so none
// loads between a cluster's first fault and its heal or stop, when a test may be measuring a failover.
import { ChildProcess } from 'node:child_process';
import { isMainThread } from 'node:worker_threads';
import { commandOf, createChildProcessLauncher } from '../cluster/local/child-process-launcher.ts';
import type { NodeCommand } from '../cluster/local/node-command.ts';
import type { NodeLauncher } from '../cluster/local/node-launcher.ts';
import { SpareProcesses } from '../cluster/local/spare-processes.ts';

/** Enough for a cluster of five nodes and one restart. */
const SPARES_MAX = 6;
/** Many tests inject a fault right after the start or a heal, which would discard a spare that had begun to load. */
const QUIET_MS = 100;

const SHARED_SPARES = Symbol.for('quorumlab.spareProcesses');

const clusters = new Set<ClusterSpares>();
let refillTimer: ReturnType<typeof setTimeout> | undefined;
/** Counts the plans to refill. Only the latest one is in effect. */
let planNumber = 0;

/**
 * Jest loads this module again for each test file, with new globals. The spares are stored on a built-in class, which those
 * copies share, so that each file does not leave its own behind.
 */
function sharedSpares(): SpareProcesses {
  const holder: typeof ChildProcess & { [SHARED_SPARES]?: SpareProcesses } = ChildProcess;
  if (holder[SHARED_SPARES] === undefined) {
    const spares = new SpareProcesses();
    holder[SHARED_SPARES] = spares;
    // A spare that is still loading would notice the exit only afterwards.
    process.once('exit', () => spares.discardAll());
  }
  return holder[SHARED_SPARES];
}

/** The use of spares by one test cluster, from its start until `close`. */
export class ClusterSpares {
  readonly launcher: NodeLauncher;
  readonly #spares = sharedSpares();
  readonly #command: () => NodeCommand;
  readonly #wanted: number;
  #isHeld = true;

  /** Starts the processes that the cluster lacks, so that they load while its directory and ports are prepared. */
  constructor(entryPath: string, nodes: number) {
    const options = { entryPath, hasDefaultHeap: true, spares: this.#spares };
    this.launcher = createChildProcessLauncher(options);
    this.#command = () => commandOf(options);
    this.#wanted = Math.min(nodes + 1, SPARES_MAX);
    this.#fill(nodes);
    clusters.add(this);
    this.#plan();
  }

  /** Keeps spares from loading until `release`. */
  hold(): void {
    if (!clusters.has(this)) return;
    this.#isHeld = true;
    this.#spares.discardLoading();
    this.#plan();
  }

  release(): void {
    if (!clusters.has(this)) return;
    this.#isHeld = false;
    this.#plan();
  }

  close(): void {
    if (clusters.delete(this)) this.#plan();
  }

  /** Replaces the missing spares: all at the same time if no cluster is running, and otherwise one by one. */
  #plan(): void {
    // A runner terminates its worker threads without notice, and their children remain zombies until the runner exits.
    if (!isMainThread) return;
    const plan = ++planNumber;
    clearTimeout(refillTimer);
    if ([...clusters].some((cluster) => cluster.#isHeld)) return;
    const addNext = (): void => {
      const command = this.#command();
      if (plan === planNumber && this.#spares.count(command) < this.#wanted)
        this.#spares.add(command, addNext);
    };
    const isIdle = clusters.size === 0;
    refillTimer = setTimeout(isIdle ? () => this.#fill(this.#wanted) : addNext, isIdle ? 0 : QUIET_MS);
    refillTimer.unref();
  }

  #fill(count: number): void {
    const command = this.#command();
    for (let missing = count - this.#spares.count(command); missing > 0; missing--) this.#spares.add(command);
  }
}
