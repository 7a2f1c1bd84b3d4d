// Fills the disks of simulated nodes temporarily. In the `disk` theme, a disk also fills as a snapshot or an election begins.

import type { Random } from '../../../engine/platform/random.ts';
import type { NodeId, RaftEvent } from '../../../engine/raft/types.ts';
import type { World } from '../../../src/sandbox/memory/world.ts';
import type { SimulatedNode } from './node.ts';
import type { SimulationPlan } from './plan.ts';

export interface FullDisksOptions {
  world: Pick<World, 'schedule'> & {
    nodes: readonly SimulatedNode[];
    happened: (kind: 'noSpace', node: NodeId, detail: string) => void;
  };
  plan: SimulationPlan;
  random: Random;
  /** Whether the safety phase is over. */
  isStopped: () => boolean;
  /** Calls `end` after a random number of ticks, unless the safety phase is over by then. */
  endAfter: (ticks: readonly [number, number], end: () => void) => void;
}

const SNAPSHOT_CHANCE = 0.15;
const ELECTION_CHANCE = 0.3;
/** The simulated time of a few disk calls, so that any write of a snapshot can be the first to fail. */
const SNAPSHOT_DELAY_MAX = 6;

export class FullDisks {
  readonly #options: FullDisksOptions;

  constructor(options: FullDisksOptions) {
    this.#options = options;
  }

  fill(node: SimulatedNode | null, detail = 'the disk is full'): void {
    const { world, endAfter, isStopped } = this.#options;
    if (node === null || node.disk.isFull || isStopped()) return;
    node.disk.isFull = true;
    world.happened('noSpace', node.id, detail);
    endAfter([10, 150], () => {
      world.happened('noSpace', node.id, 'there is room again');
      node.disk.isFull = false;
    });
  }

  /** Called when the node creates the file of a snapshot that it takes or receives. */
  snapshotBegun(node: SimulatedNode): void {
    const { world, random } = this.#options;
    if (!this.#strikes(SNAPSHOT_CHANCE)) return;
    const fill = (): void => this.fill(node, 'the disk is full during a snapshot');
    world.schedule(random.below(SNAPSHOT_DELAY_MAX), 'fault', fill);
  }

  /** May fill the disk of a candidate or a voter before it stores the new term. */
  eventHappened(event: RaftEvent): void {
    const { world, random } = this.#options;
    if (event.type !== 'electionStarted' || event.preVote || !this.#strikes(ELECTION_CHANCE)) return;
    const deployed = world.nodes.filter((node) => node.isDeployed);
    this.fill(random.pick(deployed), 'the disk is full during an election');
  }

  #strikes(chance: number): boolean {
    const { plan, random } = this.#options;
    return plan.theme === 'disk' && plan.faults.has('noSpace') && random.chance(chance);
  }
}
