// Tracks which node acknowledges the requests of a group of clients.

import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClientRoute } from '../../analysis/model/cluster-view.ts';

export class RouteTracker {
  #nodeId: NodeId | null = null;
  /** When the first request after the latest acknowledgement was sent. */
  #sentAt: number | null = null;

  sent(): void {
    this.#sentAt ??= performance.now();
  }

  acknowledged(nodeId: NodeId | null): void {
    this.#nodeId = nodeId ?? this.#nodeId;
    this.#sentAt = null;
  }

  report(pace = 1): { route?: ClientRoute } {
    if (this.#nodeId === null) return {};
    const isWaiting =
      this.#sentAt !== null && performance.now() - this.#sentAt >= durationsOf({ pace }).writeMs;
    return { route: { nodeId: this.#nodeId, isWaiting } };
  }
}
