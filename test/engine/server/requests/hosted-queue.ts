// The queue of requests over a real core and a real keyspace, with a disk that is never waited for. The other members
// exist only as messages.

import { Keyspace } from '../../../../engine/kv/keyspace.ts';
import type { Clock } from '../../../../engine/platform/clock.ts';
import type { Message } from '../../../../engine/raft/types.ts';
import { ClientCounters } from '../../../../engine/server/requests/client-counters.ts';
import { CLIENT_LIMITS_DEFAULT } from '../../../../engine/server/requests/client-limits.ts';
import { ClusterTime } from '../../../../engine/server/requests/cluster-time.ts';
import { RequestQueue } from '../../../../engine/server/requests/request-queue.ts';
import { SingleNode, type SingleStart } from '../../raft/single-node.ts';

export const REQUEST_TIMEOUT_MS = 5000;

export interface HostedQueueOptions {
  clock: Clock;
  historyBytesMax?: number;
  /** The turn begins. */
  goOn?: () => void;
}

type Heard = Message extends infer M ? (M extends Message ? Omit<M, 'to'> : never) : never;

export function hostedQueue(start: SingleStart, { clock, historyBytesMax, goOn }: HostedQueueOptions) {
  const single = new SingleNode(start);
  const { raft } = single;
  const keyspace = new Keyspace(historyBytesMax === undefined ? {} : { historyBytesMax });
  const counters = new ClientCounters();
  const time = new ClusterTime({ raft, keyspace, clock });
  const disk = { full: false, syncInFlightMs: 0 };
  const input = { isHeld: false };
  const queue = new RequestQueue({
    ...{ raft, keyspace, counters, time, now: clock.now, wake: () => {} },
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    replyBytesPerTurnMax: CLIENT_LIMITS_DEFAULT.replyBytesPerTurnMax,
    isInputHeld: () => input.isHeld,
    isDiskFull: () => disk.full,
    syncInFlightMs: () => disk.syncInFlightMs,
  });
  const carryOut = (): Message[] => {
    const messages: Message[] = [];
    while (raft.hasReady()) {
      const ready = raft.ready();
      messages.push(...ready.messages, ...ready.messagesAfterSync);
      if (ready.proposed !== null) queue.proposed(ready.proposed);
      queue.apply(ready.committed);
      queue.confirmReads(ready.reads);
      raft.advance(ready);
    }
    queue.turnEnds();
    return messages;
  };
  /** As the host loop does it. */
  const turn = (): Message[] => {
    time.tick();
    time.turnBegins();
    goOn?.();
    queue.submit();
    return carryOut();
  };
  const hear = (message: Heard): Message[] => {
    raft.step({ to: 1, ...message } as Message);
    return carryOut();
  };
  return { single, raft, keyspace, counters, time, disk, input, queue, turn, hear };
}

type HostedQueue = ReturnType<typeof hostedQueue>;

/** The other two of three vote for it, and take its first entry: it leads term 1. */
export function elect({ raft, turn, hear }: HostedQueue): void {
  raft.campaign();
  turn();
  for (const type of ['PreVoteResponse', 'RequestVoteResponse'] as const) {
    hear({ type, from: 2, term: 1, voteGranted: true });
  }
  acknowledge({ hear }, 1);
}

/** A follower has the log up to there. */
export function acknowledge({ hear }: Pick<HostedQueue, 'hear'>, matchIndex: number): Message[] {
  const rest = { success: true, prevLogIndex: 0, conflictIndex: 0, conflictTerm: 0 };
  return hear({ type: 'AppendEntriesResponse', from: 2, term: 1, matchIndex, ...rest });
}
