// Kills the leader at the nth selected write. It counts the entries that leaders append, and stops the node before the
// Ready at which that entry reaches the kill point, so that no message or reply reveals it.

import type { ByteString } from '../protocol/bytes/byte-string.ts';
import { DecodeError } from '../protocol/bytes/decode-error.ts';
import type { CountedTrigger, WriteTally } from '../protocol/control/kill-point.ts';
import { type Command, isRead } from '../protocol/operations/command.ts';
import { decodeProposal } from '../protocol/operations/command-codec.ts';
import { describeCommand } from '../protocol/operations/command-text.ts';
import type { Ready } from '../raft/ready.ts';
import { type Entry, EntryKind } from '../raft/types.ts';
import type { LoopHook } from '../replica/driver/host-loop.ts';
import type { EntryPosition } from '../server/requests/connection-hook.ts';
import type { ArmedWrites, FaultParts } from './fault-parts.ts';
import type { FollowedRequest } from './followed-request.ts';
import { isSelected, mayChange } from './key-selection.ts';
import type { RequestDetails } from './reports/request-details.ts';

/** Of the selected writes, and of the others, a node lists this many. It also lists the write at which it is killed. */
const LISTED_MAX = 10;

export class CountedKill implements ArmedWrites, LoopHook {
  readonly loopHook: LoopHook = this;
  readonly #parts: FaultParts;
  readonly #trigger: CountedTrigger;
  readonly #tally: WriteTally;
  /** The entry at which this node is killed, if it remains the leader of that term. */
  #match: EntryPosition | undefined;
  #hasReachedPoint = false;
  #othersListed = 0;

  constructor(parts: FaultParts, trigger: CountedTrigger) {
    this.#parts = parts;
    this.#trigger = trigger;
    this.#tally = parts.host.tallyOf(trigger.tokenPath);
  }

  /** Executes a write alone if it can be the nth, so that the kill splits its pipeline exactly there. */
  take(request: FollowedRequest, { keys }: RequestDetails): void {
    if (!mayChange(keys, this.#trigger.keys)) {
      request.execute();
      return;
    }
    const position = this.#tally.begin();
    let isSettled = false;
    const settle = (): void => {
      // The leader counts the entry later in this turn.
      if (!isSettled) this.#parts.node.clock.soon(() => this.#tally.settle());
      isSettled = true;
    };
    request.listener = { appended: settle, answered: settle };
    // Another node may have been killed already, while the parent is blocked and cannot disarm this one.
    const { nth, tokenPath } = this.#trigger;
    if (position >= nth && this.#parts.host.isUnclaimed(tokenPath)) request.executeAlone();
    else request.execute();
  }

  handle(ready: Ready, execute: (ready: Ready) => void): void {
    const { point, tokenPath } = this.#trigger;
    const entry = this.#hasReachedPoint ? undefined : this.#entryAtPoint(ready);
    if (entry !== undefined) {
      this.#hasReachedPoint = true;
      if (this.#parts.kill(tokenPath, { point, index: entry.index, term: entry.term })) return;
    }
    execute(ready);
  }

  #entryAtPoint({ entries }: Ready): EntryPosition | undefined {
    const { role, currentTerm, commitIndex } = this.#parts.node.raft;
    // If the leader of the nth write was deposed before the kill point, the next selected write takes its place.
    if (role !== 'leader' || this.#match?.term !== currentTerm) this.#match = undefined;
    if (role !== 'leader') return undefined;
    this.#match ??= entries.find((entry) => entry.term === currentTerm && this.#count(entry));
    const isUncommitted = this.#match !== undefined && commitIndex < this.#match.index;
    return this.#trigger.point === 'after-commit' && isUncommitted ? undefined : this.#match;
  }

  /** Adds the entry to the tally if it is a write, and returns whether the kill is due at it. */
  #count(entry: Entry): boolean {
    const command = commandOf(entry);
    if (command === null) return false;
    const { keys, ignoredPrefix } = this.#trigger;
    const isVisible = (key: ByteString): boolean => ignoredPrefix === null || !key.startsWith(ignoredPrefix);
    if (!mayWrite(command, isVisible)) return false;
    const nth = mayWrite(command, (key) => isVisible(key) && isSelected(key, keys))
      ? this.#tally.count()
      : null;
    const isDue = nth !== null && nth >= this.#trigger.nth;
    if (isDue || (nth ?? ++this.#othersListed) <= LISTED_MAX)
      this.#tally.list({ nth, index: entry.index, term: entry.term, text: describeCommand(command) });
    return isDue;
  }
}

function commandOf({ kind, data }: Entry): Command | null {
  if (kind !== EntryKind.command) return null;
  try {
    return decodeProposal(data).command;
  } catch (error) {
    if (error instanceof DecodeError) return null;
    throw error;
  }
}

/** Returns whether the command can change a selected key. Conditions are ignored, because they are evaluated after the commit. */
function mayWrite(command: Command, isWanted: (key: ByteString) => boolean): boolean {
  if (isRead(command.type)) return false;
  switch (command.type) {
    case 'txn':
      return [...command.success, ...command.failure].some((operation) => mayWrite(operation, isWanted));
    case 'bulkSet':
    case 'bulkSetWith':
    case 'bulkLoad':
      return command.items.some(({ key }) => isWanted(key));
    case 'deleteMany':
      return command.keys.some(isWanted);
    case 'rename':
      return isWanted(command.from) || isWanted(command.to);
    case 'copy':
      return isWanted(command.to);
    case 'flush':
      return true;
    default:
      return 'key' in command && isWanted(command.key);
  }
}
