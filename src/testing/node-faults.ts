// The faults of a test cluster that take a target. The supervisor injects and records them, as it does for the window.
import {
  isNamedDiskFault,
  LINK_EFFECTS,
  type LinkEffect,
  NAMED_DISK_FAULTS,
  namedDiskFault,
} from '../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../engine/raft/types.ts';
import type { Supervisor } from '../backend/cluster/supervisor.ts';

export interface NodeFault {
  /** The process states in which a node can have the fault. */
  states: readonly string[];
  inject(supervisor: Supervisor, nodeIds: readonly NodeId[]): Promise<unknown>;
}

const RUNNING = ['running'];
const ANY_STATE = ['running', 'paused', 'crashed', 'stopped'];

/** Injects the fault into all nodes at the same time. */
function onEach(
  states: readonly string[],
  inject: (supervisor: Supervisor, nodeId: NodeId) => Promise<unknown>,
): NodeFault {
  return {
    states,
    inject: (supervisor, nodeIds) => Promise.all(nodeIds.map((id) => inject(supervisor, id))),
  };
}

export const KILL: NodeFault = {
  states: ['running', 'paused', 'starting'],
  inject: (supervisor, nodeIds) => supervisor.kill(...nodeIds),
};
export const PAUSE: NodeFault = {
  states: RUNNING,
  inject: (supervisor, nodeIds) => supervisor.pause(...nodeIds),
};
export const CORRUPT_RECORD = onEach(ANY_STATE, (supervisor, id) => supervisor.corruptRecord(id, {}));

/** No node starts until all have stopped, so a restart of all nodes is a start of the cluster, with its first election. */
export const RESTART: NodeFault = {
  states: ANY_STATE,
  inject(supervisor, nodeIds) {
    let allStopped: Promise<unknown> | undefined;
    const untilAllStopped = async (): Promise<void> => {
      allStopped ??= Promise.all(nodeIds.map((id) => supervisor.cluster.node(id).gone()));
      await allStopped;
    };
    return Promise.all(nodeIds.map((id) => supervisor.restart(id, untilAllStopped)));
  },
};

export const WIPE: NodeFault = {
  states: ANY_STATE,
  async inject(supervisor, [nodeId, other]) {
    if (nodeId === undefined || other !== undefined)
      throw new RangeError('Only one node can be wiped. To delete all data, start a new cluster.');
    await supervisor.wipe(nodeId);
  },
};

/** The node's ID is the seed, so that a test tears the same writes in every run. */
export const CUT_POWER = onEach(RUNNING, (supervisor, id) => supervisor.powerCut(id, id));

export const CUT_OFF: NodeFault = {
  states: RUNNING,
  async inject({ faults, nodeIds: members }, nodeIds) {
    const others = members.filter((id) => !nodeIds.includes(id));
    const groups = [...nodeIds.map((id) => [id]), others].filter(({ length }) => length > 0);
    if (groups.length > 1) await faults.partition(groups);
  },
};

export function diskFault(name: string, delayMs?: number): NodeFault {
  if (!isNamedDiskFault(name)) {
    const names = Object.keys(NAMED_DISK_FAULTS).join(', ');
    throw new RangeError(`unknown disk fault ${JSON.stringify(name)}; valid faults: ${names}`);
  }
  return {
    states: RUNNING,
    inject: ({ faults }, nodeIds) => faults.applyDisk(nodeIds, namedDiskFault(name, delayMs)),
  };
}

export function slowDisk(delayMs: number): NodeFault {
  return diskFault('sync-delay', checkedDelay(delayMs));
}

export function slowLinks(delayMs: number): NodeFault {
  return linkFault(LINK_EFFECTS.delay.of(checkedDelay(delayMs)));
}

export function dropMessages(percent: number): NodeFault {
  if (typeof percent !== 'number' || !(percent >= 0 && percent <= 100))
    throw new RangeError(`the share of messages must be a percentage from 0 to 100, not ${percent}`);
  return linkFault(LINK_EFFECTS.loss.of(percent));
}

/** Applies the effect to every link of the nodes, and to a link between two of them only once. */
function linkFault(effect: LinkEffect): NodeFault {
  return {
    states: RUNNING,
    async inject({ faults, nodeIds: members }, nodeIds) {
      const links = nodeIds.flatMap((nodeId) =>
        members
          .filter((id) => id > nodeId || !nodeIds.includes(id))
          .map((peer) => ({
            nodeId,
            fault: { id: `${effect.kind}-n${peer}`, peer, direction: 'both', effect } as const,
          })),
      );
      if (links.length > 0) await faults.applyLinks(links);
    },
  };
}

/** A test that slows nothing by mistake would pass. */
function checkedDelay(delayMs: number): number {
  if (Number.isFinite(delayMs) && delayMs >= 0) return delayMs;
  throw new TypeError(`the delay must be a non-negative number of milliseconds, not ${delayMs}`);
}
