// Makes sure that only one change of a node is under way at a time, such as a restart or a removal, and that changes stop when
// the cluster is reset.
import type { NodeId } from '../../../engine/raft/types.ts';

export class NodeChanges {
  /** Counts the resets. */
  #generation = 0;
  readonly #running = new Map<NodeId, Promise<unknown>>();
  readonly #onFailed: (nodeId: NodeId) => void;

  constructor(onFailed: (nodeId: NodeId) => void) {
    this.#onFailed = onFailed;
  }

  /** Rejects at once while another change of this node is under way. `mustGoOn`: call it after each wait. */
  async run<Result>(nodeId: NodeId, steps: (mustGoOn: () => void) => Promise<Result>): Promise<Result> {
    if (this.#running.has(nodeId))
      throw new Error(`n${nodeId} is already being started, stopped or modified. Try again in a moment.`);
    const change = steps(this.guard(nodeId));
    this.#running.set(nodeId, change);
    try {
      return await change;
    } catch (error) {
      this.#onFailed(nodeId);
      throw error;
    } finally {
      if (this.#running.get(nodeId) === change) this.#running.delete(nodeId);
    }
  }

  /** Returns a function that throws once the cluster was reset. */
  guard(nodeId: NodeId): () => void {
    const generation = this.#generation;
    return () => {
      if (generation !== this.#generation) {
        throw new Error(
          `The operation was canceled because the cluster was reset; n${nodeId} now belongs to the new cluster.`,
        );
      }
    };
  }

  isRunning(nodeId: NodeId): boolean {
    return this.#running.has(nodeId);
  }

  /** Resolves when no change of this node is under way, also when it has failed. */
  async settled(nodeId: NodeId): Promise<void> {
    await this.#running.get(nodeId)?.catch(() => undefined);
  }

  /** To be called at a reset. Changes that are under way stop at their next check. */
  end(): void {
    this.#generation += 1;
    this.#running.clear();
  }
}
