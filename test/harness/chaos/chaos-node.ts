// One node of a chaos run. Several faults may happen to it at the same time, so it can be told anything in any state.

import type { NodeAction } from '../../../engine/protocol/control/control.ts';
import type { NodeFaults } from '../../../engine/protocol/control/faults.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { LocalCluster } from '../../../src/cluster/local/local-cluster.ts';
import type { ManagedNode } from '../../../src/cluster/local/managed-node.ts';

export class ChaosNode {
  readonly id: number;
  /** It has left the cluster for good. */
  isRetired = false;
  /** Set while a fault is in force that can make the process end with this code. */
  expectedCode: number | null = null;
  readonly #cluster: LocalCluster;
  readonly #node: ManagedNode;

  constructor(cluster: LocalCluster, node: ManagedNode) {
    this.#cluster = cluster;
    this.#node = node;
    this.id = node.nodeId;
  }

  get folder(): string {
    return this.#node.view.dataDir;
  }

  get clientAddress(): string {
    return this.#node.view.clientAddress;
  }

  get peerAddress(): string {
    return this.#node.view.peerAddress;
  }

  /** The last status of the running process; null before the first. */
  get status(): NodeStatus | null {
    return this.#node.status;
  }

  get isRunning(): boolean {
    return this.#node.alive;
  }

  /** It was killed or told to stop since its last start. */
  get isEnding(): boolean {
    return this.#node.ending;
  }

  /** It is running, and neither paused nor about to end. */
  get isActive(): boolean {
    return this.#node.view.state === 'running' && !this.isEnding;
  }

  /** Resolves when the node accepts requests. Rejects with the reason when its process ends before. */
  async start(): Promise<void> {
    if (this.isRunning) return;
    this.expectedCode = null;
    await this.#cluster.start(this.#node).catch((error: unknown) => {
      // Another fault may have ended it during its start.
      if (!this.isEnding) throw error;
    });
  }

  /** Sends SIGKILL. Resolves when the process has ended. */
  async kill(): Promise<void> {
    if (!this.isRunning) return;
    this.#node.kill();
    await this.#node.gone();
  }

  /** Removes or damages what was not synced, chosen by the seed. Resolves when the process has ended. */
  async powerCut(seed: number): Promise<void> {
    this.resume();
    await (this.isActive ? this.#node.cutPower(seed) : this.kill());
  }

  /** Stops the node gracefully. */
  async stop(): Promise<void> {
    if (this.isRunning) await this.#node.stop();
  }

  pause(): void {
    if (this.isActive) this.#node.pause();
  }

  resume(): void {
    if (this.#node.view.state === 'paused') this.#node.resume();
  }

  /** Replaces all faults. */
  setFaults(faults: NodeFaults): void {
    this.#order(() => this.#node.setFaults(faults));
  }

  act(action: NodeAction): void {
    this.#order(() => this.#node.act(action));
  }

  /** Errors are ignored: it is normal in a chaos run that a node refuses something, or dies before it has done it. */
  #order(give: () => Promise<void>): void {
    if (this.isActive) give().catch(() => {});
  }

  /** Deletes the folder of a stopped node. Its next start tells it that it had data. */
  wipe(): void {
    this.#cluster.folder.wipe(this.id);
  }

  /** To be called when it has left the cluster: ends it for good, and deletes its folder. */
  async retire(): Promise<void> {
    this.isRetired = true;
    await this.kill();
    this.#cluster.folder.retire(this.id, 'delete');
    this.#cluster.forget(this.#node);
  }

  /** Flips a bit in its log. Returns where, in words. */
  corrupt(seed: number): Promise<string> {
    return this.#node.corruptRecord({ seed }).then(
      ({ index }) => `entry ${index}`,
      () => 'its log was empty',
    );
  }
}
