// Executes console commands on a local cluster with regard to step mode, and formats the replies of its commands.

import type { ClusterView } from '../../../engine/analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../../engine/analysis/model/console-line.ts';
import type { HeldMessage, StepOutcome, StepView } from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ConsoleCommand, SteppingCommand } from '../../shared/console/command.ts';
import { isSteppingCommand, readsOnly } from '../../shared/console/command-table.ts';
import { counted } from '../../shared/console/counted.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import {
  type ClusterCommand,
  type CommandRunner,
  type ConsoleOptions,
  done,
  nodeOf,
} from '../console/console.ts';
import { isKeyCommand } from '../console/console-keys.ts';
import { isMemberChange, moveLine } from './move-line.ts';
import type { SandboxMembers } from './sandbox-members.ts';
import { MOVES_NEED_SANDBOX, type SandboxMoves, type SandboxMovesOptions } from './sandbox-moves.ts';
import { HOLD_NEEDS_LAB, type StepMode } from './step-mode.ts';
import type { StepRequests } from './step-requests.ts';

const SHOWN_CHARS_MAX = 100;

/** Commands that need Raft time to pass, or that send requests in the background. */
const NEEDS_TIME: { readonly [Type in ConsoleCommand['type']]?: string } = {
  watch: 'A new watch',
  load: 'Load',
  pace: 'Changing the speed',
  memberAdd: 'A membership change',
  memberPromote: 'A membership change',
  memberRemove: 'A membership change',
};

export interface StepConsoleOptions {
  steps: StepMode;
  requests: StepRequests;
  /** Null outside a sandbox. */
  members: SandboxMembers | null;
  view: () => ClusterView;
  /** Executes a command that changes a node or a link. */
  perform: ConsoleOptions['perform'];
}

export class StepConsole {
  readonly #options: StepConsoleOptions;

  constructor(options: StepConsoleOptions) {
    this.#options = options;
  }

  readonly run: CommandRunner = async (command, line, runUsually) => {
    const { steps, view } = this.#options;
    if (!steps.isOn && !isSteppingCommand(command)) return runUsually();
    const known = steps.isOn ? steps.view().violations.length : Number.POSITIVE_INFINITY;
    const isMove = steps.moves !== null && moveLine(command, line, view()) !== null;
    // Unlike `sandbox reset`, as which it is kept, `reset` ends a lesson.
    const reply = isMove
      ? await steps.moves.make(command, line, command.type === 'reset' ? runUsually : undefined)
      : await this.#reply(command, line, runUsually);
    const found = steps.isOn ? steps.view().violations.slice(known) : [];
    return { ...reply, lines: [...reply.lines, ...found.map(violationLine)] };
  };

  /** Executes a move without adding it to the list. */
  readonly execute: SandboxMovesOptions['execute'] = (command, line, requestId) => {
    // `#reply` handles the other kinds of move itself.
    const perform = async (): Promise<ConsoleReply> => {
      return { ok: true, lines: await this.#options.perform(command as ClusterCommand), receipt: null };
    };
    return this.#reply(command, line, perform, requestId);
  };

  async #reply(
    command: ConsoleCommand,
    line: string,
    runUsually: () => Promise<ConsoleReply>,
    requestId?: number,
  ): Promise<ConsoleReply> {
    const { steps, requests, members, view } = this.#options;
    if (command.type === 'retry') return requests.retry(command.target, requestId);
    if (members !== null && isMemberChange(command)) return members.change(command, line, requestId);
    if (steps.moves !== null && command.type === 'snapshot')
      return this.#snapshot(nodeOf(view(), command.target), runUsually);
    if (isSteppingCommand(command)) return { ok: true, lines: await this.#step(command), receipt: null };
    if (isKeyCommand(command)) return requests.send(command, line, null, requestId);
    if (command.type === 'at' && isKeyCommand(command.command))
      return requests.send(command.command, line, command.target, requestId);
    const action = NEEDS_TIME[command.type];
    if (action !== undefined) steps.mustBeOff(action);
    if (!readsOnly(command)) return steps.settled(runUsually);
    // The view is incomplete while a replay is in progress.
    return steps.moves?.inTurn(runUsually) ?? runUsually();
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

  async #step(command: Exclude<SteppingCommand, { type: 'retry' }>): Promise<ConsoleLine[]> {
    const { steps, view } = this.#options;
    switch (command.type) {
      case 'messages':
        return messageLines(steps.view());
      case 'ruleList':
        return Object.entries(steps.rules()).map(([rule, isOn]) => ({
          tone: 'table',
          text: `${rule.padEnd(22)}${isOn ? 'on' : 'off'}`,
        }));
      case 'hold':
        throw new Error(HOLD_NEEDS_LAB);
      case 'sandboxOpen':
      case 'sandboxClose':
        throw new Error('Only the window can open or close a sandbox. In a lesson, set "sandbox: true".');
      case 'undo':
        return done(`Undid: ${shortened(await this.#moves().undo())}`);
      case 'redo':
        return done(`Redid: ${shortened(await this.#moves().redo())}`);
      case 'play':
        return this.#play(command.moves);
      default: {
        const { summary, outcomes } = await steps.perform(
          command.type === 'timeout' ? { type: 'timeout', nodeId: nodeOf(view(), command.target) } : command,
        );
        return outcomes.length === 0 ? [{ tone: 'ok', text: summary }] : outcomes.map(outcomeLine);
      }
    }
  }

  #moves(): SandboxMoves {
    const { moves } = this.#options.steps;
    if (moves === null) throw new Error(MOVES_NEED_SANDBOX);
    return moves;
  }

  /** Rejects only if no move was made. */
  async #play(count: number): Promise<ConsoleLine[]> {
    const lines: ConsoleLine[] = [];
    for (let made = 0; made < count; made++) {
      try {
        const { line, atMs, reply } = await this.#moves().play();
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

/** A move can contain a value of any length. */
function shortened(line: string): string {
  const [start = ''] = line.slice(0, SHOWN_CHARS_MAX).split('\n');
  return start === line ? line : `${start}…`;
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

function outcomeLine({ text, rule }: StepOutcome): ConsoleLine {
  return { tone: 'ok', text: rule === null ? text : `${text} Rule: ${rule}` };
}

function violationLine({ rule, message, allowedBy }: StepView['violations'][number]): ConsoleLine {
  const cause = allowedBy.length === 0 ? '' : `. Turned off: ${allowedBy.join(', ')}`;
  return { tone: 'error', text: `Safety violation (${rule}): ${message}${cause}` };
}
