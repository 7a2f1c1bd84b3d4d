// Sends the batches to the windows. During a fast failover it queues them, because drawing the election competes with
// the election for the CPUs. Only the display waits: the recorder's view and its other subscribers stay current.

import type { Timer } from '../../../engine/client/timer.ts';
import { profileOf } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { type ClusterBatch, type ClusterView, paceOf, timingOf } from '../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import { quorumState } from '../../analysis/model/quorum.ts';

/** The longest time for which the windows wait for a failover. */
const DEFERRAL_MS_MAX = 100;

type BatchListener = (batch: ClusterBatch) => void;

export class WindowQueue {
  readonly #listeners = new Set<BatchListener>();
  readonly #queued: ClusterBatch[] = [];
  /** Set while the batches are queued. */
  #timer: Timer | null = null;
  /** Identifies the leadership whose end was deferred last, because several reports announce the same end. */
  #lostLeadership = '';
  /** True while `defer` reads the view, which makes the recorder send its pending items. */
  #isDeciding = false;

  get isDeferring(): boolean {
    return this.#timer !== null;
  }

  /** Returns the function that unsubscribes. */
  subscribe(listener: BatchListener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  send(batch: ClusterBatch): void {
    this.#queued.push(batch);
    if (!this.isDeferring && !this.#isDeciding) this.resume();
  }

  /**
   * Starts to queue the batches, including the pending one, if the death of `nodeId` causes a fast failover.
   * `readView` returns the view before that death.
   */
  defer(readView: () => ClusterView, nodeId: NodeId): void {
    this.#isDeciding = true;
    try {
      const view = readView();
      const leadership = `${view.clusterId} ${leaderOf(view)?.status?.raft.currentTerm}`;
      if (leadership === this.#lostLeadership || !causesFastFailover(view, nodeId)) return;
      this.#lostLeadership = leadership;
      this.#timer ??= setTimeout(() => this.resume(), DEFERRAL_MS_MAX);
    } finally {
      this.#isDeciding = false;
      if (!this.isDeferring) this.resume();
    }
  }

  /** Sends the queued batches unchanged and in order, and stops queuing. */
  resume(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    for (let batch = this.#queued.shift(); batch !== undefined; batch = this.#queued.shift())
      for (const listener of [...this.#listeners]) listener(batch);
  }

  close(): void {
    this.resume();
    this.#listeners.clear();
  }
}

/** Returns whether the node leads, and the others can replace it in real time without waiting for a timeout. */
function causesFastFailover(view: ClusterView, nodeId: NodeId): boolean {
  const status = leaderOf(view)?.status;
  if (status?.nodeId !== nodeId || view.step !== undefined || paceOf(view) !== undefined) return false;
  // etcd always waits for its election timeout.
  const reactsToClose = !profileOf(status).isPolled && timingOf(view).fastDetection;
  return reactsToClose && quorumState(view, [nodeId]).obstacle === null;
}
