// Who votes on another program's tape: the nodes of its header and those that join, or whoever a line with `voters` names.
import { profileOf } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterItem } from '../model/cluster-view.ts';

export class ForeignVoters {
  /** In the header. */
  readonly listed: readonly NodeId[];
  #voters: readonly NodeId[];
  /** Stands in for the index of a configuration, which such a tape does not tell: of two statuses, it shows the newer. */
  #changes = 0;

  constructor(listed: readonly NodeId[]) {
    this.listed = listed;
    this.#voters = listed;
  }

  get count(): number {
    return this.#voters.length;
  }

  add(nodeId: NodeId): void {
    this.set([...this.#voters, nodeId]);
  }

  set(ids: readonly NodeId[]): void {
    const voters = [...new Set(ids)].sort((left, right) => left - right);
    if (voters.length === this.count && voters.every((id) => this.#voters.includes(id))) return;
    this.#voters = voters;
    this.#changes++;
  }

  /** Before the statuses of a whole picture are given to `continueFrom`. */
  forget(): void {
    this.#voters = this.listed;
    this.#changes = 0;
  }

  continueFrom(status: NodeStatus): void {
    if (!profileOf(status).isPartial || status.raft.configurationIndex <= this.#changes) return;
    this.#voters = status.raft.configuration.voters;
    this.#changes = status.raft.configurationIndex;
  }

  /** Brings the `statuses` of living nodes up to date, and returns those that were not. */
  tell(
    statuses: Map<NodeId, NodeStatus>,
    processes: ReadonlyMap<NodeId, ProcessView>,
    at: number,
  ): ClusterItem[] {
    if (this.#changes === 0) return [];
    return [...statuses.values()].flatMap((before) => {
      const { nodeId, raft } = before;
      const state = processes.get(nodeId)?.state;
      const isLiving = state === 'running' || state === 'paused';
      if (!isLiving || !profileOf(before).isPartial || raft.configurationIndex === this.#changes) return [];
      const configuration = { ...raft.configuration, voters: this.#voters };
      const status = { ...before, at, raft: { ...raft, configuration, configurationIndex: this.#changes } };
      statuses.set(nodeId, status);
      return { type: 'status', status };
    });
  }
}
