// Mutations of elections, replication, commitment and reads in the Raft core.
import type { Mutation } from './mutation.ts';

/**
 * Makes the leader probe from the start of the log, which is safe but slow. The real leader finds the first differing
 * entry, so it rarely sends a message that ends before that entry. [C5]
 */
const PROBES_FROM_THE_START = {
  file: 'raft/progress.ts',
  from: "const probed = this.state === 'probe' ? this.nextIndex : 0;",
  to: 'const probed = 0;',
};

/** Removes the comparison of histories [L12] from heartbeats, which would hide a wrong commit index in them. */
const HEARTBEAT_COMMITS_UNCOMPARED = {
  file: 'raft/append-entries.ts',
  from: 'if (leaderCommit > core.comparedIndex)',
  to: 'if (false)',
};

export const RAFT_MUTATIONS: readonly Mutation[] = [
  {
    name: 'commits an entry of an earlier term by counting replicas',
    rule: 'C3',
    edits: [
      {
        file: 'raft/safety-rules.ts',
        from: 'return log.termAt(majorityIndex) === currentTerm;',
        to: 'return true;',
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'own-term commit', seed: 5 },
      {
        harness: 'simulator',
        checker: 'commitment',
        seed: 286,
        theme: 'churn',
        withoutCheckers: ['own-term commit'],
        isRare: true,
      },
      { harness: 'core', checker: 'own-term commit', seed: 2 },
    ],
  },
  {
    name: 'votes again after a restart',
    rule: 'E3',
    edits: [{ file: 'raft/core.ts', from: 'votedFor: hardState.votedFor,', to: 'votedFor: 0,' }],
    detections: [{ harness: 'simulator', checker: 'durability', seed: 5 }],
  },
  {
    name: 'acknowledges entries before the fsync',
    rule: 'L8',
    edits: [
      {
        file: 'raft/safety-rules.ts',
        from: 'return response.success;',
        to: 'return false;',
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'durability', seed: 1 },
      { harness: 'core', checker: 'commitment', seed: 1 },
    ],
  },
  {
    name: 'grants a vote before the fsync',
    rule: 'E3',
    edits: [
      {
        file: 'raft/request-vote.ts',
        from: "core.sendAfterSync({ type: 'RequestVoteResponse', to: message.from, voteGranted, ...loss });",
        to: "core.outbox.messages.push({ type: 'RequestVoteResponse', from: core.id, to: message.from, term: core.persistent.currentTerm, voteGranted });",
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'durability', seed: 1 },
      { harness: 'core', checker: 'election safety', seed: 16 },
    ],
  },
  {
    name: 'votes without comparing logs',
    rule: 'E5',
    edits: [
      {
        file: 'raft/safety-rules.ts',
        from: 'if (lastLogTerm !== log.lastTerm) return lastLogTerm > log.lastTerm;',
        to: 'return true;',
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'commitment', seed: 1 },
      { harness: 'core', checker: 'commitment', seed: 5 },
    ],
  },
  {
    name: 'compares logs only by length',
    rule: 'E5',
    edits: [
      {
        file: 'raft/safety-rules.ts',
        from: 'if (lastLogTerm !== log.lastTerm) return lastLogTerm > log.lastTerm;',
        to: '',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'commitment', seed: 57 }],
  },
  {
    name: 'truncates the log where entries match',
    rule: 'L3',
    edits: [
      {
        file: 'raft/append-entries.ts',
        from: 'log.termAt(entry.index) !== entry.term',
        to: 'log.termAt(entry.index) !== entry.term || entry.index > core.volatile.commitIndex',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'durability', seed: 195 }],
  },
  {
    name: 'allows committed entries to be truncated',
    rule: 'L4',
    edits: [
      {
        file: 'raft/append-entries.ts',
        from: 'if (acknowledgeCommittedPrefix(core, message)) return;',
        to: '',
      },
      {
        file: 'raft/append-entries.ts',
        from: 'log.termAt(entry.index) !== entry.term',
        to: 'true',
      },
      { file: 'raft/log.ts', from: 'if (fromIndex <= this.commitIndex) {', to: 'if (false) {' },
    ],
    detections: [{ harness: 'simulator', checker: 'durability', seed: 195 }],
  },
  {
    name: 'accepts entries without checking the previous entry',
    rule: 'L2',
    edits: [
      {
        file: 'raft/safety-rules.ts',
        from: 'return log.termAt(prevLogIndex) === prevLogTerm;',
        to: 'return log.termAt(prevLogIndex) !== null;',
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'log matching', seed: 33 },
      { harness: 'core', checker: 'log matching', seed: 6 },
    ],
  },
  {
    name: 'serves reads without a quorum round',
    rule: 'R2',
    edits: [
      {
        file: 'raft/reads.ts',
        from: 'if (round.round > confirmed) break;',
        to: 'if (round.round > confirmed + 1e9) break;',
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'read confirmation', seed: 92, theme: 'stale' },
      { harness: 'core', checker: 'read freshness', seed: 66 },
    ],
  },
  {
    name: 'serves reads before the first commit of its term',
    rule: 'R1',
    edits: [
      {
        file: 'raft/reads.ts',
        from: 'return core.log.termAt(commitIndex) === core.persistent.currentTerm;',
        to: 'return true;',
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'read freshness', seed: 6 },
      { harness: 'core', checker: 'read freshness', seed: 5 },
    ],
  },
  {
    name: 'confirms a read with a response to an earlier round',
    rule: 'R2',
    edits: [
      {
        file: 'raft/reads.ts',
        from: 'progress.readRound = message.readRound;',
        to: 'progress.readRound = core.reads.round;',
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'read confirmation', seed: 11, theme: 'stale', isRare: true },
    ],
  },
  {
    name: "counts the leader's own entries before the fsync",
    rule: 'L8',
    edits: [
      {
        file: 'raft/replication.ts',
        from: 'id === core.id ? log.stableIndex :',
        to: 'id === core.id ? log.lastIndex :',
      },
    ],
    detections: [
      { harness: 'simulator', checker: 'commitment', seed: 1 },
      { harness: 'core', checker: 'commitment', seed: 4 },
    ],
  },
  {
    name: "a follower adopts the leader's commit index without a bound",
    rule: 'C5',
    edits: [
      {
        file: 'raft/safety-rules.ts',
        from: 'return Math.min(leaderCommit, lastNewIndex);',
        to: 'return Math.min(leaderCommit, _log.lastIndex);',
      },
      PROBES_FROM_THE_START,
    ],
    detections: [
      { harness: 'simulator', checker: 'commitment', seed: 38, theme: 'churn' },
      { harness: 'core', checker: 'application', seed: 101 },
    ],
  },
  {
    name: 'a heartbeat carries the same commit index to every follower',
    rule: 'C5',
    edits: [
      {
        file: 'raft/heartbeats.ts',
        from: 'const leaderCommit = Math.min(progress.matchIndex, core.volatile.commitIndex);',
        to: 'const leaderCommit = core.volatile.commitIndex;',
      },
      HEARTBEAT_COMMITS_UNCOMPARED,
    ],
    detections: [{ harness: 'simulator', checker: 'commitment', seed: 5 }],
  },
  {
    name: 'applies entries out of order',
    rule: 'C6',
    edits: [
      {
        file: 'raft/log.ts',
        from: 'this.lastApplied += entries.length;\n    return entries;',
        to: 'this.lastApplied += entries.length;\n    return entries.reverse();',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'assertion', message: /^entry \d+ after \d+/, seed: 1 }],
  },
  {
    name: 'votes with a gap in its log',
    rule: 'E11',
    edits: [
      {
        file: 'raft/core.ts',
        from: 'return this.repair.refetchIndex !== 0 || this.rejoin !== null;',
        to: 'return false;',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'commitment', seed: 10, isRare: true }],
  },
  {
    name: 'sends messages for a term before the term is fsynced',
    rule: 'E1',
    edits: [
      {
        file: 'raft/core.ts',
        from: 'if (this.disk.stableTerm === this.persistent.currentTerm) this.outbox.messages.push(message);',
        to: 'if (this.disk.stableTerm >= 0) this.outbox.messages.push(message);',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'durability', seed: 1 }],
  },
  {
    name: 'an outdated snapshot replaces the log',
    rule: 'S8',
    edits: [
      {
        file: 'raft/snapshots.ts',
        from: 'if (snapshot.index <= core.volatile.commitIndex) return false;',
        to: '',
      },
      {
        file: 'raft/snapshots.ts',
        from: 'if (lastIncludedIndex > log.commitIndex && log.termAt(lastIncludedIndex) !== lastIncludedTerm) {',
        to: 'if (true) {',
      },
      {
        file: 'replica/driver/snapshot-receiver.ts',
        from: 'if (lastIncludedIndex <= this.#options.raft.commitIndex) {',
        to: 'if (false) {',
      },
      { file: 'raft/log.ts', from: 'if (snapshot.index <= this.commitIndex) {', to: 'if (false) {' },
    ],
    detections: [{ harness: 'simulator', checker: 'commitment', seed: 45, theme: 'lag' }],
  },
  {
    name: 'a heartbeat commits entries in a log with a gap',
    rule: 'C5',
    edits: [
      {
        file: 'raft/core.ts',
        from: 'if (!this.isRefetching) return this.log.lastIndex;',
        to: 'return this.log.lastIndex;',
      },
      HEARTBEAT_COMMITS_UNCOMPARED,
    ],
    detections: [{ harness: 'simulator', checker: 'commitment', seed: 253, theme: 'rot' }],
  },
  {
    name: 'accepts a duplicate of a forwarded write',
    rule: 'L11',
    edits: [
      {
        file: 'raft/proposals.ts',
        from: 'const isNews = last?.requestId !== requestId;',
        to: 'const isNews = true;',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'counters', seed: 118, isRare: true }],
  },
  {
    name: 'a follower learns the indexes of its writes after applying them',
    rule: 'L11',
    edits: [
      {
        file: 'raft/send-append.ts',
        from: 'placed: progress.matchIndex < progress.proposedIndex ? progress.placed : null,',
        to: 'placed: core.volatile.commitIndex >= progress.proposedIndex ? progress.placed : null,',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'own writes', seed: 53, isRare: true }],
  },
  {
    name: 'omits its vote from the persistent state',
    rule: 'E3',
    edits: [
      {
        file: 'raft/ready-cycle.ts',
        from: 'votedFor: core.persistent.votedFor, commitIndex',
        to: 'votedFor: 0, commitIndex',
      },
    ],
    detections: [{ harness: 'core', checker: 'election safety', seed: 221 }],
  },
  {
    name: 'truncates the log without a conflict',
    rule: 'L3',
    edits: [
      {
        file: 'raft/append-entries.ts',
        from: 'log.termAt(entry.index) !== entry.term',
        to: 'true',
      },
    ],
    detections: [{ harness: 'core', checker: 'commitment', seed: 12 }],
  },
  {
    name: 'reuses request IDs after a restart',
    rule: 'R4',
    edits: [
      { file: 'raft/core.ts', from: 'Math.floor(this.options.random() * FIRST_REQUEST_ID_MAX)', to: '0' },
    ],
    detections: [{ harness: 'core', checker: 'read freshness', seed: 312, isRare: true }],
  },
  {
    name: "uses a lease for longer than the followers' promises",
    rule: 'R5',
    edits: [
      {
        file: 'raft/lease.ts',
        from: 'return (promiseMs(core) / core.options.tickIntervalMs) * (1 - DRIFT_SHARE_MAX);',
        to: 'return core.options.electionTimeoutTicks[0] * 8;',
      },
    ],
    detections: [{ harness: 'core', checker: 'read freshness', seed: 233, withLeases: true, isRare: true }],
  },
];
