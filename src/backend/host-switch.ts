// Holds the backend that the windows show, and moves their subscriptions when another one replaces it.
import type { ClusterBatch } from '../analysis/model/cluster-view.ts';
import type { WindowHost } from './backend.ts';

type BatchListener = (batch: ClusterBatch) => void;

export class HostSwitch<Host extends WindowHost = WindowHost> {
  #current: Host;
  readonly #subscriptions = new Map<BatchListener, () => void>();
  readonly #switchListeners = new Set<() => void>();

  constructor(first: Host) {
    this.#current = first;
  }

  get current(): Host {
    return this.#current;
  }

  /** The windows discard their state and show `next`. The previous backend stays open. */
  show(next: Host): void {
    this.#current = next;
    for (const [listener, unsubscribe] of this.#subscriptions) {
      unsubscribe();
      this.#subscriptions.set(listener, next.onBatch(listener));
    }
    for (const listener of this.#switchListeners) listener();
  }

  readonly onBatch = (listener: BatchListener): (() => void) => {
    this.#subscriptions.set(listener, this.#current.onBatch(listener));
    return () => {
      this.#subscriptions.get(listener)?.();
      this.#subscriptions.delete(listener);
    };
  };

  readonly onSwitched = (listener: () => void): (() => void) => {
    this.#switchListeners.add(listener);
    return () => this.#switchListeners.delete(listener);
  };
}
