// Ends the faults of all nodes and of all clients' links.

import type { ManagedNode } from '../../cluster/local/managed-node.ts';
import type { Stepper } from '../../cluster/local/stepper.ts';
import type { ClientFaults } from './client-faults.ts';
import { throwFailures } from './error-text.ts';
import type { KillPoints } from './kill-points.ts';

interface HealedCluster {
  readonly cluster: { readonly nodes: readonly ManagedNode[] };
  readonly stepper: Stepper;
  readonly killPoints: KillPoints;
  readonly clientFaults: ClientFaults;
  readonly isSandbox: boolean;
}

/** Rejects with the failures of `healNode`. Held requests are released last, so that the nodes can commit them. */
export async function healCluster(
  { cluster, stepper, killPoints, clientFaults, isSandbox }: HealedCluster,
  healNode: (node: ManagedNode) => Promise<void>,
): Promise<void> {
  killPoints.heal();
  const disarmed = clientFaults.disarm('the cluster was healed');
  for (const node of cluster.nodes) node.wake();
  if (stepper.isOn && !isSandbox) await stepper.leave();
  const healing: Promise<void>[] = [];
  for (const node of cluster.nodes) {
    healing.push(healNode(node));
    // A start sends messages, whose order must not depend on which process is faster.
    if (stepper.isOn) await Promise.allSettled(healing);
  }
  if (stepper.isOn) await stepper.quiesce();
  const outcomes = await Promise.allSettled(healing);
  await disarmed;
  await clientFaults.release();
  throwFailures(outcomes);
}
