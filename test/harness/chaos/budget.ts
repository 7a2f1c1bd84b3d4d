// Decides which faults may be in force at the same time, so that every promise of the store must still hold.
//
//  - Any number of nodes may be down, paused or cut off, even all of them. No acknowledged write may be lost by that.
//  - Data on disk may be damaged or deleted only on a minority of the nodes at a time. A node must have its data back before
//    the next one may lose any.
//  - Writes must go on while a majority is up, connected and able to write. Pauses count only in such times.
import type { FaultCost } from './fault-kinds.ts';

export interface BudgetedFault {
  cost: FaultCost;
  /** The nodes that it affects. */
  nodes: readonly number[];
}

export class FaultBudget {
  readonly #voters: () => readonly number[];
  /** The faults in force, by their numbers. */
  readonly #inForce = new Map<number, BudgetedFault>();
  /** Nodes that have lost data and do not have it back yet. */
  readonly #damaged = new Set<number>();

  constructor(voters: () => readonly number[]) {
    this.#voters = voters;
  }

  /** The largest number of nodes that can fail while the others are still a majority. */
  get minority(): number {
    return Math.floor((this.#voters().length - 1) / 2);
  }

  get damaged(): ReadonlySet<number> {
    return this.#damaged;
  }

  /** Returns why the fault must not happen now, or null when it may. */
  refuses({ cost, nodes }: BudgetedFault): string | null {
    if (cost !== 'memory') return null;
    const others = [...this.#damaged].filter((id) => !nodes.includes(id));
    if (others.length + nodes.length <= this.minority && !nodes.some((id) => this.#damaged.has(id)))
      return null;
    return `n${[...this.#damaged].join(', n')} has not caught up`;
  }

  begin(key: number, fault: BudgetedFault): void {
    this.#inForce.set(key, fault);
    if (fault.cost === 'memory') for (const id of fault.nodes) this.#damaged.add(id);
  }

  end(key: number): void {
    this.#inForce.delete(key);
  }

  /** The node has its lost data back. */
  recovered(id: number): void {
    this.#damaged.delete(id);
  }

  /** True when the faults in force leave a majority that works, so that writes must go on. */
  get isMajorityWell(): boolean {
    const away = new Set<number>(this.#damaged);
    for (const { cost, nodes } of this.#inForce.values()) {
      if (cost === 'cluster') return false;
      if (cost !== 'nuisance') for (const id of nodes) away.add(id);
    }
    return this.#voters().filter((id) => away.has(id)).length <= this.minority;
  }
}
