// Keeps a copy of the newest configuration outside the log. Damage can remove the entries that changed the members, and the
// log alone then names earlier ones, possibly only this node. [M11]
import type { Logger } from '../../platform/log.ts';
import { haveSameMembers } from '../../raft/quorum.ts';
import type { Raft } from '../../raft/raft.ts';
import type { Configuration, MemberAddress } from '../../raft/types.ts';

export interface MembersStorage {
  /** Returns null if no configuration is recorded. */
  read(): Configuration | null;
  /** The configuration is durable when this returns. */
  write(configuration: Configuration): void;
}

export class MembersRecord {
  readonly #raft: Raft;
  readonly #storage: MembersStorage;
  readonly #log: Logger;
  #recorded: Configuration | null;
  #hasFailed = false;

  constructor(raft: Raft, storage: MembersStorage, log: Logger) {
    this.#raft = raft;
    this.#storage = storage;
    this.#log = log;
    this.#recorded = storage.read();
  }

  /** The recorded addresses of the other members while the log is incomplete, and otherwise none. */
  get addressesBeforeLoss(): readonly MemberAddress[] {
    if (!this.#raft.isRefetching) return [];
    return this.#recorded?.addresses?.filter(({ id }) => id !== this.#raft.id) ?? [];
  }

  /** Records the configuration of an intact log if its members have changed. The next call repeats a failed write. */
  update(): void {
    const { configuration, isRefetching } = this.#raft;
    if (isRefetching || (this.#recorded !== null && haveSameMembers(this.#recorded, configuration))) return;
    try {
      this.#storage.write(configuration);
      this.#recorded = configuration;
      this.#hasFailed = false;
    } catch (error) {
      if (!this.#hasFailed)
        this.#log.warn({ error: String(error) }, 'failed to save the new membership in the data directory');
      this.#hasFailed = true;
    }
  }
}
