// MULTI, EXEC, DISCARD, WATCH. The queued commands become one log entry, which is applied only if the watched keys have
// not changed since WATCH.

import type { Keyspace } from '../../../kv/keyspace.ts';
import type { OperationObserver } from '../../../kv/transaction.ts';
import type { ByteString } from '../../../protocol/bytes/byte-string.ts';
import {
  type CommandResult,
  type Guard,
  isRead,
  type Operation,
  type OperationResult,
  type ReadOperation,
  type Transaction,
} from '../../../protocol/operations/command.ts';
import { refusalOfWrite } from '../../../protocol/operations/write-limits.ts';
import { ANY_REPLY_BYTES, replyBytesOf } from '../../requests/reply-size.ts';
import { replyOf } from '../key-command.ts';
import { array, error, nullArray, OK } from '../reply.ts';
import {
  type DataCommand,
  type LocalCommand,
  type Queued,
  type RespSession,
  RespTransaction,
  WatchedKeys,
} from '../session.ts';

/** Passed to a reply that reads the keyspace itself. */
const NO_RESULT: OperationResult = { type: 'count', count: 0, revision: 0 };
const NOTHING: readonly ByteString[] = [];
/** When the replies of one EXEC have taken so long, its further LCS, SCAN and KEYS are refused. */
const REPLIES_MS_MAX = 500;
const TAKES_TOO_LONG = error('ERR the transaction exceeded its time limit; run this command separately');
const EXEC_ABORT = error('EXECABORT Transaction discarded because of previous errors.');

/**
 * What EXEC does for one queued command: an operation on keys (`at` is its place among the operations), an error reply, or
 * a command that the node answers by itself.
 */
type Step = { operation: Operation; at: number } | { refusal: ByteString } | { local: LocalCommand };

function stepsOf(
  queued: readonly Queued[],
  session: RespSession,
): { steps: Step[]; operations: Operation[] } {
  const operations: Operation[] = [];
  const steps = queued.map(({ bound, argv }): Step => {
    if (bound.body.kind === 'local') return { local: bound.body };
    const operation = bound.body.operation(argv, session);
    if (typeof operation === 'string') return { refusal: operation };
    operations.push(operation);
    return { operation, at: operations.length - 1 };
  });
  return { steps, operations };
}

/** Builds the reply of one EXEC, within limits on its size and time. */
class ExecReplies {
  readonly #queued: readonly Queued[];
  readonly #steps: readonly Step[];
  readonly #session: RespSession;
  /** By position: the replies that were built while the transaction ran. */
  readonly #early = new Map<number, ByteString>();
  #bytes = 0;
  #spentMs = 0;

  constructor(queued: readonly Queued[], steps: readonly Step[], session: RespSession) {
    this.#queued = queued;
    this.#steps = steps;
    this.#session = session;
  }

