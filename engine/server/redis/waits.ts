// WAIT: replies when a given number of followers have the connection's last write on disk, or when its time is over. An
// acknowledged write is on a majority anyway; WAIT can ask for more.

import type { Clock } from '../../platform/clock.ts';
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import type { Raft } from '../../raft/raft.ts';
import { NOT_INTEGER } from './errors.ts';
import { parseWhole } from './numbers.ts';
import { error, integer } from './reply.ts';

/** What WAIT needs of a session. */
export interface Waiter {
  readonly closed: boolean;
  /** The client may be gone: nobody notices while a reply is missing. */
  readonly inputEnded: boolean;
  readonly writesWaiting: number;
  readonly lastWriteIndex: number;
  readonly isExecuting: boolean;
  reserve(requestBytes: number): number;
  pauseUntilReplied(slot: number): void;
  reply(slot: number, reply: ByteString): void;
}

interface Waiting {
  session: Waiter;
  slot: number;
  wanted: number;
  /** Milliseconds of the node's monotonic clock; Infinity without a timeout. */
  until: number;
}

const WAITING_MAX = 10_000;
/** So long WAIT goes on for a client that has ended its side. */
const ENDED_MS_MAX = 1000;

export class RespWaits {
  readonly #raft: Raft;
  readonly #clock: Clock;
  readonly #wake: () => void;
  #waiting: Waiting[] = [];

  /** `wake` requests an iteration of the driver loop. */
  constructor(raft: Raft, clock: Clock, wake: () => void) {
    this.#wake = wake;
    this.#raft = raft;
    this.#clock = clock;
  }

  /** An error unless this node leads: only the leader knows what its followers have. */
  #notLeaderError(): ByteString | null {
    if (this.#raft.role === 'leader') return null;
    return error('ERR WAIT cannot be used with replica instances; send it to the leader');
  }

  /** Returns the reply, or null when it comes later. */
  run(argv: readonly ByteString[], session: Waiter): ByteString | null {
    const wanted = parseWhole(argv[1] as string);
    const timeoutMs = parseWhole(argv[2] as string);
    if (wanted === null) return NOT_INTEGER;
    if (timeoutMs === null) return error('ERR timeout is not an integer or out of range');
    if (timeoutMs < 0) return error('ERR timeout is negative');
    const notLeader = this.#notLeaderError();
    if (notLeader !== null) return notLeader;
    const unanswered = session.writesWaiting > 0;
    const count = unanswered && !session.isExecuting ? 0 : this.#followersWith(session.lastWriteIndex);
    if ((count >= wanted && !unanswered) || session.isExecuting || this.#waiting.length >= WAITING_MAX) {
      return integer(count);
    }
    const until = timeoutMs === 0 ? Number.POSITIVE_INFINITY : this.#clock.now() + timeoutMs;
    const slot = session.reserve(0);
    this.#waiting.push({ session, slot, wanted, until });
    session.pauseUntilReplied(slot);
    // The client waits for more than a quorum, so no follower may be deferred. [L13]
    if (wanted * 2 > this.#raft.configuration.voters.length) {
      this.#raft.stopPacing();
      this.#wake();
    }
    return null;
  }

  /** Replies to those whose followers have caught up or whose time is over. `now`: milliseconds of the monotonic clock. */
  check(now: number): void {
    if (this.#waiting.length === 0) return;
    const notLeader = this.#notLeaderError();
    this.#waiting = this.#waiting.filter((waiting) => {
      const { session, slot, wanted, until } = waiting;
      if (session.closed) return false;
      if (notLeader !== null) {
        session.reply(slot, notLeader);
        return false;
      }
      // One that has ended its side may still read, or be gone.
      if (session.inputEnded) waiting.until = Math.min(until, now + ENDED_MS_MAX);
      // Nobody is known to hold a write that was not applied.
      const settled = session.writesWaiting === 0;
      const count = settled ? this.#followersWith(session.lastWriteIndex) : 0;
      if (!(settled && count >= wanted) && now < waiting.until) return true;
      session.reply(slot, integer(count));
      return false;
    });
  }

  /** Followers that have the entry on disk, as far as this node knows. */
  #followersWith(index: number): number {
    let count = 0;
    for (const { matchIndex } of this.#raft.followers) if (matchIndex >= index) count++;
    return count;
  }
}
