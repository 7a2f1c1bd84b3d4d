// Counts a leader's writes, and recognizes the Ready at which it has reached an armed kill point. Every message and reply
// leaves a node through a Ready, so a driver that stops before that Ready has revealed nothing about it.

import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { DecodeError } from '../../protocol/bytes/decode-error.ts';
import type {
  KillPoint,
  KillPointReport,
  KillTrigger,
  WriteTally,
} from '../../protocol/control/kill-point.ts';
import { type Command, isRead } from '../../protocol/operations/command.ts';
import { decodeProposal } from '../../protocol/operations/command-codec.ts';
import { describeCommand } from '../../protocol/operations/command-text.ts';
import type { Raft } from '../../raft/raft.ts';
import type { Ready } from '../../raft/ready.ts';
import { type Entry, EntryKind } from '../../raft/types.ts';
import type { HostLoop, LoopInspector } from './host-loop.ts';

/** Of the selected writes, and of the others, a node lists this many. It also lists the write at which it is killed. */
const LISTED_MAX = 10;

/** Selects the entry at which the leader is killed. */
export interface KillSelector {
  /** Called once for each entry that the leader appends, until it returns true. */
  isDue(entry: Entry): boolean;
  /** If present, the kill after the commit happens only if this returns true once the entry is applied. */
  confirm?: ((index: number) => boolean) | undefined;
  appendedForwarded?: LoopInspector['appendedForwarded'];
}

interface DetectorParts {
  raft: Raft;
  loop: Pick<HostLoop, 'holdMessages'>;
  point: KillPoint;
  selector: KillSelector;
  onReached(entry: Omit<KillPointReport, 'at'>): void;
}

export class KillPointDetector implements LoopInspector {
  readonly #parts: DetectorParts;
  /** The entry at which this node is killed, if it remains the leader of that term. */
  #match: Pick<Entry, 'index' | 'term'> | undefined;

  constructor(parts: DetectorParts) {
    this.#parts = parts;
  }

  beforeReady({ entries }: Ready): void {
    const { raft, loop, point, selector, onReached } = this.#parts;
    const { role, currentTerm, commitIndex } = raft;
    // If the leader of the nth write was deposed before the kill point, the next selected write takes its place.
    if (role !== 'leader' || this.#match?.term !== currentTerm) this.#forgetMatch();
    if (role !== 'leader') return;
    this.#match ??= entries.find((entry) => entry.term === currentTerm && selector.isDue(entry));
    if (this.#match === undefined) return;
    const { index, term } = this.#match;
    if (point === 'after-commit' && commitIndex < index) return;
    // No follower may learn of the commit while the leader applies the entry.
    if (point === 'after-commit' && selector.confirm !== undefined) loop.holdMessages(true);
    else onReached({ point, index, term });
  }

  afterReady(): void {
    const { raft, point, selector, onReached } = this.#parts;
    if (this.#match === undefined || raft.lastApplied < this.#match.index) return;
    const { index, term } = this.#match;
    if (selector.confirm?.(index)) onReached({ point, index, term });
    else this.#forgetMatch();
  }

  appendedForwarded(from: number, firstIndex: number): void {
    this.#parts.selector.appendedForwarded?.(from, firstIndex);
  }

  #forgetMatch(): void {
    this.#match = undefined;
    this.#parts.loop.holdMessages(false);
  }
}

/** Selects a write by its position among the entries that may change the trigger's keys. */
export class WriteCounter implements KillSelector {
  readonly #trigger: KillTrigger;
  readonly #tally: WriteTally;
  #othersListed = 0;

  constructor(trigger: KillTrigger, tally: WriteTally) {
    this.#trigger = trigger;
    this.#tally = tally;
  }

  /** Adds the entry to the tally if it is a write, and returns whether the kill is due at it. */
  isDue(entry: Entry): boolean {
    const command = commandOf(entry);
    if (command === null) return false;
    const { keys, ignoredPrefix } = this.#trigger;
    const isVisible = (key: ByteString): boolean => ignoredPrefix === null || !key.startsWith(ignoredPrefix);
    const isSelected = (key: ByteString): boolean =>
      isVisible(key) && ('only' in keys ? key === keys.only : key.startsWith(keys.prefix));
    if (!mayWrite(command, isVisible)) return false;
    const nth = mayWrite(command, isSelected) ? this.#tally.count() : null;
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
