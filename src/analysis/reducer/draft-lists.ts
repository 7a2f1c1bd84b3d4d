// The lists of a view while a batch is applied. They are copied only if the batch changes them.
import type { NodeId } from '../../../engine/raft/types.ts';
import type { NodeView } from '../model/cluster-view.ts';
import { reconciled } from '../model/log-progress.ts';

/** A list with a maximum length, newest last. Copied at most once for each batch, and only when it grows. */
export class BoundedList<T> {
  readonly #countMax: number;
  readonly #trim: (items: readonly T[], countMax: number) => readonly T[];
  #items: readonly T[];
  #copy: T[] | null = null;

  constructor(
    items: readonly T[],
    countMax: number,
    trim: (items: readonly T[], countMax: number) => readonly T[] = newest,
  ) {
    this.#items = items;
    this.#countMax = countMax;
    this.#trim = trim;
  }

  push(item: T): void {
    this.#copy ??= [...this.#items];
    this.#copy.push(item);
  }

  replace(position: number, item: T): void {
    this.#copy ??= [...this.#items];
    this.#copy[position] = item;
  }

  /** So far, perhaps more than `done` leaves. */
  get items(): readonly T[] {
    return this.#copy ?? this.#items;
  }

  clear(kept: readonly T[] = []): void {
    this.#items = kept;
    this.#copy = null;
  }

  done(): readonly T[] {
    if (this.#copy === null) return this.#items;
    return this.#copy.length > this.#countMax ? this.#trim(this.#copy, this.#countMax) : this.#copy;
  }
}

/** The nodes by id. Copied at most once for each batch, and only when one changes. */
export class NodeList {
  readonly #before: readonly NodeView[];
  #changed: Map<NodeId, NodeView> | null = null;

  constructor(nodes: readonly NodeView[]) {
    this.#before = nodes;
  }

  get(nodeId: NodeId): NodeView | undefined {
    return this.#changed === null
      ? this.#before.find(({ process }) => process.nodeId === nodeId)
      : this.#changed.get(nodeId);
  }

  /** Null removes it. */
  set(nodeId: NodeId, node: NodeView | null): void {
    this.#changed ??= new Map(this.#before.map((known) => [known.process.nodeId, known]));
    if (node === null) this.#changed.delete(nodeId);
    else this.#changed.set(nodeId, node);
  }

  /** To be called before a node enters a new term, ceases to lead or dies: what nodes say of each other is about the time before. */
  reconcile(): void {
    for (const node of reconciled(this.done())) {
      if (this.get(node.process.nodeId) !== node) this.set(node.process.nodeId, node);
    }
  }

  done(): readonly NodeView[] {
    if (this.#changed === null) return this.#before;
    return [...this.#changed.values()].sort((a, b) => a.process.nodeId - b.process.nodeId);
  }
}

function newest<T>(items: readonly T[], countMax: number): readonly T[] {
  return items.slice(-countMax);
}
