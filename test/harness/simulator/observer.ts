// Tells the checkers what a replica does. For this it wraps methods of the core, the log, the state and the snapshots. The
// production code knows nothing of it.

import type { Keyspace } from '../../../engine/kv/keyspace.ts';
import { crc32 } from '../../../engine/protocol/bytes/crc32.ts';
import { readU32 } from '../../../engine/protocol/bytes/little-endian.ts';
import { withReasonText } from '../../../engine/protocol/control/reason-text.ts';
import { frameOf } from '../../../engine/protocol/operations/entry-frame.ts';
import type { Raft } from '../../../engine/raft/raft.ts';
import type { Ready } from '../../../engine/raft/ready.ts';
import type { Configuration, CoreEvent, Entry, HardState, RaftEvent } from '../../../engine/raft/types.ts';
import type { SnapshotStore } from '../../../engine/storage/snapshots/snapshot-store.ts';
import type { LogBatch, LogStore } from '../../../engine/storage/types.ts';
import { countOutcome, proposalOf } from './applied-outcome.ts';
import type { NodeView } from './checkers/checker.ts';
import type { NodeCheckers } from './checkers/checker-set.ts';
import { sumOfState } from './checkers/final-state.ts';

export interface ObserverOptions {
  node: NodeView;
  checkers: NodeCheckers;
  raft: Raft;
  keyspace: Keyspace;
  snapshots: SnapshotStore;
  /** See SnapshotSizes. */
  stateBlockBytes: number;
  happened: (event: RaftEvent) => void;
  count: (what: string) => void;
  /** Called when the batch is handed to the log. */
  appended: (batch: LogBatch) => void;
  /** Called before each tick of the core. */
  ticked: () => void;
  /** Called when the batch is on disk, before the replica is told. */
  durable: (batch: LogBatch) => void;
  /** To be called before each action of the node, which may die there. False when it is dead. */
  acts: () => boolean;
  /** Runs a check. A Violation ends the simulation. */
  runCheck: (check: () => void) => void;
}

/** Checksum of an entry's frame, which is over its index, term, kind and data. */
export function sumOf(entry: Entry): number {
  return readU32(frameOf(entry), 4);
}

/** Returns the log store that the replica must use. */
export function observe(store: LogStore, options: ObserverOptions): LogStore {
  const { node, raft, keyspace, snapshots, checkers, count, acts, runCheck } = options;
  const toApply: Entry[] = [];

  /** Tells the checkers of entries without a command, which are not applied to `keyspace`. */
  const skipTo = (beforeIndex: number): void => {
    while ((toApply[0]?.index ?? beforeIndex) < beforeIndex) {
      const entry = toApply.shift() as Entry;
      runCheck(() => checkers.applied(node, { entry, sum: sumOf(entry), proposal: null, result: null }));
    }
  };

  const ready = raft.ready.bind(raft);
  raft.ready = (countMax?: number): Ready => {
    // What the host had no time for comes again.
    skipTo(raft.lastApplied + 1);
    const owed = ready(countMax);
    runCheck(() => {
      for (const entry of owed.entries) handOver(options, entry);
      for (const event of owed.events) options.happened(withReasonText(event));
      checkers.readyTaken(node, configurationsIn(owed.events));
    });
    toApply.splice(0, toApply.length, ...owed.committed);
    for (const { token, index } of owed.reads) {
      if (index === 0) count('read failed');
      else count(raft.role === 'leader' ? 'read round' : 'follower read');
      if (index !== 0) runCheck(() => checkers.readConfirmed(node, token, index));
    }
    return owed;
  };

  const readIndex = raft.readIndex.bind(raft);
  raft.readIndex = (token) => {
    runCheck(() => checkers.readAsked(node, token));
    readIndex(token);
  };

  const compact = raft.compact.bind(raft);
  raft.compact = (index) => {
    compact(index);
    if (index > node.log.baseIndex) count('log cut');
    node.log.compact(index);
  };

  const apply = keyspace.apply.bind(keyspace);
  keyspace.apply = (...applied) => {
    acts();
    const [index] = applied;
    skipTo(index);
    const entry = toApply.shift() as Entry;
    const proposal = proposalOf(entry);
    const result = apply(...applied);
    if (node.isUp) {
      runCheck(() => checkers.applied(node, { entry, sum: sumOf(entry), proposal, result }));
      countOutcome(entry, proposal, result, count);
    }
    return result;
  };

  watchTicks(options);
  watchSnapshots(snapshots, options);
  return observeStore(store, options, () => {
    toApply.length = 0;
  });
}

