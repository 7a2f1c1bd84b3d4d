// Describes a node's events in one line each. Null for events that are not worth a line in a terminal.

import { diskOperationName } from '../../../engine/protocol/control/faults.ts';
import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import { eventReasonText } from '../../../engine/protocol/control/reason-text.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { pc } from '../common/colours.ts';

/** Returns a describer for the terminal of a single node, which also names each new leader and each peer that returns. */
export function createNodeDescriber(): typeof describeEvent {
  const disconnected = new Set<NodeId>();
  return (event) => {
    if (event.type === 'leaderChanged' && event.leaderId !== 0)
      return `${pc.cyan('follower')} in term ${event.term}, leader n${event.leaderId}`;
    if (event.type === 'peerDisconnected') {
      disconnected.add(event.peer);
      return pc.yellow(`lost the connection to n${event.peer}: ${event.reason}`);
    }
    if (event.type === 'peerConnected' && disconnected.delete(event.peer))
      return `connected to n${event.peer} again`;
    return describeEvent(event);
  };
}

export function describeEvent(event: NodeEvent['event']): string | null {
  switch (event.type) {
    case 'roleChanged':
      if (event.to === 'leader') return null; // leaderElected says more.
      return event.to === 'follower'
        ? `${pc.cyan('follower')} in term ${event.term}${event.leaderId === 0 ? '' : `, leader n${event.leaderId}`}: ${eventReasonText(event)}`
        : `${pc.yellow(event.to === 'candidate' ? 'candidate' : 'pre-candidate')} in term ${event.term}: ${eventReasonText(event)}`;
    case 'leaderElected':
      return `${pc.green(`leader of term ${event.term}`)}, elected by ${event.votes.map((id) => `n${id}`).join(', ')}`;
    case 'leaderChanged':
      return event.leaderId === 0 ? `no leader in term ${event.term}` : null;
    case 'logTruncated':
      return `truncated entries ${event.fromIndex} to ${event.toIndex}, which conflict with the leader of term ${event.term}`;
    case 'configurationChanged':
      return `${event.committed ? pc.green('membership committed') : 'membership changed'}: ${eventReasonText(event)}`;
    case 'quorumLost':
      return pc.yellow(`lost contact with the majority in term ${event.term}; stepping down`);
    case 'snapshotSent':
      return `sent a snapshot to n${event.to}: ${event.sizeBytes} bytes, up to index ${event.index}`;
    case 'snapshotInstalled':
      return `installed a snapshot from n${event.from}: ${event.sizeBytes} bytes, up to index ${event.index}`;
    case 'recovery':
    case 'snapshotFailed':
      return pc.yellow(event.message);
    case 'diskFailed':
      if (event.rule === 'W16') return pc.red(event.message);
      return pc.red(`disk failed: ${diskOperationName(event.operation)} ${event.code}: ${event.message}`);
    case 'alarmRaised':
      return pc.red(`alarm ${event.alarm}: ${event.message}`);
    case 'alarmCleared':
      return `alarm ${event.alarm} cleared`;
    default:
      return null;
  }
}
