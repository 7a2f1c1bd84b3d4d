// Damages a node's files on request: corrupts a log record, or empties the data directory.

import type { CorruptedRecord } from '../../cluster/local/corrupt-record.ts';
import type { LocalCluster } from '../../cluster/local/local-cluster.ts';
import type { ManagedNode } from '../../cluster/local/managed-node.ts';
import type { ActionLog } from './action-log.ts';
import type { DamageTracker } from './damage-tracker.ts';
import type { NodeChanges } from './node-changes.ts';

interface InjectionParts {
  cluster: LocalCluster;
  damage: DamageTracker;
  changes: NodeChanges;
  actions: ActionLog;
}

export class DamageInjection {
  readonly #parts: InjectionParts;
  readonly #beingWiped = new Set<ManagedNode>();

  constructor(parts: InjectionParts) {
    this.#parts = parts;
  }

  async corruptRecord(node: ManagedNode, index: number | undefined, seed: number): Promise<CorruptedRecord> {
    const { damage, changes, actions } = this.#parts;
    const { nodeId, name } = node;
    const flip = () =>
      changes.run(nodeId, async (mustGoOn) => {
        const flipped = await node.corruptRecord({ index, seed, anyEntry: damage.isSandbox() });
        mustGoOn();
        damage.corrupted(nodeId, flipped);
        return flipped;
      });
    const request = { kind: 'corrupt', nodeIds: [nodeId] } as const;
    return actions
      .run(request, flip, (record) => ({
        ...request,
        record: { ...record, wasRunning: node.alive },
      }))
      .catch((error: Error) => {
        throw new Error(`Could not corrupt a record on ${name}: ${error.message}`);
      });
  }

  async wipe(node: ManagedNode): Promise<void> {
    const { cluster, damage, changes, actions } = this.#parts;
    const { nodeId } = node;
    this.#requireIntactMajority(node);
    this.#beingWiped.add(node);
    const wipe = () =>
      changes.run(nodeId, async (mustGoOn) => {
        if (node.alive) node.kill();
        await node.gone();
        mustGoOn();
        cluster.folder.wipe(nodeId);
        node.noteWiped();
        damage.wiped(nodeId);
      });
    await actions.run({ kind: 'wipe', nodeIds: [nodeId] }, wipe).finally(() => this.#beingWiped.delete(node));
  }

  /** Throws unless a majority keeps its data when `node` is wiped. */
  #requireIntactMajority(node: ManagedNode): void {
    const { cluster, damage } = this.#parts;
    const { nodes, folder } = cluster;
    // One that was never taken in has nothing to remember, and will never catch up.
    const members = nodes.filter((other) => other !== node && !damage.isOutside(other.nodeId));
    for (const other of members) cluster.requireStartable(other);
    const forgetful = members.filter(
      (other) => this.#beingWiped.has(other) || !folder.hasMemory(other.nodeId),
    );
    if (forgetful.length === 0) {
      const nodeIds = nodes.map(({ nodeId }) => nodeId);
      if (damage.canDoWithout(node.nodeId, nodeIds)) return;
      throw new Error(
        `Cannot wipe ${node.name}: no majority with intact data would remain, and the cluster would be permanently unavailable. Add a voter first, restart damaged nodes and let them catch up, or reset the cluster.`,
      );
    }
    throw new Error(
      `Cannot wipe ${node.name} while ${forgetful.map(({ name }) => name).join(' and ')} ${forgetful.length === 1 ? 'is' : 'are'} recovering lost data: no majority would ` +
        'have the acknowledged writes. Wait for the recovery to complete, or reset the cluster.',
    );
  }
}
