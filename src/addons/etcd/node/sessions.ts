// Sessions of clients, which make a repeated write apply once on our own nodes. etcd has nothing like them. So a write is tried
// once, and one that comes again, or after another member was lost, is answered as unknown.
import type { SessionWrite } from '../../../../engine/protocol/operations/command.ts';
import { sessionName } from '../../../../engine/protocol/operations/session-name.ts';

const SESSIONS_MAX = 10_000;

export class EtcdSessions {
  /** Another one for each start of each member, so that no session of theirs is taken for one of this. */
  readonly #life = Math.floor(Math.random() * 2 ** 46);
  /** The writes of each session that its client may still repeat, by the session's number. */
  readonly #tried = new Map<number, Set<number>>();
  #last = 0;

  open(): string {
    this.#last += 1;
    this.#tried.set(this.#last, new Set());
    if (this.#tried.size > SESSIONS_MAX) this.#tried.delete(this.#last - SESSIONS_MAX);
    return sessionName({ index: this.#last, openedAt: this.#life });
  }

  /** False when the write may have been tried before. */
  isNew({ session, sequence, pendingFrom }: SessionWrite): boolean {
    const tried = session.openedAt === this.#life ? this.#tried.get(session.index) : undefined;
    if (tried === undefined || tried.has(sequence)) return false;
    for (const each of tried) if (each < pendingFrom) tried.delete(each);
    tried.add(sequence);
    return true;
  }
}
