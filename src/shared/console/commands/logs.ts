// The `logs` command.

import { wrongArguments } from '../arguments.ts';
import type { CommandHelp } from '../command-help.ts';
import type { Word } from '../line.ts';
import { SANDBOX_NODES } from '../sandbox-limits.ts';
import { defineCommand } from './definition.ts';
import { OPEN_ONE } from './traits.ts';

const ENTRIES_MAX = 20;
const TERM_MAX = 20;
const LAST_TERM_MAX = 30;

export interface LogsCommand {
  type: 'logs';
  /** The terms of each node's entries. */
  logs: readonly (readonly number[])[];
  /** The last term that may have a leader. Null: the earliest in which the logs are possible. */
  lastTerm: number | null;
  /** A sandbox of another size may replace the current one and its moves. */
  mayDiscard?: boolean;
}

export const LOGS = defineCommand('logs', {
  schema: ({ list, positive, boolean }) => ({
    logs: list(list(positive.max(TERM_MAX), 0, ENTRIES_MAX), SANDBOX_NODES.min, SANDBOX_NODES.max),
    lastTerm: positive.max(LAST_TERM_MAX).nullable(),
    mayDiscard: boolean().exactOptional(),
  }),
  traits: {
    isStepping: true,
    isMove: true,
    isLockedInChallenge: true,
    needsSandbox: `"logs" sets the logs of a sandbox. ${OPEN_ONE}`,
  },
  arguments: [
    {
      name: 'terms',
      kind: 'text',
      repeated: true,
      syntax: '<terms> | <terms> | … [--last-term <n>] [--discard]',
    },
  ],
  summary: 'Start a sandbox again from the given logs: the terms of the entries of each node, or - for none.',
  examples: ['logs 1 1 2 | 1 1 | 1 3', 'logs 1 | 1 | - --last-term 3'],
  isFreeForm: true,
  parse: parseLogs,
  print: logsLine,
});

function parseLogs(help: CommandHelp, words: readonly Word[]): LogsCommand {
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
