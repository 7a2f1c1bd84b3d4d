// Decides when the test clusters of this process get spare node processes. A cluster that stops returns its processes, so
// only those that have exited are replaced. A new spare uses a core while it loads, so none starts between a cluster's first
// fault and its heal or stop, when a test may be measuring a failover.
import { ChildProcess } from 'node:child_process';
import { isMainThread } from 'node:worker_threads';
import { commandOf, createChildProcessLauncher } from '../cluster/local/child-process-launcher.ts';
import type { NodeCommand } from '../cluster/local/node-command.ts';
import type { NodeLauncher } from '../cluster/local/node-launcher.ts';
import { SPARES_MAX, SpareProcesses } from '../cluster/local/spare-processes.ts';

/** Many tests inject a fault right after the start or a heal, while a new spare would still be loading. */
const QUIET_MS = 100;

const SHARED_SPARES = Symbol.for('quorumlab.reusedProcesses');

const clusters = new Set<ClusterSpares>();
let refillTimer: ReturnType<typeof setTimeout> | undefined;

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
  readonly #nodes: number;
  #isHeld = true;
  #isStopping = false;

  /** Starts the processes that the cluster lacks, so that they load while its directory and ports are prepared. */
  constructor(entryPath: string, nodes: number) {
    const options = { entryPath, hasDefaultHeap: true, spares: this.#spares };
    this.launcher = createChildProcessLauncher({
      ...options,
      reusesProcesses: () => this.#isStopping && isMainThread,
    });
    this.#command = () => commandOf(options);
    this.#nodes = nodes;
    // Where one cluster follows another, the replacement of a killed process loads while the next cluster runs.
    const isLater = this.#spares.count(this.#command()) > 0;
    this.#fill(isLater ? Math.max(nodes, this.#wanted) : nodes);
    clusters.add(this);
    this.#plan();
  }

  /** Keeps spares from starting until `release`. */
  hold(): void {
    if (!clusters.has(this)) return;
    this.#isHeld = true;
    this.#plan();
  }

  release(): void {
    if (!clusters.has(this)) return;
    this.#isHeld = false;
    this.#plan();
  }

  /** From now on, the kill of a node returns its process to the spares. */
  beginStop(): void {
    this.#isStopping = true;
    this.hold();
  }

  /** Call it when the nodes have ended. */
  close(): void {
    if (clusters.delete(this)) this.#plan();
  }

  /** The processes of the next cluster and of one restart. */
  get #wanted(): number {
    return Math.min(this.#nodes + 1, SPARES_MAX);
  }

  /** Keeps one spare for a restart while a cluster runs, and otherwise replaces all that are missing. */
  #plan(): void {
    // A runner terminates its worker threads without notice, and their children remain zombies until the runner exits.
    if (!isMainThread) return;
    clearTimeout(refillTimer);
    if ([...clusters].some((cluster) => cluster.#isHeld)) return;
    const isIdle = clusters.size === 0;
    refillTimer = setTimeout(() => this.#fill(isIdle ? this.#wanted : 1), isIdle ? 0 : QUIET_MS);
    refillTimer.unref();
  }

  #fill(count: number): void {
    const command = this.#command();
    for (let missing = count - this.#spares.count(command); missing > 0; missing--) this.#spares.add(command);
  }
}
