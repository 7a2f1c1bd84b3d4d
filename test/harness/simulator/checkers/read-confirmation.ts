// Without leases, a leader serves a read only after a peer has responded to a heartbeat since the read arrived.
// Thesis §6.4 [R2]
import type { Message, NodeId } from '../../../../engine/raft/types.ts';
import { type Checker, type NodeView, Violation } from './checker.ts';
import { isQuorum, type KnownConfigurations } from './known-configurations.ts';

export class ReadConfirmation implements Checker {
  readonly name = 'read confirmation';
  readonly #configurations: KnownConfigurations;
  /** The number of heartbeat responses that were sent to each node. */
  readonly #responses = new Map<NodeId, number>();
  /** The leader's term and its number of responses when a read arrived, by node, incarnation and token. */
  readonly #asked = new Map<string, { term: number; responses: number }>();
  #hasLeases = false;

  constructor(configurations: KnownConfigurations) {
    this.#configurations = configurations;
  }

  messageLeft(_node: NodeView, message: Message): void {
    if (message.type === 'HeartbeatResponse') this.#hasLeases ||= message.promiseMs !== undefined;
    else if (message.type !== 'AppendEntriesResponse' || message.rpc === undefined) return;
    this.#responses.set(message.to, (this.#responses.get(message.to) ?? 0) + 1);
  }

  readAsked(node: NodeView, token: number): void {
    if (!this.#needsPeers(node)) return;
    const responses = this.#responses.get(node.id) ?? 0;
    this.#asked.set(`${node.id}:${node.life}:${token}`, { term: node.raft.currentTerm, responses });
  }

  readConfirmed(node: NodeView, token: number): void {
    const key = `${node.id}:${node.life}:${token}`;
    const asked = this.#asked.get(key);
    this.#asked.delete(key);
    if (this.#hasLeases || asked?.term !== node.raft.currentTerm || !this.#needsPeers(node)) return;
    if ((this.#responses.get(node.id) ?? 0) > asked.responses) return;
    const message = `n${node.id} serves a read, but no peer has sent it a heartbeat response since the read arrived`;
    throw new Violation(this.name, 'R2', message);
  }

  /** Returns whether the node leads and is not a quorum by itself. */
  #needsPeers({ id, raft, log }: NodeView): boolean {
    if (raft.role !== 'leader') return false;
    return !isQuorum(this.#configurations.activeConfiguration(log).configuration, new Set([id]));
  }
}
