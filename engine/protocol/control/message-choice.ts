// Selects one of the messages that step mode holds.
import type { MessageType, NodeId } from '../../raft/types.ts';
import type { HeldMessage, MessageName, OneMessage } from './stepping.ts';

export const MESSAGE_TYPES = [
  'RequestVote',
  'RequestVoteResponse',
  'AppendEntries',
  'AppendEntriesResponse',
  'InstallSnapshot',
  'InstallSnapshotResponse',
  'PreVote',
  'PreVoteResponse',
  'Heartbeat',
  'HeartbeatResponse',
  'TimeoutNow',
  'ReadIndex',
  'ReadIndexResponse',
  'Propose',
  'ProposeResponse',
] as const satisfies readonly MessageType[];

/** `held` is in order of age. */
export function findMessage(held: readonly HeldMessage[], choice: OneMessage): HeldMessage | undefined {
  if ('id' in choice) return held.find(({ id }) => id === choice.id);
  return matching(held, choice)[(choice.position ?? 1) - 1];
}

/** Like `findMessage`, but throws if the message is not held. */
export function requireMessage(
  held: readonly HeldMessage[],
  choice: OneMessage,
  nameOf = (nodeId: NodeId): string => `n${nodeId}`,
): HeldMessage {
  const message = findMessage(held, choice);
  if (message !== undefined) return message;
  throw new Error(`No ${describe(choice, nameOf)} is held. Run "messages" to list the held messages.`);
}

/** Returns the name that selects `message`, which is one of `held`. */
export function nameMessage(held: readonly HeldMessage[], message: HeldMessage): MessageName {
  const name = { from: message.from, to: message.to, messageType: message.type };
  const position = matching(held, name).indexOf(message) + 1;
  return position === 1 ? name : { ...name, position };
}

function matching(held: readonly HeldMessage[], name: MessageName): HeldMessage[] {
  return held.filter(
    ({ from, to, type }) => from === name.from && to === name.to && type === (name.messageType ?? type),
  );
}

function describe(choice: OneMessage, nameOf: (nodeId: NodeId) => string): string {
  if ('id' in choice) return `message with ID ${choice.id}`;
  const { from, to, messageType = 'message', position = 1 } = choice;
  return `${messageType}${position === 1 ? '' : ` number ${position}`} from ${nameOf(from)} to ${nameOf(to)}`;
}
