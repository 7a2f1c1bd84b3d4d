// Draws the limits of a simulation's nodes.

import type { KeyspaceOptions } from '../../../engine/kv/keyspace.ts';
import type { OperationLimits } from '../../../engine/kv/operation-limits.ts';
import type { Random } from '../../../engine/platform/random.ts';
import type { NodeConfig } from '../../../engine/protocol/control/node-config.ts';
import type { TurnLimits } from '../../../engine/replica/driver/host-loop.ts';

const MIB = 1024 * 1024;

/** Small ones, so that each is reached. */
export interface LimitsPlan {
  /** Some are forgotten while their clients still write. */
  sessionsMax: number;
  historyBytesMax: number;
  requestTimeoutMs: number;
  /** Of the client port: see ClientLimits. */
  clients: Record<
    | 'requestBytesMax'
    | 'requestBytesTotalMax'
    | 'requestsOutstandingMax'
    | 'replyBytesPauseMax'
    | 'replyBytesPerTurnMax'
    | 'replyBytesOwedMax'
    | 'replyBytesMax',
    number
  >;
  /** Null: too large to be reached. */
  sizes: SizeLimits | null;
  /** Of the replies that sessions keep. Null: too large to be reached. */
  replies: Required<
    Pick<KeyspaceOptions, 'sessionRepliesMax' | 'repliesMax' | 'largeRepliesBytesMax'>
  > | null;
  /** Empty: too large to be reached. */
  turns: TurnLimits;
  /** Of the log: see FileLogOptions. */
  groupBytesMax: number;
  segmentBytes: number;
}

/** So small that a client can try what is over them. */
export interface SizeLimits {
  requests: Pick<NodeConfig['limits'], 'keyBytesMax' | 'valueBytesMax' | 'bulkItemsMax' | 'lineBytesMax'>;
  operations: OperationLimits;
}

export function drawLimits(
  random: Random,
  { hasSparseSegments }: { hasSparseSegments: boolean },
): LimitsPlan {
  const sizes = drawSizes(random.fork('bytes'));
  const replies = random.fork('bounded replies');
  const narrow = random.fork('narrow');
  const isNarrow = narrow.chance(0.12);
  return {
    sizes,
    // Small sizes allow no large reply.
    replies:
      sizes === null && replies.chance(0.15)
        ? {
            repliesMax: replies.pick([4, 12, 40]),
            largeRepliesBytesMax: replies.pick([1500, 5000]),
            // More than a client has under way at once.
            sessionRepliesMax: replies.pick([8, 20, 1024]),
          }
        : null,
    turns: drawTurnLimits(random.fork('short turns')),
    sessionsMax: random.pick([3, 1000, 1000]),
    historyBytesMax: random.pick([500, 5000, 100_000]),
    requestTimeoutMs: random.pick([300, 1000, 5000]),
    groupBytesMax: isNarrow ? narrow.pick([1, 500]) : MIB,
    segmentBytes: 8 * 1024,
    // A segment is sparse if the average batch exceeds an eighth of `groupBytesMax`.
    ...(hasSparseSegments && { groupBytesMax: random.fork('sparse').pick([500, 1200]), segmentBytes: 2048 }),
    clients: {
      requestBytesMax: isNarrow ? narrow.pick([100, 1000]) : 16 * MIB,
      requestBytesTotalMax: random.pick([200, 2000, 1_000_000]),
      requestsOutstandingMax: random.pick([1, 8, 1024]),
      replyBytesPauseMax: random.pick([300, 10_000, 1_000_000]),
      replyBytesPerTurnMax: random.fork('turn').pick([100, 1000, 1_000_000]),
      // Less than a flood of writes is answered with.
      replyBytesMax: sizes === null ? 64 * MIB : 3000,
      replyBytesOwedMax: isNarrow ? narrow.pick([0, 30, 300]) : MIB,
    },
  };
}

/** As on a node that has too much to do: each turn is broken off, and the next one goes on. */
function drawTurnLimits(random: Random): TurnLimits {
  return random.chance(0.1) ? { turnMsMax: 0, appliedAtOnceMax: random.pick([1, 3]), looksMax: 5 } : {};
}

/** All that other clients send is within them. */
function drawSizes(random: Random): SizeLimits | null {
  if (random.chance(2 / 3)) return null;
  const valueBytesMax = random.pick([300, 350]);
  return {
    requests: {
      keyBytesMax: random.pick([20, 40]),
      valueBytesMax,
      bulkItemsMax: random.pick([4, 6]),
      lineBytesMax: random.pick([1000, 1300]),
    },
    operations: {
      grownValueBytesMax: valueBytesMax,
      replyBytesMax: random.pick([700, 1000]),
      workBytesMax: 6000,
    },
  };
}
