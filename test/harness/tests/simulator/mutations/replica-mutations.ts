// Mutations of the state machine, the request queue, the client protocol and storage.
import { type Mutation, WITHOUT_PRE_VOTE_RETRY } from './mutation.ts';

export const REPLICA_MUTATIONS: readonly Mutation[] = [
  {
    name: 'drops sessions when the leader changes',
    rule: 'X1',
    edits: [
      {
        file: 'kv/sessions.ts',
        from: 'return resultIn(session, sequence); // [X1]',
        to: 'const known = resultIn(session, sequence); return known?.term === at.term ? known : null;',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'sessions', seed: 6 }],
  },
  {
    name: 'treats an evicted session as a new one',
    rule: 'X2',
    edits: [
      {
        file: 'kv/sessions.ts',
        from: 'const node = this.#nodes.get(id.index);',
        to: 'if (!this.#nodes.has(id.index)) this.open(id); const node = this.#nodes.get(id.index);',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'sessions', seed: 21 }],
  },
  {
    name: 'omits sessions from a snapshot',
    rule: 'X1',
    edits: [
      {
        file: 'kv/keyspace-dump.ts',
        from: 'session.replies.push({ sequence, result: readResult(reader) });',
        to: 'readResult(reader);',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'application', seed: 6 }],
  },
  {
    name: 'evicts the record of a write together with its large reply',
    rule: 'X3',
    edits: [
      {
        file: 'kv/sessions.ts',
        from: 'if (reply.sequence === sequence) return reply.result;',
        to: "if (reply.sequence === sequence && !('reason' in reply.result)) return reply.result;",
      },
    ],
    detections: [{ harness: 'simulator', checker: 'sessions', seed: 235, isRare: true }],
  },
  {
    name: 'does not count the session replies in a snapshot',
    rule: 'X3',
    edits: [
      {
        file: 'kv/sessions.ts',
        from: 'a.result.index - b.result.index)) this.#count(reply);',
        to: 'a.result.index - b.result.index)) void reply;',
      },
      WITHOUT_PRE_VOTE_RETRY,
    ],
    detections: [{ harness: 'simulator', checker: 'application', seed: 256, isRare: true }],
  },
  {
    name: 'a snapshot includes writes made after it began',
    rule: 'K6',
    edits: [
      {
        file: 'kv/records/records-view.ts',
        from: 'if (fields.revision > this.#lastRevision) return;',
        to: 'return;',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'application', seed: 6 }],
  },
  {
    name: 'omits the replicated time from a snapshot',
    rule: 'K7',
    edits: [{ file: 'kv/keyspace.ts', from: 'this.#store.time = state.time;', to: '' }],
    detections: [{ harness: 'simulator', checker: 'application', seed: 19 }],
  },
  {
    name: 'a slower clock moves the replicated time backward',
    rule: 'K7',
    edits: [{ file: 'kv/keyspace.ts', from: 'if (time > store.time) {', to: '{' }],
    detections: [{ harness: 'simulator', checker: 'ends of keys', seed: 16 }],
  },
  {
    name: 'a leader trusts its own wall clock',
    rule: 'K7',
    edits: [
      {
        file: 'kv/cluster-clock.ts',
        from: 'const time = this.#isKnown ? this.#time : Math.max(this.#time, this.#ownWall() - wasAheadMs);',
        to: 'const time = Math.max(this.#time, this.#options.wallClock() - this.#options.elapsedClock());',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'ends of keys', seed: 21 }],
  },
  {
    name: 'reports an unwritten commit index as durable',
    rule: 'W1',
    edits: [
      {
        file: 'storage/log/log-writer.ts',
        from: 'this.#queue.push(batch, onDurable);',
        to: `
          const { hardState } = batch;
          const saved = this.saved;
          this.saved = hardState ?? saved;
          const isHint = saved && saved.currentTerm === hardState?.currentTerm && saved.votedFor === hardState.votedFor;
          this.#queue.push(isHint ? { ...batch, hardState: null } : batch, onDurable);`,
      },
    ],
    detections: [{ harness: 'simulator', checker: 'durability', seed: 1 }],
  },
  {
    name: 'a read misses the preceding write',
    rule: 'R7',
    edits: [
      {
        file: 'server/requests/request-queue.ts',
        from: 'if (followsWrite && last !== undefined) {',
        to: 'if (false) {',
      },
      {
        file: 'server/requests/request-queue.ts',
        from: 'if (followsWrite || (this.#pendingLateReads !== null && client.readsWaiting > 0)) {',
        to: 'if (false) {',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'own writes', seed: 2 }],
  },
  {
    name: 'a write overtakes the preceding read',
    rule: 'R8',
    edits: [
      {
        file: 'server/requests/request-queue.ts',
        from: 'if (batch.isBehindReads) batch.readsFirst = this.#rounds.token;',
        to: '',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'own writes', seed: 50 }],
  },
  {
    name: 'a transaction keeps its effects when its reply is too large',
    rule: 'K9',
    edits: [
      {
        file: 'kv/transaction.ts',
        from: 'failed = results.excess;\n        return false;',
        to: 'failed = results.excess;\n        return true;',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'limits', seed: 8 }],
  },
  {
    name: 'continues reading after a line that is too long',
    rule: 'L7',
    edits: [
      {
        file: 'server/json-lines/handler.ts',
        from: 'if (line === LINE_TOO_LONG) this.#connection.endInput();',
        to: '',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'convergence', seed: 24 }],
  },
  {
    name: 'resends a damaged snapshot indefinitely',
    rule: 'S3',
    edits: [
      {
        file: 'storage/snapshots/snapshot-store.ts',
        from: 'await verifySnapshot(this.#fs, joinPath(this.#folder, snapshot.name));',
        to: '',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'convergence', seed: 514, theme: 'lag', isRare: true }],
  },
  {
    name: 'a request overtakes a write that is held back',
    rule: 'R7',
    edits: [
      {
        file: 'server/json-lines/session.ts',
        from: 'return this.held.length > 0 || this.#mustWait(isWrite);',
        to: 'return this.#mustWait(isWrite);',
      },
    ],
    detections: [{ harness: 'simulator', checker: 'own writes', seed: 253, isRare: true }],
  },
  {
    name: 'acknowledges a write that failed on a full disk',
    rule: 'W12',
    edits: [
      {
        file: 'storage/log/log-writer.ts',
        from: "if (error.code === 'ENOSPC') this.#writeAgainLater();",
        to: "if (error.code === 'ENOSPC') this.#onWritten(null);",
      },
    ],
    detections: [{ harness: 'simulator', checker: 'durability', seed: 2, theme: 'disk' }],
  },
];
