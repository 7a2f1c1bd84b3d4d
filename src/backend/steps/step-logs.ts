// The logs of a sandbox as the step view shows them. Terms come from the nodes' statuses, and commands are read once.

import { ExitCode } from '../../../engine/protocol/control/control.ts';
import type { EntryView } from '../../../engine/protocol/control/entry-view.ts';
import type { KeyspaceStatus, RaftStatus } from '../../../engine/protocol/control/node-status.ts';
import type { StepEntry, StepLog } from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { NodeView } from '../../analysis/model/cluster-view.ts';
import type { Supervisor } from '../cluster/supervisor.ts';

const SHOWN_ENTRIES_MAX = 64;
const COMMAND_LENGTH_MAX = 24;
const UNKNOWN_COMMAND = '?';

export class StepLogs {
  readonly #supervisor: Pick<Supervisor, 'readEntries'>;
  /** By `index@term`, which identifies an entry while all safety rules hold. */
  readonly #shared = new Map<string, string>();
  /** By `nodeId index@term`. They are read once a safety rule has been off. */
  readonly #own = new Map<string, string>();
  /** The latest entry object of each index. Every move retains its view, so views share equal entries. */
  readonly #entries = new Map<number, StepEntry>();
  /** The state of each log at the last refresh. */
  readonly #seen = new Map<NodeId, string>();
  /** The synced index at the last refresh. The status that a node sends as it loses power can overstate it. */
  readonly #synced = new Map<NodeId, number>();
  /** The state in each snapshot, by `nodeId index`. While all safety rules hold, the index alone is also a key. */
  readonly #snapshots = new Map<string | number, KeyspaceStatus>();

  constructor(supervisor: Pick<Supervisor, 'readEntries'>) {
    this.#supervisor = supervisor;
  }

  clear(): void {
    this.#entries.clear();
    for (const map of [this.#shared, this.#own, this.#seen, this.#synced, this.#snapshots]) map.clear();
  }

  /** Reads the commands of new entries. `mayDiffer`: entries with the same index and term can have different commands. */
  async refresh(nodes: readonly NodeView[], mayDiffer: boolean): Promise<void> {
    for (const { process, status } of nodes) {
      if (process.state !== 'running' || status === null) continue;
      const { nodeId, pid } = process;
      this.#synced.set(nodeId, status.disk.syncedIndex);
      const { lastApplied, lastIncludedIndex } = status.raft;
      if (lastApplied > 0 && lastApplied === lastIncludedIndex) {
        this.#snapshots.set(`${nodeId} ${lastApplied}`, status.keyspace);
        if (mayDiffer) this.#snapshots.delete(lastApplied);
        else this.#snapshots.set(lastApplied, status.keyspace);
      }
      const state = `${pid} ${status.raft.lastIndex} ${status.raft.logTerms}`;
      if (this.#seen.get(nodeId) === state) continue;
      this.#seen.set(nodeId, state);
      const first = positionsOf(status.raft).find((entry) => mayDiffer || !this.#shared.has(keyOf(entry)));
      if (first === undefined) continue;
      // A node that exits meanwhile is read again after its restart.
      const read = await this.#supervisor
        .readEntries(nodeId, first.index, SHOWN_ENTRIES_MAX)
        .catch(() => null);
      if (read === null) this.#seen.delete(nodeId);
      for (const entry of read?.entries ?? []) {
        if (mayDiffer) this.#own.set(`${nodeId} ${keyOf(entry)}`, shortCommand(entry));
        else this.#shared.set(keyOf(entry), shortCommand(entry));
      }
    }
  }

  #entry(nodeId: NodeId, position: Position, isSynced: boolean): StepEntry {
    const { index, term } = position;
    const known = this.#entries.get(index);
    const isKnown = known?.term === term && known.isSynced === isSynced;
    if (isKnown && this.#own.size === 0 && known.command !== UNKNOWN_COMMAND) return known;
    const key = keyOf(position);
    const command = this.#own.get(`${nodeId} ${key}`) ?? this.#shared.get(key) ?? UNKNOWN_COMMAND;
    if (isKnown && known.command === command) return known;
    const entry = { index, term, command, isSynced };
    this.#entries.set(index, entry);
    return entry;
  }

  view(nodes: readonly NodeView[]): StepLog[] {
    return nodes.map(({ process: { nodeId, exit }, status, lastWords }) => {
      const known = status ?? lastWords;
      if (known === null) return { nodeId, snapshotIndex: 0, entries: [] };
      const entries = positionsOf(known.raft).map((position) =>
        this.#entry(nodeId, position, position.index <= known.disk.syncedIndex),
      );
      const snapshotIndex = known.raft.firstIndex - 1;
      const snapshotState =
        this.#snapshots.get(`${nodeId} ${snapshotIndex}`) ?? this.#snapshots.get(snapshotIndex);
      const hasLostPower = status === null && exit?.code === ExitCode.powerCut;
      return {
        nodeId,
        snapshotIndex,
        ...(snapshotState && { snapshotState }),
        entries: hasLostPower
          ? entries.filter(({ index }) => index <= (this.#synced.get(nodeId) ?? 0))
          : entries,
      };
    });
  }
}

type Position = Pick<EntryView, 'index' | 'term'>;

function keyOf({ index, term }: Position): string {
  return `${index}@${term}`;
}

function positionsOf({ firstIndex, lastIndex, logTerms }: RaftStatus): Position[] {
  const positions: Position[] = [];
  for (let index = Math.max(firstIndex, lastIndex - SHOWN_ENTRIES_MAX + 1); index <= lastIndex; index++) {
    const term = logTerms.findLast(([first]) => first <= index)?.[1];
    if (term !== undefined) positions.push({ index, term });
  }
  return positions;
}

function shortCommand(entry: EntryView): string {
  const characters = [...commandText(entry)];
  return characters.length > COMMAND_LENGTH_MAX
    ? `${characters.slice(0, COMMAND_LENGTH_MAX - 1).join('')}…`
    : characters.join('');
}

function commandText({ kind, fields, words }: EntryView): string {
  if (kind === 'noop') return 'no-op';
  if (kind === 'configuration')
    return Array.isArray(fields.votersOutgoing) && fields.votersOutgoing.length > 0 ? 'C old,new' : 'config';
  switch (fields.type) {
    case 'set':
      return `${fields.key}←${fields.value}`;
    case 'delete':
      return `del ${fields.key}`;
    case 'incr':
      return `${fields.key}+=${fields.by}`;
    case 'openSession':
      return 'session';
    default:
      return words;
  }
}
