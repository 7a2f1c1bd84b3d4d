// Client sessions (thesis §6.3): remembers the replies to each client's writes, so that a write that is repeated after a
// failover is applied only once. A session is opened by an entry of its own, so that a forgotten session is never taken
// for a new one. Everything depends on the log alone, no clock: all nodes forget the same with the same entry.
import type { CommandResult, FailedResult, SessionId, SessionWrite } from '../protocol/operations/command.ts';
import { sessionName } from '../protocol/operations/session-name.ts';
import { resultBytes } from './result-bytes.ts';

export interface RememberedReply {
  sequence: number;
  result: CommandResult;
}

export interface Session {
  id: SessionId;
  /** The client has the replies to all writes with a lower sequence, so they are forgotten. */
  pendingFrom: number;
  /** Replies to the applied writes from `pendingFrom` on, by rising sequence. */
  replies: RememberedReply[];
}

interface Node {
  session: Session;
  /**
   * Neighbours in the order of their last use. The order of a Map would do, but finding its first element is slow after
   * many deletions.
   */
  older: Node | null;
  newer: Node | null;
}

/** Index and term of an entry. */
export interface EntryPosition {
  index: number;
  term: number;
}

export interface SessionsOptions {
  /** Sessions that are kept. Must be the same on every node, and never change. */
  countMax: number;
  /** Replies that are kept of one session. Must be the same on every node, and never change. */
  sessionRepliesMax: number;
  /** Replies that are kept, of all sessions together. Must be the same on every node, and never change. */
  repliesMax: number;
  /** Bytes of large replies that are kept, of all sessions together. Must be the same on every node, and never change. */
  largeBytesMax: number;
}

/** Smaller replies are not limited by `largeBytesMax`: they hold no long values. */
const LARGE_BYTES = 1024;

export class Sessions {
  readonly #options: SessionsOptions;
  /** By the index of the entry that opened the session. */
  readonly #nodes = new Map<number, Node>();
  #oldest: Node | null = null;
  #newest: Node | null = null;
  /** Large replies by the index of their entry, oldest first. */
  readonly #large = new Map<number, { reply: RememberedReply; bytes: number }>();
  #largeBytes = 0;
  #repliesTotal = 0;

  constructor(options: SessionsOptions) {
    this.#options = options;
  }

  get count(): number {
    return this.#nodes.size;
  }

  /** When there are too many, forgets the session that was not used for longest. [X3] */
  open(id: SessionId): void {
    this.#append({ session: { id, pendingFrom: 0, replies: [] }, older: null, newer: null });
    while (this.#nodes.size > this.#options.countMax) this.#forgetOldest();
  }

  /** The reply to a write that must not be applied, such as a repeated one. Null: apply it, then call `remember`. */
  answer(at: EntryPosition, { session: id, sequence, pendingFrom }: SessionWrite): CommandResult | null {
    const node = this.#nodes.get(id.index);
    if (node === undefined || node.session.id.openedAt !== id.openedAt) return unknownSession(at, id); // [X2]
    this.#unlink(node);
    this.#append(node);
    const { session } = node;
    if (pendingFrom > session.pendingFrom) this.#settle(session, pendingFrom);
    if (sequence < session.pendingFrom) return answeredBefore(at, sequence); // [X2]
    return resultIn(session, sequence); // [X1]
  }

  /** Bytes of keys and values in the reply that a repeated write gets; 0 for a new one. */
  rememberedBytes({ session: { index }, sequence }: SessionWrite): number {
    const session = this.#nodes.get(index)?.session;
    const result = session === undefined ? null : resultIn(session, sequence);
    return result === null ? 0 : replyBytes(result);
  }

  /** False: it is a repetition, or too old to tell, and `answer` keeps it from being applied. */
  isNew({ session: { index }, sequence }: SessionWrite): boolean {
    const session = this.#nodes.get(index)?.session;
    return session === undefined || (sequence >= session.pendingFrom && resultIn(session, sequence) === null);
  }

  /** The result of the write for which `answer` has just returned null. */
  remember({ sequence }: SessionWrite, result: CommandResult): void {
    const session = this.#newest?.session;
    if (session === undefined) throw new Error('a reply without a session');
    const { replies } = session;
    const reply: RememberedReply = { sequence, result };
    let position = replies.length;
    while (position > 0 && (replies[position - 1] as RememberedReply).sequence > sequence) position--;
    if (position === replies.length) replies.push(reply);
    else replies.splice(position, 0, reply);
    this.#count(reply);
    if (replies.length > this.#options.sessionRepliesMax) {
      this.#settle(session, (replies[0] as RememberedReply).sequence + 1);
    }
    // Not this session, which is the newest.
    while (this.#repliesTotal > this.#options.repliesMax && this.#nodes.size > 1) this.#forgetOldest();
  }

  /** Copies of all sessions by their last use, the oldest first. */
  toArray(): Session[] {
    const sessions: Session[] = [];
    for (let node = this.#oldest; node !== null; node = node.newer) {
      const { session } = node;
      sessions.push({ ...session, replies: session.replies.map((reply) => ({ ...reply })) });
    }
    return sessions;
  }

  /** Replaces all sessions by these, in the order of `toArray`. They must not be used afterwards. */
  restore(sessions: readonly Session[]): void {
    this.#nodes.clear();
    this.#oldest = null;
    this.#newest = null;
    this.#large.clear();
    this.#largeBytes = 0;
    this.#repliesTotal = 0;
    for (const session of sessions) this.#append({ session, older: null, newer: null });
    const replies = sessions.flatMap((session) => session.replies);
    for (const reply of replies.sort((a, b) => a.result.index - b.result.index)) this.#count(reply);
  }

  /** The client has the replies to all writes below `pendingFrom`: forgets them. */
  #settle(session: Session, pendingFrom: number): void {
    session.pendingFrom = pendingFrom;
    const { replies } = session;
    let count = 0;
    for (const reply of replies) {
      if (reply.sequence >= pendingFrom) break;
      this.#uncount(reply);
      count++;
    }
    if (count === replies.length) replies.length = 0;
    else if (count > 0) replies.splice(0, count);
  }

  /** Limits the size of large replies. The oldest are replaced by a note that their write was applied. [X3] */
  #count(reply: RememberedReply): void {
    this.#repliesTotal++;
    const bytes = replyBytes(reply.result);
    if (bytes <= LARGE_BYTES) return;
    this.#large.set(reply.result.index, { reply, bytes });
    this.#largeBytes += bytes;
    for (const [index, oldest] of this.#large) {
      if (this.#largeBytes <= this.#options.largeBytesMax || this.#large.size === 1) return;
      this.#large.delete(index);
      this.#largeBytes -= oldest.bytes;
      oldest.reply.result = forgottenReply(oldest.reply.result);
    }
  }

  #uncount({ result }: RememberedReply): void {
    this.#repliesTotal--;
    const large = this.#large.get(result.index);
    if (large === undefined) return;
    this.#large.delete(result.index);
    this.#largeBytes -= large.bytes;
  }

