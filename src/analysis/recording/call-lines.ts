// Extracts the details of a call from the lines about it.

import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { Call, CallField, CallUpdate, StateSummary } from '../model/call.ts';
import type { LogRun } from '../model/log-runs.ts';
import { fieldOf } from '../model/message-body.ts';
import type { SentMessage, TapeLine } from '../model/recording-line.ts';

const FIELDS_MAX = 24;
const VALUE_CHARS_MAX = 80;

/** Returns what the line adds to the call that began with `request`. `at` is a Unix time in milliseconds. */
export function callUpdate(line: TapeLine, request: SentMessage, at: number): CallUpdate {
  const { type, from, to, term, sentAt } = request;
  const key = `${from} ${line.send ?? line.recv ?? line.answer ?? line.reply ?? line.lost} ${sentAt}`;
  if (line.send !== undefined) {
    const details = { request: fieldsOf(line), indexes: indexesOf(line.body), commands: commandsOf(line) };
    return { key, type, from, to, term, sentAt: at, ...details };
  }
  if (line.recv !== undefined) return { key, receivedAt: at };
  if (line.lost !== undefined) return { key, lostAt: at };
  // The line of the answer has already provided the contents.
  if (line.answer === undefined && request.answer !== undefined) return { key, repliedAt: at };
  const flag = fieldOf(line.body, 'voteGranted') ?? fieldOf(line.body, 'success');
  const contents = { key, reply: fieldsOf(line), isAccepted: typeof flag === 'boolean' ? flag : undefined };
  return line.answer === undefined ? { ...contents, repliedAt: at } : { ...contents, answeredAt: at };
}

export function summaryOf(status: NodeStatus | undefined): StateSummary | undefined {
  if (status === undefined) return undefined;
  const { role, currentTerm, votedFor, lastIndex, commitIndex } = status.raft;
  return { role, term: currentTerm, vote: votedFor, last: lastIndex, commit: commitIndex };
}

function fieldsOf({ fields, body = {} }: TapeLine): CallField[] {
  const entries = Object.entries(fields ?? body).filter(([name]) => name !== 'entryTerms');
  return entries
    .slice(0, FIELDS_MAX)
    .map(([name, value]) => [shortened(name, VALUE_CHARS_MAX), shortened(textOf(value), VALUE_CHARS_MAX)]);
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.length === 1 ? '1 entry' : `${value.length} entries`;
  return typeof value === 'string' && value !== '' ? value : JSON.stringify(value);
}

function indexesOf(body: unknown): Call['indexes'] {
  const first =
    fieldOf(body, 'prevLogIndex') ?? fieldOf(body, 'lastLogIndex') ?? fieldOf(body, 'lastIncludedIndex');
  if (typeof first !== 'number') return undefined;
  const entries = fieldOf(body, 'entries');
  return [first, first + (Array.isArray(entries) ? entries.length : Number(entries) || 0)];
}

function commandsOf({ commands, body }: TapeLine): Call['commands'] {
  const runs = fieldOf(body, 'entryTerms');
  if (commands === undefined || !Array.isArray(runs) || !runs.every(Array.isArray)) return undefined;
  return commands.flatMap(([index, text]) => {
    const term = (runs as unknown as LogRun[]).findLast(([first]) => first <= index)?.[1];
    return typeof term === 'number' ? [[index, term, text] as const] : [];
  });
}
