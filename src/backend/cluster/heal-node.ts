// Heals one node. It ends only the faults of earlier actions, so an action that is given during a heal stays in effect.
import type { ManagedNode } from '../../cluster/local/managed-node.ts';
import type { ActionLog } from './action-log.ts';
import type { FaultInjection } from './fault-injection.ts';
import type { KillPoints } from './kill-points.ts';
import type { NodeChanges } from './node-changes.ts';

export interface HealParts {
  actions: ActionLog;
  faults: FaultInjection;
  killPoints: KillPoints;
  changes: NodeChanges;
  start(node: ManagedNode): Promise<void>;
}

/** Begins before it returns, unless the node is starting or exiting. `actionId` is the ID of the heal. */
export async function healNode(parts: HealParts, node: ManagedNode, actionId: number): Promise<void> {
  const { actions, faults, killPoints, changes } = parts;
  const { nodeId } = node;
  if (changes.isRunning(nodeId)) await changes.settled(nodeId);
  if (node.alive && (node.ending || node === killPoints.dyingNode())) await node.gone();
  const mayRun = actions.lastStopOf(nodeId) < actionId;
  if (!node.alive) {
    // The action of a kill point is recorded only at the exit, which can follow the heal.
    const mayStart = mayRun || node.view.exit?.killPoint !== undefined;
    await Promise.all([faults.removeEarlier(node, actionId), mayStart && parts.start(node)]);
    return;
  }
  if (node.view.state === 'paused' && mayRun) node.resume();
  await faults.removeEarlier(node, actionId).catch((error: unknown) => {
    if (node.diskFailure === null && node.alive) throw error;
  });
  // A disk fault can strike just before it is removed.
  if (node.diskFailure !== null) await node.gone().then(() => healNode(parts, node, actionId));
}
