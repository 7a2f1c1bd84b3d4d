// Describes a value that differs between the two runs of a challenge, for the window and the CLI.

import type { HeldMessage } from '../../../engine/protocol/control/stepping.ts';
import type { StateChange } from '../../analysis/model/lesson-view.ts';

const VALUE_NAMES = {
  process: 'state',
  role: 'role',
  term: 'term',
  commitIndex: 'commit index',
  syncedIndex: 'last fsynced index',
} as const;

/** `messagesText` describes the messages of one run, given those of the other. */
export function changeRow(
  change: StateChange,
  messagesText: (messages: readonly HeldMessage[], others: readonly HeldMessage[]) => string,
): [name: string, off: string, on: string] {
  const row = <T>(name: string, { off, on }: { off: T; on: T }, text: (value: T) => string) =>
    [name, text(off), text(on)] satisfies [string, string, string];
  switch (change.kind) {
    case 'vote':
      return row(`n${change.nodeId} voted for`, change, (id) => (id === null ? 'no node' : `n${id}`));
    case 'log':
      return row(`Terms in the log of n${change.nodeId}`, change, (terms) => terms.join(' ') || 'empty');
    case 'messages':
      return ['Messages', messagesText(change.off, change.on), messagesText(change.on, change.off)];
    case 'reply':
      return row(`Reply to ${change.line}`, change, (reply) => reply?.text ?? 'pending');
    default:
      return [`n${change.nodeId} ${VALUE_NAMES[change.kind]}`, `${change.off}`, `${change.on}`];
  }
}
