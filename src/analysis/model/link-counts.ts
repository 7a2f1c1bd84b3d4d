// The message counters of a link, by direction.
import type { LinkStatus } from '../../../engine/protocol/control/node-status.ts';

/** Returns how many of the node's own messages to the peer it has dropped. */
export function droppedOutbound({ dropped, droppedInbound = 0 }: LinkStatus): number {
  return dropped - droppedInbound;
}

/** Returns how many messages the node has addressed to the peer, including those that it has dropped. */
export function offeredMessages(link: LinkStatus): number {
  return Object.values(link.sent).reduce((sum, count) => sum + count, droppedOutbound(link));
}
