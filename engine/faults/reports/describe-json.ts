// Describes a JSON request on keys, and its reply, for the request reporter.
import {
  type ByteString,
  readByteString,
  textBytes,
  textFromByteString,
} from '../../protocol/bytes/byte-string.ts';
import type { ReplySummary } from '../../protocol/control/request-report.ts';
import type { WriteRequest } from '../../protocol/json-lines/line.ts';
import { opening } from '../../protocol/json-lines/reply.ts';
import type { Command } from '../../protocol/operations/command.ts';
import { describeCommand, quoted } from '../../protocol/operations/command-text.ts';
import type { JsonRead } from '../../server/json-lines/session.ts';
import type { Reply } from '../../server/requests/reply-ring.ts';
import type { DescribedRequest } from './request-reporter.ts';
import { fingerprintOf, reportedKeys, reportedText } from './request-text.ts';

const REPLY_BYTES_MAX = 1600;

/** Opening a session touches no key, and its reply holds the session's ID. */
export function isReported(request: WriteRequest | JsonRead): boolean {
  return request.type !== 'write' || request.proposal.command.type !== 'openSession';
}

export function describeRequest(request: WriteRequest | JsonRead, clientName: string): DescribedRequest {
  const { command, text, keys } = contentOf(request);
  const start = textBytes(opening(request.id));
  return {
    command: command.toLowerCase(),
    text: reportedText(text),
    keys: reportedKeys(keys),
    isWrite: request.type === 'write',
    ...(request.type !== 'write' && request.consistency === 'stale' && { isStale: true }),
    clientName,
    ...(request.type === 'write' && { fingerprint: writeFingerprint(request) }),
    summarizeReply: (reply) => summarizeReply(fieldsOf(reply, start)),
  };
}

function writeFingerprint({ proposal: { command, session, client } }: WriteRequest): number {
  return fingerprintOf([command, session?.session, session?.sequence, client]);
}

export function contentOf(request: WriteRequest | JsonRead): {
  command: string;
  text: string;
  keys: ByteString[];
} {
  if (request.type === 'get')
    return { command: 'get', text: `get ${quoted(request.key)}`, keys: [request.key] };
  if (request.type === 'scan' || request.type === 'backup')
    return { command: request.type, text: request.type, keys: [] };
  const command = request.type === 'write' ? request.proposal.command : request.operation;
  return {
    command: commandName(command),
    text: describeCommand(command),
    keys: keysOf(command),
  };
}

/** The protocol's names of the commands that the log names differently. */
const NAMES: Partial<Record<Command['type'], string>> = {
  setWith: 'set',
  bulkSet: 'bulk_set',
  bulkSetWith: 'bulk_set',
  bulkLoad: 'bulk_load',
};

export function commandName({ type }: Command): string {
  return NAMES[type] ?? type;
}

export function keysOf(command: Command): ByteString[] {
  if (command.type === 'txn') {
    const operations = [...command.success, ...command.failure];
    return [...command.compare.map(({ key }) => key), ...operations.flatMap(keysOf)];
  }
  if (command.type === 'rename' || command.type === 'copy') return [command.from, command.to];
  if ('items' in command) return command.items.map(({ key }) => key);
  if ('keys' in command) return [...command.keys];
  return 'key' in command ? [command.key] : [];
}

/** Returns the start of the reply's fields that follow its ID, without a character that is cut in two. */
function fieldsOf(reply: Reply, start: number): string {
  const part = reply.slice(start, start + REPLY_BYTES_MAX);
  const bytes = typeof part === 'string' ? part : readByteString(part);
  return textFromByteString(bytes.replace(/[\xc0-\xff][\x80-\xbf]*$/, '')) ?? '';
}

function summarizeReply(fields: string): ReplySummary {
  const redirect = /^"status":"redirect","leader_id":(\w+)/.exec(fields);
  if (redirect !== null) {
    const [, leader] = redirect;
    return { kind: 'error', text: leader === 'null' ? 'no leader is known' : `redirected to n${leader}` };
  }
  const error = /^"status":"error","code":"(\w+)","message":"((?:[^"\\]|\\.)*)/.exec(fields);
  if (error !== null) {
    const kind = fields.includes('","outcome":"unknown"') ? 'timeout' : 'error';
    return { kind, text: reportedText(`${error[1]} ${error[2]}`) };
  }
  const result = fields.replace(/^"status":"ok",|(,"(index|term|revision)":\d+)*\}\n$/g, '');
  return {
    kind: 'ok',
    text: result === '"success":true' ? 'OK' : reportedText(result.replace(/^"value":/, '')),
  };
}
