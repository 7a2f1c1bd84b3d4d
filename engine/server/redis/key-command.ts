// What the commands on keys have in common: replies from results, and the limits of keys and values.
import type { ByteString } from '../../protocol/bytes/byte-string.ts';
import type { OperationResult, ReadOperation } from '../../protocol/operations/command.ts';
import { keyPositions } from '../../protocol/redis/command-table.ts';
import { failureReply } from './errors.ts';
import type { RespNode } from './node.ts';
import { error, nullArray } from './reply.ts';
import type {
  BoundCommand,
  DataCommand,
  ReadCommand,
  RespServe,
  RespSession,
  RespWriteReply,
  WriteCommand,
} from './session.ts';

/** The reply to an operation's result, whether or not it failed. */
export function replyOf(
  body: DataCommand,
  result: OperationResult,
  argv: readonly ByteString[],
  session: RespSession,
): ByteString {
  return result.type === 'failed' ? failureReply(result) : body.reply(result, argv, session);
}

/** For a result that the command's operation cannot have: a programming error. */
export function unexpected(result: OperationResult): never {
  throw new TypeError(`unexpected result ${result.type}`);
}

/** The functions that the request queue calls for a command's reads and writes. Made once for each command. */
export function queueFunctionsOf(body: ReadCommand | WriteCommand): {
  serve: RespServe;
  reply: RespWriteReply;
} {
  return {
    serve:
      (body.kind === 'read' ? body.serve : undefined) ??
      ((keyspace, session, argv) => {
        const operation = body.operation(argv, session);
        if (typeof operation === 'string') return operation;
        return replyOf(body, keyspace.read(operation as ReadOperation), argv, session);
      }),
    reply(result, session, argv) {
      session.lastWriteIndex = result.index;
      return result.type === 'txn' ? nullArray(session.version) : replyOf(body, result, argv, session);
    },
  };
}

/** The error reply for a key or value over its limit; null when there is none. */
export function sizeRefusal(
  { spec }: BoundCommand,
  argv: readonly ByteString[],
  { keyBytesMax, valueBytesMax }: RespNode['limits'],
): ByteString | null {
  const keys = keyPositions(spec, argv.length);
  for (let at = 1; at < argv.length; at++) {
    const { length } = argv[at] as string;
    if (length <= keyBytesMax) continue;
    const isKey = keys.includes(at);
    if (!isKey && length <= valueBytesMax) continue;
    const [what, max, setting] = isKey
      ? ['key', keyBytesMax, 'keyBytesMax']
      : ['value', valueBytesMax, 'valueBytesMax'];
    return error(`ERR a ${what} of ${length} bytes is over the limit of ${max} bytes (setting ${setting})`);
  }
  return null;
}
