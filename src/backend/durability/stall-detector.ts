// Detects that a cluster has stopped working, however slowly it worked before.
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

export class StallDetector {
  readonly #limitMs: number;
  readonly #controller = new AbortController();
  /** The counters in each node's last status. */
  readonly #counters = new Map<NodeId, string>();
  /** Null unless the detector has been started. */
  #timer: ReturnType<typeof setTimeout> | null = null;

  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  /** Aborts when there has been no progress for the time limit. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  start(): void {
    this.stop();
    this.#timer = setTimeout(() => this.#controller.abort(), this.#limitMs);
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  noteProgress(): void {
    if (this.#timer !== null) this.start();
  }

  /** A node makes progress if it has started, applied an entry or served a read since its last status. */
  observe({ nodeId, process, raft, clients }: NodeStatus): void {
    const counters = `${process.pid} ${raft.lastApplied} ${clients.readsTotal}`;
    if (counters !== this.#counters.get(nodeId)) this.noteProgress();
    this.#counters.set(nodeId, counters);
  }
}
