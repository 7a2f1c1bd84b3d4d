// For `cluster --restart`.

import type { NodeId } from '../../../engine/raft/types.ts';
import type { ManagedNode } from '../../cluster/local/managed-node.ts';

const RESTART_MS_MIN = 200;
const RESTART_MS_MAX = 5_000;
/** After a node has run for so long, its next restart comes quickly again. */
const STABLE_AFTER_MS = 10_000;

/** Restarts nodes that have died. The time before a restart grows while a node dies soon after its start. */
export class Restarts {
  readonly #start: (node: ManagedNode) => Promise<void>;
  readonly #timers = new Set<NodeJS.Timeout>();
  /** For each node, how often in a row it has died soon after its start. */
  readonly #failures = new Map<NodeId, number>();
  readonly #startedAt = new Map<NodeId, number>();

  constructor(start: (node: ManagedNode) => Promise<void>) {
    this.#start = start;
  }

  schedule(node: ManagedNode): void {
    const { nodeId } = node;
    const ranMs = performance.now() - (this.#startedAt.get(nodeId) ?? 0);
    const failures = ranMs > STABLE_AFTER_MS ? 0 : (this.#failures.get(nodeId) ?? 0) + 1;
    this.#failures.set(nodeId, failures);
    const timer = setTimeout(
      () => {
        this.#timers.delete(timer);
        this.#startedAt.set(nodeId, performance.now());
        // If it fails, the listener of the process reports it.
        this.#start(node).catch(() => {});
      },
      Math.min(RESTART_MS_MAX, RESTART_MS_MIN * 2 ** failures),
    );
    this.#timers.add(timer);
  }

  end(): void {
    for (const timer of this.#timers) clearTimeout(timer);
  }
}
