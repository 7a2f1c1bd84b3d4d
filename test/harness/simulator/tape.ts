// Writes a simulation as a tape: the state of each node, each message and fault, and what clients saw.

import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import { type ProcessState, type ProcessView, WIPED } from '../../../engine/protocol/control/process-view.ts';
import type { Message, NodeId } from '../../../engine/raft/types.ts';
import type { ClusterItem } from '../../../src/analysis/model/cluster-view.ts';
import { TAPE_VERSION, type TapeLine } from '../../../src/analysis/model/recording-line.ts';
import { TapeWriter } from '../../../src/analysis/recording/writer.ts';
import { TimedSamples } from '../../../src/analysis/reducer/timed-samples.ts';
import type { HistoryEntry } from '../../../src/checkers/linearizability/history.ts';
import { TIME_PER_MS } from '../../../src/sandbox/memory/world.ts';
import { sumOfState } from './checkers/final-state.ts';
import type { SimulatedNode } from './node.ts';
import { CLOCK_BEGIN, FAULT_KINDS, type FaultKind } from './plan.ts';

const LOOK_INTERVAL_MS = 50;

export interface SimulationTapeOptions {
  seed: number;
  /** Simulated time. */
  now: () => number;
  nodes: readonly SimulatedNode[];
}

type Write = (line: object) => void;

/** Null without `write`. */
export function tapeOf(write: Write | undefined, options: SimulationTapeOptions): SimulationTape | null {
  return write === undefined ? null : new SimulationTape(write, options);
}

export class SimulationTape {
  readonly #put: Write;
  readonly #options: SimulationTapeOptions;
  readonly #writer = new TapeWriter(CLOCK_BEGIN);
  readonly #samples = new TimedSamples();
  readonly #states = new Map<NodeId, ProcessState>();
  #lookedAt = Number.NEGATIVE_INFINITY;

  constructor(put: Write, options: SimulationTapeOptions) {
    this.#put = put;
    this.#options = options;
    const nodes = options.nodes.filter(({ isDeployed }) => isDeployed).map(({ id }) => String(id));
    const header = { tape: TAPE_VERSION, title: `seed ${options.seed}`, source: 'simulator', nodes };
    put({ ...header, startedAt: CLOCK_BEGIN });
  }

  /** To be called after each step. Writes which nodes are alive, and every LOOK_INTERVAL_MS the status of each. */
  update(isDue = this.#t - this.#lookedAt >= LOOK_INTERVAL_MS): void {
    if (isDue) this.#lookedAt = this.#t;
    for (const node of this.#options.nodes) {
      const state = stateOf(node);
      if (state !== (this.#states.get(node.id) ?? 'stopped')) {
        this.#states.set(node.id, state);
        this.#add({ type: 'process', process: this.#processOf(node, state) });
      }
      if (!isDue || state !== 'running') continue;
      const { status } = node;
      if (status !== null) this.#add({ type: 'status', status: { ...status, at: this.#now } });
    }
  }

  events(events: readonly NodeEvent[]): void {
    for (const event of events) {
      // Each message is told by the network.
      if (event.event.type !== 'messages') this.#add({ type: 'event', event: { ...event, at: this.#now } });
    }
  }

  fault(kind: FaultKind, detail: string, node: NodeId): void {
    const name = kind.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
    // Bare figures tell a reader nothing.
    const fault = /[a-z]/.test(detail) ? `${name}: ${detail}` : FAULT_KINDS[kind];
    const begun = fault.replace(/: over$/, '');
    this.#write({
      ...(node > 0 && { n: String(node) }),
      fault: begun,
      ...(begun !== fault && { over: true }),
    });
  }

  /** What a checker has found. The run ends here, so the nodes tell once more how they are. */
  violation(violation: string): void {
    this.update(true);
    this.#write({ violation });
  }

  readonly message = (what: 'sent' | 'received' | 'lost', id: number, message: Message): void => {
    const { type, from, to, ...body } = message;
    if (what === 'lost') this.#write({ lost: id });
    else if (what === 'received') this.#write({ n: String(to), recv: id });
    else this.#write({ n: String(from), send: id, to: String(to), type, body: withoutData(body) });
  };

  /** Writes a checksum of what each node holds. */
  states(nodes: readonly SimulatedNode[]): void {
    this.update(true);
    for (const { id, raft, keyspace } of nodes) {
      this.#write({ n: String(id), applied: raft.lastApplied, state: String(sumOfState(keyspace)) });
    }
  }

  /** `entries`: with simulated times. */
  clients(entries: readonly HistoryEntry[]): void {
    for (const { time = 0, ...entry } of entries) {
      this.#put({ t: time / TIME_PER_MS, ...entry });
    }
  }

  get #t(): number {
    return this.#options.now() / TIME_PER_MS;
  }

  get #now(): number {
    return CLOCK_BEGIN + this.#t;
  }

  #add(item: ClusterItem): void {
    const line = this.#writer.line(item, this.#now);
    if (line !== null) this.#put(line);
    const sample = this.#samples.after(item, this.#now);
    if (sample !== null) this.#add(sample);
  }

  #write(line: Omit<TapeLine, 't'> & Record<string, unknown>): void {
    this.#put({ t: this.#t, ...line });
  }

  #processOf({ id, life }: SimulatedNode, state: ProcessState): ProcessView {
    const at = this.#now;
    const reason = state === 'stopped' ? WIPED : 'killed by the simulator';
    const exit = state === 'stopped' || state === 'crashed' ? { code: null, signal: null, reason, at } : null;
    const nowhere = { clientAddress: '', peerAddress: '', dataDir: '' };
    return { nodeId: id, state, pid: 1, ...nowhere, restarts: life, exit, at };
  }
}

function stateOf({ isDeployed, isRunning, isUp, isPaused }: SimulatedNode): ProcessState {
  // A node that leaves loses its disk.
  if (!isDeployed) return 'stopped';
  if (!isRunning) return 'crashed';
  if (isPaused) return 'paused';
  return isUp ? 'running' : 'starting';
}

/** Bytes stay out of it: of entries their number, of chunks their length. */
function withoutData(body: object): object {
  const counted = Object.entries(body).map(([name, value]: [string, unknown]) => [
    name,
    Array.isArray(value) || value instanceof Uint8Array ? value.length : value,
  ]);
  return Object.fromEntries(counted) as object;
}