  /** Returns an observer that answers each SCAN before the later commands run, or undefined if there is no SCAN. */
  observer(): OperationObserver | undefined {
    const positions = new Map<number, number>();
    for (const [position, step] of this.#steps.entries()) {
      const { body } = (this.#queued[position] as Queued).bound;
      if ('at' in step && body.kind === 'read' && body.readsInReply) positions.set(step.at, position);
    }
    if (positions.size === 0) return undefined;
    return (at) => {
      const position = positions.get(at);
      if (position !== undefined) this.#early.set(position, this.#replyAt(position, []));
    };
  }

  all(results: readonly OperationResult[]): ByteString {
    return array(
      this.#steps.map((_step, position) => this.#early.get(position) ?? this.#replyAt(position, results)),
    );
  }

  #replyAt(position: number, results: readonly OperationResult[]): ByteString {
    const session = this.#session;
    const step = this.#steps[position] as Step;
    if ('refusal' in step) return step.refusal;
    const { bound, argv } = this.#queued[position] as Queued;
    const { body } = bound;
    const answer = (): ByteString =>
      'local' in step
        ? runNow(step.local, argv, session)
        : replyOf(body as DataCommand, results[step.at] ?? NO_RESULT, argv, session);
    if (body.kind === 'write' || (body.kind === 'read' && !bound.isMeasured)) return answer();
    // Thousands of INFO or SCAN would make a string longer than JavaScript allows, or keep the node busy for minutes.
    const { keyspace, clock } = session.node;
    const { replyBytesMax } = keyspace.limits;
    if (this.#bytes > replyBytesMax)
      return error(`ERR the reply is over the limit of ${replyBytesMax} bytes`);
    if (this.#spentMs > REPLIES_MS_MAX) return TAKES_TOO_LONG;
    const startedAt = clock.now();
    const reply = answer();
    this.#bytes += reply.length;
    this.#spentMs += clock.now() - startedAt;
    return reply;
  }
}

/** Runs a command that the node answers by itself. */
function runNow(body: LocalCommand, argv: readonly ByteString[], session: RespSession): ByteString {
  session.isExecuting = true;
  const reply = body.run(argv, session) ?? OK;
  session.isExecuting = false;
  return reply;
}

function areReads(operations: readonly Operation[]): operations is ReadOperation[] {
  return operations.every(({ type }) => isRead(type));
}

/** EXEC itself was wrong. */
export function abort(session: RespSession, misuse: string): ByteString {
  session.transaction = null;
  session.watched = null;
  return error(`EXECABORT Transaction discarded because of: ${misuse.replace(/^ERR /, '')}`);
}

/** The keys are not watched, so the next EXEC must not run. */
export function failWatch(session: RespSession): void {
  session.watched ??= new WatchedKeys();
  session.watched.unanswered += 1;
}

function exec(session: RespSession): ByteString | null {
  const { transaction, watched, node } = session;
  if (transaction === null) return error('ERR EXEC without MULTI');
  session.transaction = null;
  session.watched = null;
  if (transaction.hasError) return EXEC_ABORT;
  if (watched !== null && watched.unanswered > 0) return nullArray(session.version);
  const { queued } = transaction;
  const { steps, operations } = stepsOf(queued, session);
  const compare = watched?.guards ?? [];
  const command: Transaction = {
    type: 'txn',
    onFailure: 'continue',
    compare,
    success: operations,
    failure: [],
  };
  const replies = new ExecReplies(queued, steps, session);
  // What may take long counts as a large reply, so that a pipeline of it is not carried out in one turn.
  const isSlow = queued.some(({ bound }) => bound.isMeasured && !bound.isWrite);
  const slowBytes = isSlow ? ANY_REPLY_BYTES : 0;
  if (areReads(operations)) {
    const slot = session.reserve(0);
    session.owed.add(slowBytes + replyBytesOf(node.keyspace, command, session.owed.writtenBytes));
    readTogether(session, slot, { compare, operations, replies });
    return null;
  }
  const refusal = refusalOfWrite({ command, session: null }, node.limits);
  if (refusal !== null) return error(`ERR ${refusal}`);
  const reply = (result: CommandResult): ByteString => {
    session.lastWriteIndex = result.index;
    if (result.type === 'failed') return error(`ERR ${result.message}`);
    if (result.type !== 'txn' || !result.succeeded) return nullArray(session.version);
    return replies.all(result.results);
  };
  session.write(command, reply, NOTHING, replies.observer());
  session.owed.add(slowBytes);
  return null;
}

/** An EXEC that only reads needs no log entry. All its reads see the same state. */
function readTogether(
  session: RespSession,
  slot: number,
  parts: { compare: readonly Guard[]; operations: readonly ReadOperation[]; replies: ExecReplies },
): void {
  const serve = (keyspace: Keyspace): ByteString => {
    if (!parts.compare.every((guard) => keyspace.satisfies(guard))) return nullArray(session.version);
    const results = keyspace.readTogether(parts.operations);
    if ('type' in results) return error(`ERR ${results.message}`);
    return parts.replies.all(results);
  };
  session.node.queue.read(session, slot, serve, NOTHING);
}

/** Returns the condition that the key stays as it is now. */
function unchangedGuard(keyspace: Keyspace, key: ByteString): Guard {
  const revision = keyspace.revisionOf(key);
  if (revision === 0) return { type: 'missingSince', key, revision: keyspace.revision };
  return { type: 'revision', key, relation: '=', revision };
}

/** No further command runs until the revisions are known, because it may be the EXEC that needs them. */
function watch(argv: readonly ByteString[], session: RespSession): ByteString | null {
  const keys = argv.slice(1);
  const { lineBytesMax } = session.node.limits;
  session.watched ??= new WatchedKeys();
  const { watched } = session;
  watched.unanswered += 1;
  const bytes = keys.reduce((sum, key) => sum + key.length, watched.bytes);
  if (bytes > lineBytesMax) {
    return error(`ERR the watched keys are over the limit of ${lineBytesMax} bytes (setting lineBytesMax)`);
  }
  const serve = (keyspace: Keyspace): ByteString => {
    watched.unanswered -= 1;
    for (const key of keys) watched.add(unchangedGuard(keyspace, key));
    return OK;
  };
  const slot = session.reserve(0);
  session.node.queue.read(session, slot, serve, argv);
  session.pauseUntilReplied(slot);
  return null;
}

export const TRANSACTION_COMMANDS: Readonly<Record<string, LocalCommand>> = {
  multi: {
    kind: 'local',
    runsInMulti: true,
    run(_argv, session) {
      if (session.transaction !== null) return error('ERR MULTI calls can not be nested');
      session.transaction = new RespTransaction();
      return OK;
    },
  },
  exec: { kind: 'local', runsInMulti: true, run: (_argv, session) => exec(session) },
  discard: {
    kind: 'local',
    runsInMulti: true,
    run(_argv, session) {
      if (session.transaction === null) return error('ERR DISCARD without MULTI');
      session.transaction = null;
      session.watched = null;
      return OK;
    },
  },
  watch: {
    kind: 'local',
    runsInMulti: true,
    run: (argv, session) =>
      session.transaction === null ? watch(argv, session) : error('ERR WATCH inside MULTI is not allowed'),
  },
  unwatch: {
    kind: 'local',
    run(_argv, session) {
      // EXEC has let go of its keys long before: those that are watched now are the next transaction's.
      if (!session.isExecuting) session.watched = null;
      return OK;
    },
  },
};
