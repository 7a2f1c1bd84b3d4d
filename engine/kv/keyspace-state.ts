import type { TermSpan } from '../raft/types.ts';
import type { ClientWrite } from './client-table.ts';
import type { Records } from './records/records.ts';
import type { RecordsView } from './records/records-view.ts';
import type { Session } from './sessions.ts';

interface StateBesideRecords {
  /** Index of the last entry that changed a key. */
  revision: number;
  /** Index of the last entry whose effect is included. */
  lastApplied: number;
  /** Of all commands up to there; null when it is not known. [L12] */
  checksum: number | null;
  /** See CommandChecksums. Absent or empty in a snapshot of an earlier version. */
  termSpans?: readonly TermSpan[];
  /** Of the cluster, where the node that takes a snapshot knows it: see replica/runtime/cluster-origin.ts. Absent or 0 otherwise. */
  origin?: number;
  /** The replicated time, milliseconds since 1970; 0 before any entry had one. [K7] */
  time: number;
  /** By their last use, the oldest first. */
  sessions: readonly Session[];
  /** The last write of each client that identifies itself by an ID, least recently used first. */
  clients: readonly ClientWrite[];
  /** See RemovedRevisions. Absent if there are none. */
  removed?: ReadonlyMap<number, number>;
}

/** The replicated state as of one entry. dumpKeyspace reads it once; then it must be released. */
export interface KeyspaceView extends StateBesideRecords {
  /** Includes keys whose end has come but that no entry has removed yet: clients do not see them any more. [K8] */
  records: RecordsView;
}

/** A replicated state that a keyspace can take over. */
export interface KeyspaceState extends StateBesideRecords {
  records: Records;
}
