// Recognizes the Ready at which a leader has reached an armed kill point. Every message and reply leaves a node through a
// Ready, so a driver that stops before that Ready has revealed nothing about it.

import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { DecodeError } from '../../protocol/bytes/decode-error.ts';
import type { KillPointReport, KillTrigger } from '../../protocol/control/kill-point.ts';
import { type Command, isRead } from '../../protocol/operations/command.ts';
import { decodeProposal } from '../../protocol/operations/command-codec.ts';
import type { Raft } from '../../raft/raft.ts';
import type { Ready } from '../../raft/ready.ts';
import { type Entry, EntryKind } from '../../raft/types.ts';

export class KillPointDetector {
  readonly #raft: Raft;
  readonly #trigger: KillTrigger;
  /** The first matching entry that this node has appended as the leader of its current term. */
  #match: Pick<Entry, 'index' | 'term'> | undefined;

  constructor(raft: Raft, trigger: KillTrigger) {
    this.#raft = raft;
    this.#trigger = trigger;
  }

  /** Returns the entry if the node is at the kill point. Call this with every Ready, before any of it is executed. */
  inspect({ entries }: Ready): Omit<KillPointReport, 'at'> | null {
    const { role, currentTerm, commitIndex } = this.#raft;
    const { point, keys } = this.#trigger;
    if (role !== 'leader') return null;
    if (this.#match?.term !== currentTerm)
      this.#match = entries.find((entry) => entry.term === currentTerm && matches(entry, keys));
    if (this.#match === undefined) return null;
    const { index, term } = this.#match;
    return point === 'before-replication' || commitIndex >= index ? { point, index, term } : null;
  }
}

function matches({ kind, data }: Entry, keys: KillTrigger['keys']): boolean {
  if (kind !== EntryKind.command) return false;
  const isSelected = (key: ByteString): boolean =>
    'only' in keys ? key === keys.only : !key.startsWith(keys.exceptPrefix);
  try {
    return mayWrite(decodeProposal(data).command, isSelected);
  } catch (error) {
    if (error instanceof DecodeError) return false;
    throw error;
  }
}

/** Returns whether the command can change a selected key. Conditions are ignored, because they are evaluated after the commit. */
function mayWrite(command: Command, isSelected: (key: ByteString) => boolean): boolean {
  if (isRead(command.type)) return false;
  switch (command.type) {
    case 'txn':
      return [...command.success, ...command.failure].some((operation) => mayWrite(operation, isSelected));
    case 'bulkSet':
    case 'bulkSetWith':
    case 'bulkLoad':
      return command.items.some(({ key }) => isSelected(key));
    case 'deleteMany':
      return command.keys.some(isSelected);
    case 'rename':
      return isSelected(command.from) || isSelected(command.to);
    case 'copy':
      return isSelected(command.to);
    case 'flush':
      return true;
    default:
      return 'key' in command && isSelected(command.key);
  }
}
