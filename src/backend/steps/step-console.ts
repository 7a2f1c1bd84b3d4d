// Executes console commands on a local cluster with regard to step mode, and formats the replies of its commands.

import {
  type HeldMessage,
  isRuleOn,
  type SandboxRules,
  type StepOutcome,
  type StepView,
} from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { counted } from '../../analysis/model/counted.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { COMMAND_TABLE, readsOnly } from '../../shared/console/command-table.ts';
import { SANDBOX_RULES } from '../../shared/console/sandbox-limits.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import { done, nodeOf } from '../console/console.ts';
import { isKeyCommand } from '../console/console-keys.ts';
import { succeeded } from '../console/replies.ts';
import type { GivenLogs } from './given-logs.ts';
import { isMemberChange } from './move-line.ts';
import type { SandboxMembers } from './sandbox-members.ts';
import type { MoveResult, SandboxMoves } from './sandbox-moves.ts';
import type { StepMode } from './step-mode.ts';
import type { StepRequests } from './step-requests.ts';

export interface StepConsoleOptions {
  steps: StepMode;
  requests: StepRequests;
  givenLogs: GivenLogs;
  /** Null outside a sandbox. */
  members: SandboxMembers | null;
  view: () => ClusterView;
  /** Unlike `view`, it never shows a replay in progress. */
  windowView: () => ClusterView;
  /** Executes a command without regard to step mode. */
  run: (command: ConsoleCommand) => Promise<ConsoleReply>;
}

export class StepConsole {
  readonly #options: StepConsoleOptions;

  constructor(options: StepConsoleOptions) {
    this.#options = options;
  }

  /** Performs a command that the mode allows, and appends the violations that it caused to the reply. */
  async perform(command: ConsoleCommand, line: string): Promise<ConsoleReply> {
    const { steps, windowView } = this.#options;
    const known = windowView().step?.violations.length ?? Number.POSITIVE_INFINITY;
    const reply =
      steps.moves === null
        ? (await this.execute(command, line)).reply
        : await this.#inSandbox(steps.moves, command, line);
    const found = windowView().step?.violations.slice(known) ?? [];
    return { ...reply, lines: [...reply.lines, ...found.map(violationLine)] };
  }

  async #inSandbox(moves: SandboxMoves, command: ConsoleCommand, line: string): Promise<ConsoleReply> {
    if (command.type === 'undo' || command.type === 'redo' || command.type === 'jump')
      return succeeded(done(await moves.jump(command)));
    if (command.type === 'play') return succeeded(await this.#play(moves, command.moves));
    if (COMMAND_TABLE[command.type].isMove) return moves.make(command, line);
    // The view is incomplete while a replay is in progress.
    return (await moves.inTurn(() => this.execute(command, line))).reply;
  }

  /** Executes a command without recording it as a move. */
  async execute(command: ConsoleCommand, line: string, requestId?: number): Promise<MoveResult> {
    const { steps, view } = this.#options;
    switch (command.type) {
      case 'step':
      case 'deliver':
      case 'drop':
      case 'duplicate':
      case 'settle':
      case 'timeout':
      case 'rule':
      case 'sandboxReset': {
        const { summary, outcomes } = await steps.perform(
          command.type === 'timeout' ? { type: 'timeout', nodeId: nodeOf(view(), command.target) } : command,
        );
        return {
          reply: succeeded(outcomes.length === 0 ? done(summary) : outcomes.map(outcomeLine)),
          outcomes,
        };
      }
      default:
        return { reply: await this.#reply(command, line, requestId) };
    }
  }

  async #reply(command: ConsoleCommand, line: string, requestId?: number): Promise<ConsoleReply> {
    const { steps, requests, members, view, run } = this.#options;
    if (command.type === 'messages') return succeeded(messageLines(steps.view()));
    if (command.type === 'ruleList') return succeeded(ruleLines(steps.rules(), view().step?.edits));
    if (command.type === 'logs') return this.#options.givenLogs.build(command);
    if (command.type === 'retry') return requests.retry(command.target, requestId);
    if (command.type === 'sandboxOpen' || command.type === 'sandboxClose')
      throw new Error('Only the window can open or close a sandbox. In a lesson, set "sandbox: paper".');
    if (members !== null && isMemberChange(command)) return members.change(command, line, requestId);
    if (steps.moves !== null && command.type === 'snapshot')
      return this.#snapshot(nodeOf(view(), command.target), () => run(command));
    if (isKeyCommand(command)) return requests.send(command, line, null, requestId);
    if (command.type === 'at' && isKeyCommand(command.command))
      return requests.send(command.command, line, command.target, requestId);
    return readsOnly(command) ? run(command) : steps.settled(() => run(command));
  }

