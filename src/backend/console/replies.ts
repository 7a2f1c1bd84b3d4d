// Builds the replies to commands, and routes both command channels to a backend's `perform`.

import { ClientError } from '../../../engine/client/client-error.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { keywordAsKeyHint, punctuationHint } from '../../shared/console/dialects.ts';
import type { ParsedLine } from '../../shared/console/grammar.ts';
import { parseTypedLine } from '../../shared/console/guards/typed-line.ts';
import { findTarget } from '../../shared/console/node-target.ts';
import { modeRefusalOf } from '../../shared/console/refusal.ts';
import type { Confirmed, ConsoleReply, Permitted } from '../../shared/contract.ts';
import type { Mode } from '../../shared/mode.ts';
import type { CallHandlers } from '../backend.ts';

/** `line` is absent if the command came from a control. */
export type Perform = (
  command: ConsoleCommand,
  source: Permitted & Confirmed & { line?: string },
) => Promise<ConsoleReply>;

export function commandHandlers(perform: Perform): CallHandlers<'command' | 'console:execute'> {
  return {
    command: ({ command, ...source }) => perform(command, source),
    'console:execute': (source) =>
      performLine(parseTypedLine(source.line), async (command) => {
        const reply = await perform(command, source);
        const text = keywordAsKeyHint(command) ?? punctuationHint(source.line, command);
        if (text === null) return reply;
        // Only the first line is shown beside the prompt. An unknown outcome matters more than the hint.
        return {
          ...reply,
          lines: reply.lines.toSpliced(reply.unknownWrite ? 1 : 0, 0, { tone: 'note', text }),
        };
      }),
  };
}

export async function performLine(
  parsed: ParsedLine,
  perform: (command: ConsoleCommand) => Promise<ConsoleReply>,
): Promise<ConsoleReply> {
  if (!parsed.ok) return failed('SYNTAX', parsed.message);
  return parsed.command === null ? succeeded([]) : perform(parsed.command);
}

/** Runs `work` if the mode allows the command. Never rejects. */
export async function replyTo(
  command: ConsoleCommand,
  mode: Mode,
  work: () => Promise<ConsoleReply>,
): Promise<ConsoleReply> {
  const refusal = modeRefusalOf(command, mode);
  return refusal === null ? work().catch(errorReply) : failed(refusal.code, refusal.reason);
}

export function succeeded(lines: readonly ConsoleLine[]): ConsoleReply {
  return { ok: true, lines, receipt: null };
}

export function failed(code: string, text: string): ConsoleReply {
  return { ok: false, code, lines: [{ tone: 'error', text }], receipt: null };
}

export function errorReply(error: Error): ConsoleReply {
  return failed(error instanceof ClientError ? error.code : 'FAILED', error.message);
}

/** Returns the reply to `start` of a node that is not down, and null for any other command. */
export function needlessStart(command: ConsoleCommand, view: ClusterView): ConsoleReply | null {
  if (command.type !== 'restart' || !command.ifDown) return null;
  const { nodeId, state } = findTarget(view, command.target)?.process ?? {};
  if (state !== 'running' && state !== 'paused' && state !== 'starting') return null;
  const verb = state === 'paused' ? 'resume' : 'restart';
  return succeeded([
    { tone: 'ok', text: `n${nodeId} is already ${state}. Run "${verb} n${nodeId}" to ${verb} it` },
  ]);
}