/** Wraps the log store. `onRestart` is called when a snapshot replaces the log. */
function observeStore(store: LogStore, options: ObserverOptions, onRestart: () => void): LogStore {
  const { node, keyspace, checkers, count, acts, runCheck, durable } = options;
  // Entries that are appended after a restart of the log may be durable before the old files are deleted.
  const restarts: { index: number; term: number }[] = [];
  let restarted = 0;
  const restartUpTo = (count: number): void => {
    for (; restarted < count; restarted++)
      node.durableLog.restartAt(restarts[restarted] as (typeof restarts)[0]);
  };

  /** The last result of `saveVote`. Batches that were appended before it become durable later, and do not undo it. */
  let savedVote: HardState | null = null;
  const withSavedVote = (logged: HardState | null): HardState | null => {
    if (logged === null || savedVote === null || logged.currentTerm > savedVote.currentTerm) return logged;
    if (logged.currentTerm === savedVote.currentTerm && logged.votedFor !== 0) return logged;
    return { ...savedVote, commitIndex: logged.commitIndex };
  };

  return {
    ...unobserved(store),
    append(batch, onDurable) {
      if (!acts()) return;
      options.appended(batch);
      const restartsBefore = restarts.length;
      store.append(batch, () => {
        restartUpTo(restartsBefore);
        durable({ ...batch, hardState: withSavedVote(batch.hardState) });
        runCheck(() => checkers.batchDurable(node));
        onDurable();
      });
    },
    saveVote(hardState, onDurable) {
      if (!acts()) return;
      store.saveVote?.(hardState, () => {
        savedVote = hardState;
        count('vote saved outside the log');
        durable({ hardState: withSavedVote(node.durableHardState), entries: [] });
        runCheck(() => checkers.batchDurable(node));
        onDurable();
      });
    },
    async restartAt(point) {
      // Core, state and log stand at the snapshot's index now.
      node.log.restartAt(point);
      onRestart();
      runCheck(() => {
        checkers.restored(node, point.index);
        checkers.stateDumped(node, point.index, sumOfState(keyspace, options.stateBlockBytes));
      });
      const restartsBefore = restarts.push(point);
      await store.restartAt(point);
      restartUpTo(restartsBefore);
    },
  };
}

/** What no checker needs to see. */
function unobserved(store: LogStore): Omit<LogStore, 'append' | 'restartAt'> {
  return {
    compact: (index) => store.compact(index),
    markRefetched: () => store.markRefetched(),
    noteCommitted: (index) => store.noteCommitted(index),
    health: () => store.health(),
    status: () => store.status(),
    close: () => store.close(),
  };
}

function configurationsIn(events: readonly CoreEvent[]): Configuration[] {
  return events.flatMap((event) => (event.type === 'configurationChanged' ? event.configuration : []));
}

function handOver({ node, checkers }: ObserverOptions, entry: Entry): void {
  const previousTerm = node.log.termAt(entry.index - 1) ?? 0;
  const sum = sumOf(entry);
  node.log.put(entry, sum);
  const { index, term } = entry;
  checkers.entryHanded(node, { index, term, sum, previousTerm, entry });
}

function watchTicks({ raft, ticked }: ObserverOptions): void {
  const tick = raft.tick.bind(raft);
  raft.tick = () => {
    ticked();
    tick();
  };
}

/** Tells the checkers the checksum of each snapshot that is written. [K6] */
function watchSnapshots(snapshots: SnapshotStore, { node, checkers, runCheck }: ObserverOptions): void {
  const begin = snapshots.begin.bind(snapshots);
  snapshots.begin = async (identity) => {
    const writer = await begin(identity);
    let sum = 0;
    const write = writer.write.bind(writer);
    writer.write = (bytes) => {
      sum = crc32(bytes, 0, bytes.length, sum);
      return write(bytes);
    };
    const finish = writer.finish.bind(writer);
    writer.finish = async () => {
      await finish();
      if (node.isUp) runCheck(() => checkers.stateDumped(node, identity.lastIncludedIndex, sum));
    };
    return writer;
  };
}
