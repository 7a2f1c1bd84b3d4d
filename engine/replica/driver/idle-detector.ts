// Detects when a node's status stops changing, so that the node can wake and report less often.
import type { Raft } from '../../raft/raft.ts';
import type { ClientCounters } from '../../server/requests/client-counters.ts';
import type { EventRecorder } from './event-recorder.ts';

export interface IdleDetectorOptions {
  raft: Raft;
  counters: ClientCounters;
  events: Pick<EventRecorder, 'sequence'>;
  /** The time without activity after which the node is idle. The default is one second. */
  idleAfterMs?: number | undefined;
  /** Called when the node stops being idle. */
  onActive: (() => void) | undefined;
}

const IDLE_AFTER_MS = 1000;

export class IdleDetector {
  readonly #options: IdleDetectorOptions;
  /** A sum of counters that changes with every entry, request and event. */
  #activity = -1;
  #activeAt = 0;
  #isIdle = false;

  constructor(options: IdleDetectorOptions) {
    this.#options = options;
  }

  get isIdle(): boolean {
    return this.#isIdle;
  }

  /** Call this whenever the node has done work. A node whose election timer is running down is not idle. */
  observe(now: number): void {
    const { raft, counters, events, onActive, idleAfterMs = IDLE_AFTER_MS } = this.#options;
    const requests = counters.readsTotal + counters.errorsTotal + counters.redirectsTotal;
    const activity = raft.log.lastIndex + raft.lastApplied + requests + events.sequence;
    const isHeartbeatOverdue = raft.role !== 'leader' && raft.idleTicks <= 0;
    if (activity !== this.#activity || isHeartbeatOverdue) this.#activeAt = now;
    this.#activity = activity;
    const wasIdle = this.#isIdle;
    this.#isIdle = now - this.#activeAt >= idleAfterMs;
    if (wasIdle && !this.#isIdle) onActive?.();
  }
}
