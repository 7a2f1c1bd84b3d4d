// What a lesson shows of a command's reply.

import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { isStaleRead, isSteppingCommand, readsOnly } from '../console/command-table.ts';
import { parseConsoleLine } from '../console/grammar.ts';
import type { ConsoleReply } from '../contract.ts';
import type { LessonEvent } from './run-types.ts';

const LINES_MAX = 20;
/** The whole lesson is sent and recorded anew with each line. */
const LINE_CHARS_MAX = 1000;

/**
 * All of a refusal, and of what was read as much as fits. Of a change only values: the window shows what else it does to the
 * cluster.
 */
export function repliedLines({
  line,
  ok,
  lines,
}: {
  line: string;
  ok: boolean;
  lines: readonly ConsoleLine[];
}): readonly ConsoleLine[] {
  const parsed = parseConsoleLine(line);
  const command = parsed.ok ? parsed.command : null;
  // The dozens of deliveries of `settle` or `play` would bury the lesson's text.
  const isRead =
    !ok ||
    command?.type === 'txn' ||
    (command !== null &&
      !['settle', 'play'].includes(command.type) &&
      (isSteppingCommand(command) || readsOnly(command)));
  const all = (isRead ? lines : lines.filter(({ tone }) => tone === 'value')).map(({ tone, text }) => ({
    ...{ tone, text: text.length > LINE_CHARS_MAX ? `${text.slice(0, LINE_CHARS_MAX)} …` : text },
  }));
  const source = isStaleRead(command) ? lines[0]?.suffix : undefined;
  if (source !== undefined) return [...all, { tone: 'note', text: source.trim() }];
  if (all.length <= LINES_MAX) return all;
  return [...all.slice(0, LINES_MAX), { tone: 'note', text: `… ${all.length - LINES_MAX} more lines` }];
}

/** Describes a failed command for the reader of a lesson, who has no use for the error code. */
export function failureText({ code, lines }: Pick<ConsoleReply, 'code' | 'lines'>): string {
  if (code === 'TIMEOUT') return 'The cluster did not complete the request in time.';
  const text = lines.map((line) => line.text).join('\n');
  return text.startsWith(`${code}: `) ? text.slice(`${code}: `.length) : text;
}

export function plainEvent(event: LessonEvent): LessonEvent {
  if (event.type !== 'done' || event.ok) return event;
  return { ...event, lines: [{ tone: 'error', text: failureText(event) }] };
}
