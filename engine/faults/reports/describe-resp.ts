// Describes a Redis command on keys, and its reply, for the request reporter. Another command is described only if it is
// rejected, and without its arguments, because they can hold a password.
import { type ByteString, readByteString, textFromByteString } from '../../protocol/bytes/byte-string.ts';
import type { ReplySummary } from '../../protocol/control/request-report.ts';
import { quoted } from '../../protocol/operations/command-text.ts';
import { keyPositions } from '../../protocol/redis/command-table.ts';
import type { RejectedCommand } from '../../server/redis/dispatcher.ts';
import { rejectedName, unsupportedReason } from '../../server/redis/errors.ts';
import type { BoundCommand, Queued, RespSession } from '../../server/redis/session.ts';
import type { DescribedRequest } from './request-reporter.ts';
import { fingerprintOf, reportedKeys, reportedName, reportedText, reportedWord } from './request-text.ts';

/** The most arguments, commands of a transaction, or elements of a reply that are read for a text. */
const PARTS_MAX = 100;

function isOnKeys({ body, spec }: BoundCommand): boolean {
  return body.kind !== 'local' || spec.name === 'watch';
}

/** The commands of a transaction are reported together, with their EXEC. */
export function isReported(bound: BoundCommand, { transaction }: RespSession): boolean {
  return transaction === null ? isOnKeys(bound) : bound.spec.name === 'exec';
}

/** Returns the reads and writes of keys that a command executes now. An EXEC executes those of its transaction. */
export function executedCommands(request: Queued, { transaction }: RespSession): Queued[] {
  if (transaction !== null && (request.bound.spec.name !== 'exec' || transaction.hasError)) return [];
  return (transaction?.queued ?? [request]).filter(({ bound }) => bound.body.kind !== 'local');
}

export function describeRequest(request: Queued, session: RespSession): DescribedRequest {
  const { transaction, name, readsLocally, node } = session;
  const isStale = readsLocally && !node.isLeader && request.bound.body.kind === 'read';
  const commands = transaction?.queued ?? [request];
  const onKeys = commands.filter(({ bound }) => isOnKeys(bound));
  const texts = commands.slice(0, PARTS_MAX).map(commandText);
  for (const rejected of transaction?.rejected.toReversed() ?? [])
    texts.splice(rejected.after, 0, `${rejected.name} (rejected)`);
  const isWrite = onKeys.some(({ bound }) => bound.body.kind === 'write');
  const content = onKeys.map(({ bound, argv }) => [bound.spec.name, argv.slice(1)]);
  return {
    command: request.bound.spec.name,
    text: reportedText((transaction === null ? texts : ['multi', ...texts, 'exec']).join('; ')),
    keys: reportedKeys(onKeys.flatMap(keysOf)),
    isWrite,
    ...(isStale && { isStale }),
    clientName: reportedName(name),
    ...(isWrite && { fingerprint: fingerprintOf(content) }),
    summarizeReply: onKeys.length === commands.length ? summarizeReply : summarizeWithoutElements,
  };
}

export function rejectedNameOf({ argv }: RejectedCommand): string {
  return rejectedName(argv[0] ?? '');
}

/** Unless the command is on keys, it is described by its name alone. An error's quotations of arguments are left out too. */
export function describeRejected(rejected: RejectedCommand): DescribedRequest {
  const { bound, argv, session } = rejected;
  if (bound !== null && isReported(bound, session)) return describeRequest({ bound, argv }, session);
  const command = rejectedNameOf(rejected);
  return {
    command,
    text: command,
    keys: [],
    isWrite: false,
    clientName: reportedName(session.name),
    summarizeReply(reply) {
      const summary = summarizeReply(reply);
      return { ...summary, text: summary.text.replace(/ '.*/s, reasonOf(command)) };
    },
  };
}

function reasonOf(command: string): string {
  const reason = unsupportedReason(command);
  return reason === null ? ' …' : `: ${reason}`;
}

export function keysOf({ bound, argv }: Queued): ByteString[] {
  return keyPositions(bound.spec, argv.length).flatMap((position) => argv[position] ?? []);
}

function commandText({ bound, argv }: Queued): string {
  const words = isOnKeys(bound) ? argv.slice(1, PARTS_MAX).map(reportedWord) : [];
  return [bound.spec.name, ...words, ...(argv.length > PARTS_MAX ? ['…'] : [])].join(' ');
}

function summarizeReply(given: string | Uint8Array): ReplySummary {
  const reply = typeof given === 'string' ? given : readByteString(given);
  if (reply === '') return { kind: 'ok', text: '(the client turned replies off)' };
  const text = reportedText(readValue(reply, { at: 0, count: 0 }));
  if (!reply.startsWith('-')) return { kind: 'ok', text };
  return { kind: reply.startsWith('-TIMEOUT') ? 'timeout' : 'error', text };
}

function summarizeWithoutElements(reply: string | Uint8Array): ReplySummary {
  const summary = summarizeReply(reply);
  return summary.text.startsWith('[') ? { ...summary, text: '[…]' } : summary;
}

/** Returns the text of the RESP value at the cursor, and moves the cursor past it. */
function readValue(reply: ByteString, cursor: { at: number; count: number }): string {
  const end = reply.indexOf('\r\n', cursor.at);
  const type = reply.charAt(cursor.at);
  const header = reply.slice(cursor.at + 1, end);
  const length = Number(header);
  cursor.at = end + 2;
  cursor.count++;
  if (type === '_' || ('$*'.includes(type) && length < 0)) return '(nil)';
  if ('$='.includes(type)) {
    cursor.at += length + 2;
    return quoted(reply.slice(end + 2, end + 2 + length));
  }
  if (!'*~%'.includes(type)) return textFromByteString(header) ?? quoted(header);
  const elementCount = type === '%' ? 2 * length : length;
  const elements: string[] = [];
  while (elements.length < elementCount && cursor.count < PARTS_MAX) elements.push(readValue(reply, cursor));
  return `[${[...elements, ...(elements.length < elementCount ? ['…'] : [])].join(', ')}]`;
}
