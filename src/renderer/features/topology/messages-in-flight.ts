// Which messages are between two nodes at one moment of the past, and how far they have come.
import type { NodeView } from '../../../analysis/model/cluster-view.ts';
import { beginOf, endOf, isLostOnWay, type TapeMessage } from '../../../analysis/timeline/messages.ts';
import { isOutdated } from './flights.ts';

export interface MessageUnderWay {
  message: TapeMessage;
  /** 0: it has just left; 1: it is there. */
  share: number;
}

/** Messages that are sent all the time, and are not shown. */
const HIDDEN: ReadonlySet<TapeMessage['type']> = new Set([
  ...(['Heartbeat', 'HeartbeatResponse', 'ReadIndex', 'ReadIndexResponse'] as const),
]);
/** A lost message disappears after this share of its way. */
const LOST_SHARE = 0.5;

/**
 * The newest on each way from node to node. Between processes of one machine a message takes a fraction of a
 * millisecond: each is drawn for `legibleMs` at least, of the tape's time, so that it can be read.
 */
export function messagesUnderWay(
  messages: readonly TapeMessage[],
  at: number,
  legibleMs: number,
): MessageUnderWay[] {
  const newest = new Map<string, MessageUnderWay>();
  for (const message of messages) {
    const begin = beginOf(message);
    if (begin > at || HIDDEN.has(message.type) || message.cutSince !== undefined) continue;
    const end = Math.max(isLostOnWay(message) ? begin : endOf(message), begin + legibleMs);
    if (end < at) continue;
    const share = end === begin ? 1 : (at - begin) / (end - begin);
    const key = `${message.from} ${message.to}`;
    newest.set(key, { message, share: message.lost ? share * LOST_SHARE : share });
  }
  return [...newest.values()];
}

/**
 * Corrects the messages that are drawn for longer than they took, once the cards have moved past their phase of an election.
 * A request disappears, and a response stays at its receiver, whose new role it explains.
 */
export function consistentWithCards(
  shown: readonly MessageUnderWay[],
  at: number,
  nodes: readonly NodeView[],
): MessageUnderWay[] {
  return shown.flatMap((each) => {
    const { message } = each;
    const { type, from, to } = message;
    const hasEnded = isLostOnWay(message) || endOf(message) <= at;
    if (!hasEnded || !isOutdated({ message: type, from, to }, nodes)) return each;
    const isLeader = nodes.some(({ status }) => status?.nodeId === to && status.raft.role === 'leader');
    const explainsRole = type === 'RequestVoteResponse' || (type === 'PreVoteResponse' && !isLeader);
    return explainsRole && !message.lost ? { message, share: 1 } : [];
  });
}
