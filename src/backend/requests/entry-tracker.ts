// Decides the fate of log entries from the nodes' statuses, for typed writes and for the requests of clients.

import type { EntriesRead } from '../../../engine/protocol/control/entry-view.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { termAt } from '../../analysis/incident/commit-mark.ts';
import type { Supervisor } from '../cluster/supervisor.ts';

/** The most reads of commit times in flight, so that a busy client does not load the leader. */
const READS_MAX = 16;

export interface EntryPosition {
  index: number;
  term: number;
}

/** `replaced`: the entry can no longer commit. Undefined if the status shows neither result. */
export type EntryFate = 'committed' | 'replaced' | undefined;

export type EntryListener = (fate: EntryFate, status: NodeStatus) => void;

export class EntryTracker {
  readonly #nodes: Pick<Supervisor, 'readEntries'> | null;
  readonly #followed = new Map<EntryListener, EntryPosition>();
  #readCount = 0;

  /** `nodes` is null if the nodes report no entries. */
  constructor(nodes: Pick<Supervisor, 'readEntries'> | null) {
    this.#nodes = nodes;
  }

  get canRead(): boolean {
    return this.#nodes !== null;
  }

  /** Calls the listener with each status from now on. Returns a function that ends the calls. */
  follow(entry: EntryPosition, listener: EntryListener): () => void {
    this.#followed.set(listener, entry);
    return () => this.#followed.delete(listener);
  }

  takeStatus(status: NodeStatus): void {
    for (const [listener, entry] of this.#followed) listener(fateIn(status, entry), status);
  }

  /** Reads a node's entry at the index. Resolves to null if the node does not answer. */
  async read(nodeId: NodeId, index: number): Promise<EntriesRead | null> {
    return this.#nodes?.readEntries(nodeId, index, 1).catch(() => null) ?? null;
  }

  /** Resolves to the time at which the node committed the entry, or to undefined if that is not available. */
  async commitTimeOn(nodeId: NodeId, { index, term }: EntryPosition): Promise<number | undefined> {
    if (this.#readCount >= READS_MAX) return undefined;
    this.#readCount++;
    const read = await this.read(nodeId, index);
    this.#readCount--;
    return (
      read?.entries.find((each) => each.index === index && each.term === term)?.life.committed ?? undefined
    );
  }
}

function fateIn(status: NodeStatus, { index, term }: EntryPosition): EntryFate {
  const { commitIndex } = status.raft;
  const committedTerm = termAt(status, Math.min(index, commitIndex));
  if (!committedTerm) return undefined;
  if (index <= commitIndex) return committedTerm === term ? 'committed' : 'replaced';
  // Terms never decrease along a log, so no entry of an earlier term can follow a committed one.
  return committedTerm > term ? 'replaced' : undefined;
}
