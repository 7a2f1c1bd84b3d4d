// Runs the commands of one connection: checks each one, and puts it into the request queue, adds it to the transaction, or
// answers it at once.
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import { refusalOfWrite } from '../../protocol/operations/write-limits.ts';
import { arityError, arityFits, subcommandError } from '../../protocol/redis/command-table.ts';
import type {
  ConnectionHook,
  DeferredRequest,
  HookedRequest,
  ReceivedRequest,
} from '../requests/connection-hook.ts';
import type { CommandIndex } from './command-index.ts';
import { abort, failWatch } from './commands/transactions.ts';
import { rejectedName, unsupportedReason } from './errors.ts';
import type { RespSink } from './handler.ts';
import { jsonHint } from './inline.ts';
import { sizeRefusal } from './key-command.ts';
import { argvOf, keptArgs, type RespArgs } from './parser.ts';
import { error, QUEUED } from './reply.ts';
import type {
  BoundCommand,
  LocalCommand,
  ReadCommand,
  RespSession,
  RespTransaction,
  WriteCommand,
} from './session.ts';
import { encodeSet } from './set-entry.ts';

const NO_AUTH = '-NOAUTH Authentication required.\r\n';
/** When a turn has been long, only who has taken time makes way for others. */
const YIELD_MS_MIN = 1;
const NOTHING: readonly ByteString[] = [];
/** Of a command or a whole transaction: a million keys take a second, in which the node does nothing else. */
const ARGUMENTS_MAX = 100_000;
const TOO_MANY_ARGUMENTS = `ERR more than ${ARGUMENTS_MAX} arguments in one command or transaction`;
/** Likewise. Twice the longest key; to parse as much takes a tenth of a second at worst. */
const PATTERN_BYTES_MAX = 128 * 1024;
const PATTERNS_TOO_LONG = `ERR more than ${PATTERN_BYTES_MAX} bytes of patterns in one command or transaction`;
/** A transaction's description names this many of its rejected commands. */
const REJECTED_MAX = 10;

export interface ReceivedResp extends ReceivedRequest {
  protocol: 'resp';
  session: RespSession;
  bound: BoundCommand;
  /** Valid only during the hook's call. */
  args: RespArgs;
}

export interface RejectedCommand extends HookedRequest {
  protocol: 'resp';
  session: RespSession;
  /** Null if the command is unknown. */
  bound: BoundCommand | null;
  argv: readonly ByteString[];
}

export class RespDispatcher implements RespSink {
  readonly #session: RespSession;
  readonly #commands: CommandIndex;
  /** What the commands that the node answers by itself have taken since others had their turn. */
  #spentMs = 0;

  constructor(session: RespSession, commands: CommandIndex) {
    this.#session = session;
    this.#commands = commands;
  }

  get keptBytes(): number {
    const { transaction, watched } = this.#session;
    return (transaction?.keptBytes ?? 0) + (watched?.bytes ?? 0);
  }

  command(args: RespArgs): void {
    const session = this.#session;
    if (session.replies === 'skip') session.replies = 'skipNext';
    const bound = this.#commands.find(args);
    if (bound === null) {
      this.#reject(null, args, unknownCommand(argvOf(args)));
      return;
    }
    session.lastCommand = bound.spec.name;
    session.node.commandsTotal++;
    const misuse = this.#misuseOf(bound, args);
    if (misuse !== null) {
      if (misuse === TOO_MANY_ARGUMENTS && bound.spec.name === 'watch') failWatch(session);
      if (session.transaction !== null && bound.spec.name === 'exec') this.#abort(bound, args, misuse);
      else this.#reject(bound, args, error(misuse));
      return;
    }
    if (!session.authenticated && !bound.needsNoAuth) {
      this.#reject(bound, args, NO_AUTH);
      return;
    }
    if (session.transaction !== null && !(bound.body.kind === 'local' && bound.body.runsInMulti === true)) {
      const refusal = this.#queue(session.transaction, bound, args);
      if (refusal === null) session.answer(QUEUED);
      else this.#reject(bound, args, refusal);
      return;
    }
    const { hook } = session;
    if (hook === null || !this.#offerToHook(hook, bound, args)) this.#execute(bound, args);
  }

  /** Returns true if the hook has deferred the command. */
  #offerToHook(hook: ConnectionHook, bound: BoundCommand, args: RespArgs): boolean {
    const session = this.#session;
    const received: ReceivedResp = {
      protocol: 'resp',
      session,
      bound,
      args,
      slot: session.connection.nextSlot,
      bytes: args.requestBytes + (session.transaction?.bytes ?? 0),
      defer: () => this.#defer(bound, args),
    };
    return hook.received(received);
  }