  #forgetOldest(): void {
    const node = this.#oldest;
    if (node === null) return;
    this.#unlink(node);
    this.#nodes.delete(node.session.id.index);
    for (const reply of node.session.replies) this.#uncount(reply);
  }

  #unlink(node: Node): void {
    if (node.older === null) this.#oldest = node.newer;
    else node.older.newer = node.newer;
    if (node.newer === null) this.#newest = node.older;
    else node.newer.older = node.older;
    node.older = null;
    node.newer = null;
  }

  #append(node: Node): void {
    this.#nodes.set(node.session.id.index, node);
    node.older = this.#newest;
    if (this.#newest === null) this.#oldest = node;
    else this.#newest.newer = node;
    this.#newest = node;
  }
}

/** From the end: a repeated write is usually one of the latest. */
function resultIn({ replies }: Session, sequence: number): CommandResult | null {
  for (let position = replies.length - 1; position >= 0; position--) {
    const reply = replies[position] as RememberedReply;
    if (reply.sequence === sequence) return reply.result;
    if (reply.sequence < sequence) break;
  }
  return null;
}

function replyBytes(result: CommandResult): number {
  if (result.type !== 'txn') return resultBytes(result);
  return result.results.reduce((sum, each) => sum + resultBytes(each), 0);
}

function unknownSession({ index, term }: EntryPosition, id: SessionId): FailedResult & EntryPosition {
  const message = `session ${sessionName(id)} does not exist or was evicted, so this attempt was not applied. If it was a retry, an earlier attempt may have been applied: read the key to check, and continue in a new session (open_session)`;
  return { type: 'failed', index, term, code: 'SESSION_UNKNOWN', message, outcome: 'unknown' };
}

function answeredBefore({ index, term }: EntryPosition, sequence: number): FailedResult & EntryPosition {
  const message = `seq ${sequence} is no longer pending in this session and its reply was discarded, so this attempt was not applied. Read the key to find out whether an earlier attempt was`;
  return { type: 'failed', index, term, code: 'INVALID_ARGUMENT', message, outcome: 'unknown' };
}

/** Keeps index and term of the write, and that it was applied. */
function forgottenReply({ index, term }: EntryPosition): CommandResult {
  const message = `this write was already applied as entry ${index} and was not applied again; its reply was too large to retain. Read the keys for their current values`;
  const reason = 'replyForgotten';
  return { type: 'failed', index, term, code: 'TOO_LARGE', message, outcome: 'applied', reason };
}
