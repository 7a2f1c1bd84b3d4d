// Parses and writes the `logs` command.
import { wrongArguments } from '../arguments.ts';
import type { CommandHelp } from '../command-help.ts';
import type { Word } from '../line.ts';
import { SANDBOX_NODES } from '../sandbox-limits.ts';

export const ENTRIES_MAX = 20;
export const TERM_MAX = 20;
export const LAST_TERM_MAX = 30;

export interface LogsCommand {
  type: 'logs';
  /** The terms of each node's entries. */
  logs: readonly (readonly number[])[];
  /** The last term that may have a leader. Null: the earliest in which the logs are possible. */
  lastTerm: number | null;
  /** A sandbox of another size may replace the current one and its moves. */
  mayDiscard?: boolean;
}

export function parseLogs(help: CommandHelp, words: readonly Word[]): LogsCommand {
  const others = words.filter(({ text }) => text.toLowerCase() !== '--discard');
  const [body = '', option, repeated] = others
    .map(({ text }) => text)
    .join(' ')
    .split(/--last-term=?/i);
  if (repeated !== undefined) wrongArguments(help, 'Specify --last-term once, after the logs.');
  // Each log can also be a list in brackets, as in [1,1,2] [1] [].
  const parts = body
    .replace(/\][\s,]*\[/g, '|')
    .replace(/[[\]]/g, ' ')
    .split('|');
  const { min, max } = SANDBOX_NODES;
  if (parts.length < min || parts.length > max)
    wrongArguments(help, `Expected ${min} to ${max} logs, separated by "|".`);
  const termOf = (text: string, place: string, limit: number): number =>
    /^[1-9]\d*$/.test(text) && Number(text) <= limit
      ? Number(text)
      : wrongArguments(
          help,
          `Invalid term "${text.slice(0, 20)}" ${place}. Expected a number from 1 to ${limit}.`,
        );
  const logs = parts.map((part, node) => {
    const terms = part.trim() === '-' ? [] : part.split(/[\s,]+/).filter(Boolean);
    if (terms.length > ENTRIES_MAX)
      wrongArguments(
        help,
        `The log of n${node + 1} has ${terms.length} entries. The limit is ${ENTRIES_MAX}.`,
      );
    return terms.map((text, at) => termOf(text, `at index ${at + 1} of n${node + 1}`, TERM_MAX));
  });
  return {
    type: 'logs',
    logs,
    lastTerm: option === undefined ? null : termOf(option.trim(), 'after --last-term', LAST_TERM_MAX),
    ...(others.length < words.length && { mayDiscard: true }),
  };
}

export function logsLine({ logs, lastTerm }: LogsCommand): string {
  const line = `logs ${logs.map((log) => log.join(' ') || '-').join(' | ')}`;
  return lastTerm === null ? line : `${line} --last-term ${lastTerm}`;
}
