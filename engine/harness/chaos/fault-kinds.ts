// The kinds of faults of a chaos run: what each does, how often it comes, and what the cluster may lose by it. Those of
// disks come from the catalogue, under its names: a new one there is drawn here.
import {
  BEARABLE_DISK_FAULTS,
  diskFaultCost,
  diskFaultWords,
  isNamedDiskFault,
  type NamedDiskFault,
  namedDiskFault,
} from '../../protocol/control/faults.ts';

/**
 * What a fault does to the cluster while it is in force:
 * - `nuisance`: everything goes on, but slower.
 * - `node`: one node cannot take part. Writes must go on with the others.
 * - `cluster`: there is no majority. Writes may stop, but none that was acknowledged may be lost.
 * - `memory`: a node has lost data on its disk. The other nodes must have theirs.
 */
export type FaultCost = 'nuisance' | 'node' | 'cluster' | 'memory';

interface FaultDescription {
  cost: FaultCost;
  /** How often it is chosen, compared with the others. */
  weight: number;
  /** It lasts from `min` to less than `max` milliseconds. 0 to 1 for faults that are over at once. */
  durationMs: readonly [min: number, max: number];
  what: string;
}

const CLUSTER_FAULTS = {
  kill: { cost: 'node', weight: 5, durationMs: [100, 2500], what: 'SIGKILL, and a start later' },
  stop: { cost: 'node', weight: 1, durationMs: [100, 1500], what: 'a graceful stop, and a start later' },
  pause: { cost: 'node', weight: 4, durationMs: [200, 3000], what: 'SIGSTOP, later SIGCONT' },
  powerCut: {
    cost: 'node',
    weight: 5,
    durationMs: [100, 2500],
    what: 'what was not synced is dropped and torn, and the process dies',
  },
  killAll: { cost: 'cluster', weight: 1, durationMs: [50, 800], what: 'SIGKILL of all nodes at once' },
  powerCutAll: { cost: 'cluster', weight: 2, durationMs: [50, 800], what: 'a power cut of all at once' },
  isolate: { cost: 'node', weight: 3, durationMs: [300, 4000], what: 'one node alone' },
  oneWay: {
    cost: 'node',
    weight: 3,
    durationMs: [300, 4000],
    what: 'one node hears nothing, or is not heard',
  },
  bridge: {
    cost: 'node',
    weight: 2,
    durationMs: [300, 4000],
    what: 'two nodes see each other only over a third',
  },
  flap: {
    cost: 'node',
    weight: 2,
    durationMs: [500, 4000],
    what: 'one node is cut off and joined again and again',
  },
  shatter: { cost: 'cluster', weight: 1, durationMs: [300, 1500], what: 'every node alone' },
  slowLinks: { cost: 'nuisance', weight: 2, durationMs: [500, 5000], what: 'messages of one node take long' },
  lossyLinks: { cost: 'nuisance', weight: 2, durationMs: [500, 5000], what: 'messages of one node get lost' },
  corrupt: {
    cost: 'memory',
    weight: 2,
    durationMs: [100, 1000],
    what: 'a bit flips in the log of a stopped node',
  },
  wipe: {
    cost: 'memory',
    weight: 1,
    durationMs: [100, 1000],
    what: 'a follower is stopped and its folder emptied',
  },
  snapshot: { cost: 'nuisance', weight: 2, durationMs: [0, 1], what: 'a snapshot is asked for' },
  member: {
    cost: 'nuisance',
    weight: 2,
    durationMs: [500, 5000],
    what: 'a node joins, gets a vote, and is removed again',
  },
  transfer: { cost: 'nuisance', weight: 2, durationMs: [0, 1], what: 'the leader is asked to hand over' },
} as const satisfies Record<string, FaultDescription>;

export type ChaosFault = keyof typeof CLUSTER_FAULTS | NamedDiskFault;

export const CHAOS_FAULT_KINDS: readonly ChaosFault[] = [
  ...(Object.keys(CLUSTER_FAULTS) as (keyof typeof CLUSTER_FAULTS)[]),
  ...BEARABLE_DISK_FAULTS,
];

export function isChaosFault(name: string): name is ChaosFault {
  return CHAOS_FAULT_KINDS.some((kind) => kind === name);
}

export function describeFault(kind: ChaosFault): FaultDescription {
  if (!isNamedDiskFault(kind)) return CLUSTER_FAULTS[kind];
  const fault = namedDiskFault(kind);
  const cost = ({ time: 'nuisance', service: 'node', process: 'node', data: 'memory' } as const)[
    diskFaultCost(fault)
  ];
  return { cost, weight: 1, durationMs: [200, 3000], what: `one node's disk: ${diskFaultWords(fault)}` };
}
