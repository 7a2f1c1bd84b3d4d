// Compares what a follower has applied with what its leader has. The core compares the logs before a follower accepts
// entries (raft/divergence.ts). This check covers a sandbox, which omits that, and a probe without a checksum. [L12]

import type { Keyspace } from '../../kv/keyspace.ts';
import type { Raft } from '../../raft/raft.ts';
import type { Applied, Heartbeat, Message, NodeId } from '../../raft/types.ts';

export class HistoryCheck {
  readonly #raft: Raft;
  readonly #keyspace: Keyspace;
  /** What a leader has told, until this node has applied as much. */
  #told: (Applied & { leader: NodeId }) | null = null;

  constructor(raft: Raft, keyspace: Keyspace) {
    this.#raft = raft;
    this.#keyspace = keyspace;
  }

  /** Adds to each heartbeat what this node has applied. */
  tell(messages: readonly Message[]): void {
    const { lastApplied: index, checksums } = this.#keyspace;
    if (checksums.latest === null) return;
    for (const message of messages) {
      if (message.type === 'Heartbeat') message.applied = { index, checksum: checksums.latest };
    }
  }

  /** To be called when the core has taken the heartbeat. */
  heard({ from, applied }: Heartbeat): void {
    // The older one is kept, or a follower that is always a little behind would never compare.
    if (applied === undefined || from !== this.#raft.leaderId || this.#told?.leader === from) return;
    this.#told = { ...applied, leader: from };
    this.compare();
  }

  /** To be called whenever this node may have applied more. */
  compare(): void {
    this.#keyspace.checksums.compact(this.#raft.log.firstIndex - 1);
    const told = this.#told;
    if (told === null || told.index > this.#raft.log.lastApplied) return;
    this.#told = null;
    const own = this.#keyspace.checksums.at(told.index);
    if (own !== null && own !== told.checksum) this.#raft.divergeFrom(told.leader);
  }
}
