// Adds a node to the cluster of a chaos run, gives it a vote, and removes it again. Because other faults may happen at the
// same time, each step is tried until it is done.
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, createClient } from '../../../engine/client/client.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import type { MemberList } from '../../../engine/client/members.ts';
import type { ChaosCluster } from './chaos-cluster.ts';
import type { ChaosNode } from './chaos-node.ts';

const CALL_MS = 2000;
const RETRY_MS = 100;
/** An old leader that was paused may give one more answer from its old state. So the list is asked for again after this. */
const CONFIRM_MS = 500;
/** Long, because there may be no majority for a while. */
const STEP_MS_MAX = 120_000;

type Wanted = 'learner' | 'voter' | 'gone';

export class TemporaryMember {
  readonly #node: ChaosNode;
  readonly #client: Client;

  constructor(cluster: ChaosCluster, node: ChaosNode) {
    this.#node = node;
    this.#client = createClient({ addresses: cluster.addresses });
  }

  /** Resolves when the node is a voter. Rejects when that takes too long. */
  async join(): Promise<void> {
    await this.#node.start();
    await this.#reach('learner');
    await this.#reach('voter');
  }

  /** Resolves when the node is not a member any more, and its folder is deleted. */
  async leave(): Promise<void> {
    await this.#reach('gone');
    await this.#node.retire();
  }

  close(): void {
    this.#client.close();
  }

  async #reach(wanted: Wanted): Promise<void> {
    const end = performance.now() + STEP_MS_MAX;
    let last = '';
    for (;;) {
      try {
        const list = await this.#client.members.list({ deadlineMs: CALL_MS });
        if (isDone(list, this.#node.id, wanted)) {
          await sleep(CONFIRM_MS);
          const again = await this.#client.members.list({ deadlineMs: CALL_MS });
          if (isDone(again, this.#node.id, wanted)) return;
        } else if (!list.joint && list.committed) await this.#step(wanted);
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        last = error.message;
      }
      if (performance.now() > end) throw new Error(`n${this.#node.id} did not become ${wanted}: ${last}`);
      await sleep(RETRY_MS);
    }
  }

  async #step(wanted: Wanted): Promise<void> {
    const { id, clientAddress, peerAddress } = this.#node;
    const { members } = this.#client;
    const options = { deadlineMs: CALL_MS };
    if (wanted === 'learner') await members.add({ id, client: clientAddress, peer: peerAddress }, options);
    else if (wanted === 'voter') await members.promote(id, options);
    else await members.remove(id, options);
  }
}

/** Counts only a list from the leader that is committed and not joint. */
function isDone(
  { members, joint, committed, leaderId, receipt }: MemberList,
  id: number,
  wanted: Wanted,
): boolean {
  // Another node may have an old list.
  if (joint || !committed || leaderId === null || receipt.nodeId !== leaderId) return false;
  const found = members.find((member) => member.id === id);
  if (wanted === 'gone') return found === undefined;
  return wanted === 'learner' ? found !== undefined : found?.role === 'voter';
}