  #defer(bound: BoundCommand, args: RespArgs): DeferredRequest {
    const { handler } = this.#session;
    const kept = keptArgs(argvOf(args), args.requestBytes);
    handler.setSuspended(true);
    return { execute: () => this.#execute(bound, kept), resume: () => handler.setSuspended(false) };
  }

  #execute(bound: BoundCommand, args: RespArgs): void {
    const session = this.#session;
    const mustWait =
      (bound.changesReplies && !session.owed.isAnswered) || (bound.isWrite && session.owed.isOver);
    if (mustWait && !session.closed) {
      const argv = argvOf(args);
      session.hold(() => {
        if (bound.body.kind === 'local') this.#runLocal(bound, bound.body, argv);
        else this.#write(bound, bound.body as WriteCommand, argv);
      });
    } else if (bound.body.kind === 'local') {
      this.#runLocal(bound, bound.body, argvOf(args));
    } else {
      this.#runData(bound, args);
    }
  }

  #notifyRejected(bound: BoundCommand | null, argv: readonly ByteString[]): void {
    const session = this.#session;
    const slot = session.connection.nextSlot;
    const command: RejectedCommand = { protocol: 'resp', slot, session, bound, argv };
    session.hook?.rejected(command);
  }

  #misuseOf({ spec, isWrite, hasPatterns }: BoundCommand, args: RespArgs): string | null {
    if (!arityFits(spec, args.argc)) return arityError(spec);
    // Those of writes have a limit that can be set.
    if (args.argc > ARGUMENTS_MAX && !isWrite) return TOO_MANY_ARGUMENTS;
    if (
      hasPatterns &&
      argumentBytes(args) + (this.#session.transaction?.patternBytes ?? 0) > PATTERN_BYTES_MAX
    )
      return PATTERNS_TOO_LONG;
    if (spec.subcommands.length === 0 || args.argc === 1) return null;
    return subcommandError(spec, args.text(1), args.argc);
  }

  batchEnded(): void {
    this.#session.lastCommandAt = this.#session.node.clock.now();
  }

  refused(): void {
    this.#session.node.counters.errorsTotal++;
  }

  /** Replies with an error, after which EXEC will fail too. */
  #reject(bound: BoundCommand | null, args: RespArgs, reply: ByteString): void {
    const session = this.#session;
    const { transaction } = session;
    if (session.hook !== null) this.#notifyRejected(bound, argvOf(args));
    if (transaction !== null) {
      transaction.hasError = true;
      const { rejected, queued } = transaction;
      if (rejected.length < REJECTED_MAX)
        rejected.push({ name: rejectedName(args.text(0)), after: queued.length });
    }
    session.answer(reply);
  }

  /** Discards the transaction of an invalid EXEC. */
  #abort(bound: BoundCommand, args: RespArgs, misuse: string): void {
    this.#notifyRejected(bound, argvOf(args));
    this.#session.answer(abort(this.#session, misuse));
  }

  /** Returns the error reply if the command cannot be queued. */
  #queue(transaction: RespTransaction, bound: BoundCommand, args: RespArgs): ByteString | null {
    const session = this.#session;
    if (transaction.bytes + args.requestBytes > session.node.limits.lineBytesMax) {
      return error(
        `ERR the transaction is over the limit of ${session.node.limits.lineBytesMax} bytes (setting lineBytesMax)`,
      );
    }
    transaction.arguments += args.argc;
    if (transaction.arguments > ARGUMENTS_MAX) return error(TOO_MANY_ARGUMENTS);
    const argv = argvOf(args);
    // Redis has no such limits, so no program expects that the other commands run without this one.
    const refusal = bound.body.kind === 'local' ? null : sizeRefusal(bound, argv, session.node.limits);
    if (refusal !== null) return refusal;
    transaction.bytes += args.requestBytes;
    if (bound.hasPatterns) transaction.patternBytes += argumentBytes(args);
    transaction.add(bound, argv);
    return null;
  }

  #runLocal(bound: BoundCommand, body: LocalCommand, argv: readonly ByteString[]): void {
    const session = this.#session;
    const { clock, queue } = session.node;
    const startedAt = bound.isMeasured ? clock.now() : 0;
    const reply = body.run(argv, session);
    if (bound.isMeasured) {
      const spentMs = clock.now() - startedAt;
      if (bound.spec.name !== 'slowlog') session.node.slowLog.record(argv, spentMs, session);
      queue.reads.spent(spentMs);
      this.#spentMs += spentMs;
      if (queue.reads.isTurnOver && this.#spentMs > YIELD_MS_MIN) {
        this.#spentMs = 0;
        session.handler.yieldTurn();
      }
    }
    if (reply === null) return;
    if (reply.startsWith('-')) this.#notifyRejected(bound, argv);
    session.answer(reply);
  }

  #runData(bound: BoundCommand, args: RespArgs): void {
    const session = this.#session;
    const { node } = session;
    const body = bound.body as ReadCommand | WriteCommand;
    if (body.kind === 'read') {
      const argv = argvOf(args, bound.spec.name);
      session.owed.addRead(argv);
      const slot = session.reserve(args.requestBytes);
      if (session.readsLocally && !node.isLeader) node.queue.serve(session, slot, bound.serveLocally, argv);
      else node.queue.read(session, slot, bound.serve, argv);
    } else if (bound.isSet && args.argc === 3 && this.#isSmall(args)) {
      // The most frequent write takes a shorter way: see set-entry.ts.
      const valueBytes = args.end(2) - args.start(2);
      session.propose(encodeSet(args, node.clusterTime()), bound.reply, NOTHING, valueBytes);
    } else {
      this.#write(bound, body, argvOf(args));
    }
  }

  /** The key and the value of a SET are within their limits. */
  #isSmall(args: RespArgs): boolean {
    const { keyBytesMax, valueBytesMax } = this.#session.node.limits;
    return args.end(1) - args.start(1) <= keyBytesMax && args.end(2) - args.start(2) <= valueBytesMax;
  }

  #write(bound: BoundCommand, body: WriteCommand, argv: readonly ByteString[]): void {
    const session = this.#session;
    const { node } = session;
    const command = sizeRefusal(bound, argv, node.limits) ?? body.operation(argv, session);
    if (typeof command === 'string') {
      session.answer(command);
      return;
    }
    const proposal = { command, session: null };
    const refusal = refusalOfWrite(proposal, node.limits);
    if (refusal !== null) {
      session.answer(error(`ERR ${refusal}`));
      return;
    }
    session.write(command, bound.reply, argv);
  }
}

/** Without the command's name. */
function argumentBytes(args: RespArgs): number {
  let bytes = 0;
  for (let at = 1; at < args.argc; at++) bytes += args.end(at) - args.start(at);
  return bytes;
}

/** Redis is written in C, so an argument ends at its first NUL when an error message quotes it. */
function quoted(text: ByteString, bytesMax: number): string {
  const end = text.indexOf('\0');
  return (end === -1 ? text : text.slice(0, end)).slice(0, bytesMax);
}

function unknownCommand(argv: readonly ByteString[]): ByteString {
  const reason = unsupportedReason(argv[0] as string);
  if (reason !== null) return error(`ERR unknown command '${argv[0]}': ${reason}`);
  let words = '';
  for (let at = 1; at < argv.length && words.length < 128; at++) {
    words += `'${quoted(argv[at] as string, 128 - words.length)}' `;
  }
  const detail = jsonHint(argv[0] as string) ?? `with args beginning with: ${words}`;
  return error(`ERR unknown command '${quoted(argv[0] as string, 128)}', ${detail}`);
}
