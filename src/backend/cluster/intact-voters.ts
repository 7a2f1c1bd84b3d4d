// Which voters have a log that is whole, also while they are down: a wipe must leave a majority of them.
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';

export class WholeVoters {
  /** The last word of each node. */
  readonly #told = new Map<NodeId, NodeStatus>();
  /** Damage that a node finds only at its next start, and whether that has begun. */
  readonly #hidden = new Map<NodeId, boolean>();

  damaged(nodeId: NodeId): void {
    this.#hidden.set(nodeId, false);
  }

  starting(nodeId: NodeId): void {
    if (this.#hidden.has(nodeId)) this.#hidden.set(nodeId, true);
  }

  heard(status: NodeStatus): void {
    this.#told.set(status.nodeId, status);
    if (this.#hidden.get(status.nodeId) === true) this.#hidden.delete(status.nodeId);
  }

  forget(): void {
    this.#told.clear();
    this.#hidden.clear();
  }

  /** Nodes have told who the members are, and none of them names this one. */
  isOutside(nodeId: NodeId): boolean {
    const named = [...this.#told.values()].flatMap(({ raft }) => {
      const { voters, votersOutgoing, learners } = raft.configuration;
      return [...voters, ...votersOutgoing, ...learners];
    });
    return named.length > 0 && !named.includes(nodeId);
  }

  /** Whether the others are a majority, before and after a change that is under way. `all` vote until a node has told who does. */
  canDoWithout(nodeId: NodeId, all: readonly NodeId[]): boolean {
    const [newest] = [...this.#told.values()].sort(
      (left, right) => right.raft.configurationIndex - left.raft.configurationIndex,
    );
    const { voters = all, votersOutgoing = [] } = newest?.raft.configuration ?? {};
    const isWhole = (id: NodeId) =>
      id !== nodeId && !this.#hidden.has(id) && !this.#told.get(id)?.alarms.includes('refetching');
    return [voters, votersOutgoing].every(
      (side) => side.length === 0 || side.filter(isWhole).length * 2 > side.length,
    );
  }
}