  /** Rejects if the node has nothing to compact, so that the command is not a move. */
  async #snapshot(nodeId: NodeId, take: () => Promise<ConsoleReply>): Promise<ConsoleReply> {
    const { steps, view } = this.#options;
    const raftOf = () => view().nodes.find(({ process }) => process.nodeId === nodeId)?.status?.raft;
    const before = raftOf();
    if (before !== undefined && before.lastApplied === before.lastIncludedIndex)
      throw new Error(
        `n${nodeId} has no applied entry in its log. A snapshot covers only committed entries.`,
      );
    const reply = await steps.settled(take);
    const index = raftOf()?.lastIncludedIndex;
    if (index === undefined || index === before?.lastIncludedIndex) return reply;
    return { ...reply, lines: done(`n${nodeId} replaced its log up to index ${index} with a snapshot`) };
  }

  /** Rejects only if no move was made. */
  async #play(moves: SandboxMoves, count: number): Promise<ConsoleLine[]> {
    const lines: ConsoleLine[] = [];
    for (let made = 0; made < count; made++) {
      try {
        const { line, atMs, reply } = await moves.play();
        lines.push(...done(`${atMs} ms, ${line}: ${reply.lines.map(({ text }) => text).join(' ')}`));
      } catch (error) {
        if (made === 0) throw error;
        const text = `Stopped after ${counted(made, 'move')}. ${(error as Error).message}`;
        return [...lines, { tone: 'note', text }];
      }
    }
    return lines;
  }
}

export function messageLines({ held, pending }: StepView): ConsoleLine[] {
  const summary = held.length === 0 ? 'No message is held' : `${counted(held.length, 'message')} held`;
  return [
    ...held.map((message): ConsoleLine => ({ tone: 'table', text: messageText(message) })),
    { tone: 'note', text: summary },
    ...pending.map((line): ConsoleLine => ({ tone: 'note', text: `Pending: ${line}` })),
  ];
}

function messageText({ id, from, to, type, term, fields }: HeldMessage): string {
  const values = Object.entries({ term, ...fields }).map(([name, value]) => `${name}=${value}`);
  return `${String(id).padEnd(4)}n${from} → n${to}  ${type}  ${values.join(' ')}`;
}

function ruleLines(rules: SandboxRules, edits: Partial<Record<string, string>> = {}): ConsoleLine[] {
  return SANDBOX_RULES.map((rule) => {
    const state = isRuleOn(rules, rule) ? 'on' : 'off';
    return {
      tone: 'table',
      text: rule.padEnd(22) + (rule in edits ? `= ${JSON.stringify(edits[rule])}` : state),
    };
  });
}

function outcomeLine({ text, rule }: StepOutcome): ConsoleLine {
  return { tone: 'ok', text: rule === null ? text : `${text} Rule: ${rule}` };
}

function violationLine({
  rule,
  message,
  allowedBy,
  edited = [],
}: StepView['violations'][number]): ConsoleLine {
  const listed = (label: string, rules: readonly string[]): string =>
    rules.length === 0 ? '' : `. ${label}: ${rules.join(', ')}`;
  const off = allowedBy.filter((name) => !edited.includes(name));
  const cause = listed('Turned off', off) + listed('Edited', edited);
  return { tone: 'error', text: `Safety violation (${rule}): ${message}${cause}` };
}
