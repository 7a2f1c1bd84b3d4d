// The kinds of faults of a chaos run: what each does, how often it comes, and what the cluster may lose by it. Those of
// disks come from the catalogue, under its names: a new one there is drawn here.
import {
  BEARABLE_DISK_FAULTS,
  diskFaultCost,
  diskFaultWords,
  isNamedDiskFault,
  type NamedDiskFault,
  namedDiskFault,
} from '../../../engine/protocol/control/faults.ts';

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
  kill: { cost: 'node', weight: 5, durationMs: [100, 2500], what: 'send SIGKILL to a node, then restart it' },
  stop: { cost: 'node', weight: 1, durationMs: [100, 1500], what: 'stop a node gracefully, then restart it' },
  pause: {
    cost: 'node',
    weight: 4,
    durationMs: [200, 3000],
    what: 'pause a node with SIGSTOP, then resume it',
  },
  powerCut: {
    cost: 'node',
    weight: 5,
    durationMs: [100, 2500],
    what: 'kill a node, and drop or tear the writes that it has not fsynced',
  },
  killAll: { cost: 'cluster', weight: 1, durationMs: [50, 800], what: 'send SIGKILL to all nodes' },
  powerCutAll: { cost: 'cluster', weight: 2, durationMs: [50, 800], what: 'cut the power of all nodes' },
  isolate: { cost: 'node', weight: 3, durationMs: [300, 4000], what: 'isolate one node' },
  oneWay: {
    cost: 'node',
    weight: 3,
    durationMs: [300, 4000],
    what: "drop a node's incoming or outgoing messages",
  },
  bridge: {
    cost: 'node',
    weight: 2,
    durationMs: [300, 4000],
    what: 'cut the link between two nodes that both reach a third',
  },
  flap: {
    cost: 'node',
    weight: 2,
    durationMs: [500, 4000],
    what: 'isolate and reconnect one node repeatedly',
  },
  shatter: { cost: 'cluster', weight: 1, durationMs: [300, 1500], what: 'isolate every node' },
  slowLinks: { cost: 'nuisance', weight: 2, durationMs: [500, 5000], what: 'delay the messages of one node' },
  lossyLinks: {
    cost: 'nuisance',
    weight: 2,
    durationMs: [500, 5000],
    what: 'drop some messages of one node',
  },
  corrupt: {
    cost: 'memory',
    weight: 2,
    durationMs: [100, 1000],
    what: 'flip a bit in the log of a stopped node',
  },
  wipe: {
    cost: 'memory',
    weight: 1,
    durationMs: [100, 1000],
    what: 'stop a follower and empty its data directory',
  },
  snapshot: { cost: 'nuisance', weight: 2, durationMs: [0, 1], what: 'request a snapshot' },
  member: {
    cost: 'nuisance',
    weight: 2,
    durationMs: [500, 5000],
    what: 'add a node, promote it, then remove it',
  },
  transfer: { cost: 'nuisance', weight: 2, durationMs: [0, 1], what: 'transfer leadership' },
  fullDiskSnapshot: {
    cost: 'node',
    weight: 1,
    durationMs: [400, 2000],
    what: 'fill the disk of a node as it takes a snapshot',
  },
  fullDiskElection: {
    cost: 'node',
    weight: 1,
    durationMs: [600, 2000],
    what: 'fill the disk of a node, then transfer leadership',
  },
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
  const cost = (
    { time: 'nuisance', snapshot: 'nuisance', service: 'node', process: 'node', data: 'memory' } as const
  )[diskFaultCost(fault)];
  return {
    cost,
    weight: 1,
    durationMs: [200, 3000],
    what: `disk fault on one node: ${diskFaultWords(fault)}`,
  };
}
