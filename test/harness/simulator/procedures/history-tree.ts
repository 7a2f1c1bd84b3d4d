// Follows the logs of all nodes through one tree of entries. After a loss, an index and a term no longer identify an entry.
// Every write stores a new number under one key, so an entry is identified by its index, its term and that key's value.
import { type Entry, EntryKind, type NodeId } from '../../../../engine/raft/types.ts';
import { proposalOf } from '../applied-outcome.ts';
import { type NodeView, Violation } from '../checkers/checker.ts';
import type { NodeCheckers } from '../checkers/checker-set.ts';

export const KEY = 'write';

/** An entry with the history before it. */
export interface Link {
  readonly index: number;
  readonly term: number;
  readonly parent: Link | null;
  /** The value of `KEY` after this entry; 0 before the first write. */
  readonly value: number;
  /** The last write up to this entry. */
  lastWrite: Link | null;
}

/** Returns the entry at `index` in the history of `link`, or the oldest one if the history begins later. */
export function linkAt(link: Link, index: number): Link {
  let found = link;
  while (found.index > index && found.parent !== null) found = found.parent;
  return found;
}

export function contains(link: Link, earlier: Link | null): boolean {
  return earlier === null || linkAt(link, earlier.index) === earlier;
}

type LinkIdentity = Pick<Link, 'index' | 'term' | 'value'>;

function keyOf({ index, term, value }: LinkIdentity): string {
  return `${index}/${term}/${value}`;
}

const ignore = (): void => {};

export class HistoryTree implements NodeCheckers {
  /** The write with the highest number that any node has applied. */
  newestWrite: Link | null = null;
  readonly #links = new Map<string, Link>();
  /** The values of the writes, by the checksum of their entries. */
  readonly #values = new Map<number, number>();
  readonly #nodes = new Map<NodeId, { last: Link; appliedWrite: Link | null }>();
  readonly nodeRetired = ignore;
  readonly readyTaken = ignore;
  readonly batchDurable = ignore;
  readonly messageLeft = ignore;
  readonly stateDumped = ignore;
  readonly readAsked = ignore;
  readonly readConfirmed = ignore;

  nodeStarted(node: NodeView): void {
    const { log } = node;
    let last = this.#snapshotOf(node);
    const appliedWrite = last.lastWrite;
    for (let index = log.baseIndex + 1; index <= log.lastIndex; index++)
      last = this.#extend(last, log.termAt(index) ?? 0, log.sumAt(index) ?? 0);
    this.#nodes.set(node.id, { last, appliedWrite });
  }

  entryHanded(node: NodeView, { entry, sum }: { entry: Entry; sum: number }): void {
    const command = entry.kind === EntryKind.command ? proposalOf(entry)?.command : undefined;
    if (command?.type === 'set') this.#values.set(sum, Number(command.value));
    const state = this.#stateOf(node);
    state.last = this.#extend(linkAt(state.last, entry.index - 1), entry.term, sum);
  }

  applied(node: NodeView, { entry }: { entry: Entry }): void {
    if (entry.kind !== EntryKind.command) return;
    const state = this.#stateOf(node);
    state.appliedWrite = linkAt(state.last, entry.index);
    if (state.appliedWrite.value > (this.newestWrite?.value ?? 0)) this.newestWrite = state.appliedWrite;
  }

  restored(node: NodeView, index: number): void {
    const last = this.#snapshotOf(node);
    const { appliedWrite } = this.#stateOf(node);
    if (!contains(last, appliedWrite)) {
      const message = `the snapshot at ${index} erased the write at ${appliedWrite?.index} that n${node.id} had applied`;
      throw new Violation('erased history', 'L12', message);
    }
    this.#nodes.set(node.id, { last, appliedWrite: last.lastWrite });
  }

  lastOf(node: NodeView): Link {
    return this.#stateOf(node).last;
  }

  /** Returns the entry, or null if no node has had it. */
  find(entry: LinkIdentity): Link | null {
    return this.#links.get(keyOf(entry)) ?? null;
  }

  /** Returns whether each of the two nodes has applied a write that the other's history lacks. */
  haveAppliedDifferentWrites(left: NodeView, right: NodeView): boolean {
    const [one, other] = [left, right].map((node) => this.#stateOf(node).appliedWrite);
    return one != null && other != null && !contains(one, other) && !contains(other, one);
  }

  /** Returns whether Raft's rules can make the node's log equal to that of `leader` without losing a committed entry. */
  canFollow(node: NodeView, leader: NodeView): boolean {
    const leaderLast = this.lastOf(leader);
    let own = this.lastOf(node);
    for (; !contains(leaderLast, own); own = own.parent) {
      const other = linkAt(leaderLast, own.index);
      const isReused = other.index === own.index && other.term === own.term;
      if (isReused || own.index <= node.raft.commitIndex || own.parent === null) return false;
    }
    return true;
  }

  #stateOf({ id }: NodeView): { last: Link; appliedWrite: Link | null } {
    const state = this.#nodes.get(id);
    if (state === undefined) throw new Error(`n${id} has not started`);
    return state;
  }

  /** A snapshot that a repair wrote begins a new history. */
  #snapshotOf({ log, keyspace }: NodeView): Link {
    const value = Number(keyspace.get(KEY)?.value ?? 0);
    return this.#intern({ index: log.baseIndex, term: log.baseTerm, parent: null, value, lastWrite: null });
  }

  #extend(parent: Link, term: number, sum: number): Link {
    const value = this.#values.get(sum) ?? parent.value;
    const link: Link = { index: parent.index + 1, term, parent, value, lastWrite: parent.lastWrite };
    if (value !== parent.value) link.lastWrite = link;
    return this.#intern(link);
  }

  #intern(link: Link): Link {
    const key = keyOf(link);
    const known = this.#links.get(key) ?? link;
    this.#links.set(key, known);
    return known;
  }
}
