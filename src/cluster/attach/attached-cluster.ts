// A cluster that somebody else has started, as each of its members sees it. From one address it finds them all, and asks each
// twice a second. It changes nothing in the cluster, unless it is told to move leadership.

import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { AttachError, failuresOf } from './attach-error.ts';
import { type Leader, type MemberSource, OtherCluster } from './member-source.ts';
import { AskedMember, type MemberListener } from './polled-member.ts';

export interface AttachedListener extends MemberListener {
  /** It is no member any more. */
  onGone(nodeId: NodeId): void;
}

type ExplainFailure = (address: string, error: Error) => Promise<Error>;

export class AttachedCluster {
  readonly #source: MemberSource;
  readonly #members = new Map<NodeId, AskedMember>();
  /** Addresses that were named, and have not answered yet. */
  #silent: readonly string[] = [];
  #listener: AttachedListener | null = null;

  private constructor(source: MemberSource) {
    this.#source = source;
  }

  /**
   * Resolves when every member has answered, or has not in time. Rejects with a sentence when none of `addresses` answers.
   * Closes `source` at the end. `explain` returns the message for each address if none of them responds.
   */
  static async open(
    source: MemberSource,
    addresses: readonly string[],
    explain: ExplainFailure = async (_address, error) => error,
  ): Promise<AttachedCluster> {
    const cluster = new AttachedCluster(source);
    const answers = await Promise.allSettled(addresses.map((address) => source.read(address)));
    const refusals = answers.flatMap((answer) => (answer.status === 'rejected' ? [answer.reason] : []));
    const stranger = refusals.find((reason) => reason instanceof OtherCluster);
    if (stranger !== undefined) {
      source.close();
      throw new Error(`${stranger.message}. All addresses must belong to the same cluster.`);
    }
    const heard = answers.flatMap((answer, at) =>
      answer.status === 'fulfilled' ? { status: answer.value, address: addresses[at] ?? '' } : [],
    );
    // All of them first: where a member was reached counts more than the address that others tell of it.
    for (const { status, address } of heard) cluster.#meet(status.nodeId, address);
    for (const { status, address } of heard) cluster.#meet(status.nodeId, address).heard(status);
    if (cluster.#members.size === 0) {
      source.close();
      const errors = await Promise.all(addresses.map((address, at) => explain(address, refusals[at])));
      throw new AttachError(
        `${errors.map(({ message }) => message).join('. ')}.`,
        errors.flatMap(failuresOf),
      );
    }
    const others = [...cluster.#members.values()].filter(({ status }) => status === null);
    await Promise.all(others.map((member) => member.ask()));
    cluster.#silent = addresses.filter((_, at) => answers[at]?.status === 'rejected');
    return cluster;
  }

  /** By id. */
  get members(): readonly Pick<AskedMember, 'address' | 'process' | 'status'>[] {
    return [...this.#members.values()].sort((left, right) => left.process.nodeId - right.process.nodeId);
  }

  /** The member that says it leads, in the highest term; null when none that answers does. */
  get leader(): Leader | null {
    const leading = this.members.filter(
      ({ process, status }) => process.state === 'running' && status?.raft.role === 'leader',
    );
    const [first] = leading.sort((left, right) => termOf(right) - termOf(left));
    return first === undefined ? null : { nodeId: first.process.nodeId, address: first.address };
  }

  /** Tells the listener from now on what changes. */
  follow(listener: AttachedListener): void {
    this.#listener = listener;
    for (const member of this.#members.values()) member.follow();
  }

  /** Resolves when the leader hands over, and rejects with the reason when it does not. */
  async moveLeadership(to: NodeId): Promise<void> {
    const { leader } = this;
    if (leader === null) throw new Error('The leader is unreachable');
    if (leader.nodeId === to) throw new Error('This member is already the leader');
    await this.#source.moveLeadership(leader, to);
  }

  close(): void {
    this.#listener = null;
    for (const member of this.#members.values()) member.close();
    this.#members.clear();
    this.#source.close();
  }

  #meet(nodeId: NodeId, address: string): AskedMember {
    const known = this.#members.get(nodeId);
    if (known !== undefined) return known;
    const member = new AskedMember({
      ...{ nodeId, address, source: this.#source },
      seek: (silent) => this.#askWhereNamed(silent),
      listener: {
        onAnswer: (clusterId, at) => this.#listener?.onAnswer?.(clusterId, at),
        onProcess: (process) => this.#listener?.onProcess(process),
        onEvents: (events) => this.#listener?.onEvents(events),
        onStatus: (status) => {
          this.#listener?.onStatus(status);
          this.#followMembers(status);
        },
      },
    });
    this.#members.set(nodeId, member);
    return member;
  }

  /** Through a tunnel, a member that was down at first is where a person has named it, and not where the others say. */
  async #askWhereNamed(member: AskedMember): Promise<void> {
    const { nodeId } = member.process;
    for (const address of this.#silent) {
      const status = await this.#source.read(address).catch(() => null);
      if (status?.nodeId !== nodeId || this.#members.get(nodeId) !== member) continue;
      this.#silent = this.#silent.filter((other) => other !== address);
      member.change({ clientAddress: address });
      member.heard(status);
    }
  }

  /**
   * Only the leader's list counts, because others may be behind. While no leader answers, any list may add members, but none
   * removes them.
   */
  #followMembers({ nodeId, members, raft }: NodeStatus): void {
    if ((this.leader?.nodeId ?? nodeId) !== nodeId) return;
    for (const { id, client } of members) {
      const known = this.#members.get(id);
      if (known !== undefined) {
        this.#complete(known, client);
        continue;
      }
      const member = this.#meet(id, client);
      this.#listener?.onProcess(member.process);
      if (this.#listener !== null) member.follow();
    }
    if (raft.role !== 'leader' || members.length === 0) return;
    for (const [id, known] of this.#members) {
      if (members.some((member) => member.id === id)) continue;
      known.close();
      this.#members.delete(id);
      this.#listener?.onGone(id);
    }
  }

  /** etcd lists a member before it is started, without a name and an address. */
  #complete(member: AskedMember, client: string): void {
    const name = this.#source.nameOf(member.process.nodeId);
    if (name !== null && member.process.name === undefined) member.change({ name });
    if (member.address === '' && client !== '') member.change({ clientAddress: client });
  }
}

function termOf({ status }: Pick<AskedMember, 'status'>): number {
  return status?.raft.currentTerm ?? 0;
}
