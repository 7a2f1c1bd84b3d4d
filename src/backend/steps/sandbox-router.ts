// Opens a sandbox in place of the cluster that the window shows, and returns to the user's cluster when it is closed.

import { DEFAULT_RULES, type SandboxKind } from '../../../engine/protocol/control/stepping.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import type { LogsCommand } from '../../shared/console/commands/logs.ts';
import { logsLine } from '../../shared/console/commands/logs.ts';
import { ruleLine } from '../../shared/console/commands/rule.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import type { CallArgument, CallChannel, ConsoleReply } from '../../shared/contract.ts';
import { parseCallArgument } from '../../shared/contract-schemas.ts';
import { decodeSandbox, encodeSandbox } from '../../shared/link-format.ts';
import type { WindowHost } from '../backend.ts';
import { errorReply, succeeded } from '../console/replies.ts';
import type { TemporaryLoader } from '../temporary-loader.ts';
import { requirePlan, ruleChanges } from './given-logs.ts';
import { builtLines } from './given-logs-text.ts';

export interface Hosts {
  own: WindowHost;
  current: () => WindowHost;
  /** Shows a host in the window, and closes the previous one unless it is `own`. */
  show: (host: WindowHost) => void;
  loader: TemporaryLoader;
}

export class SandboxRouter {
  readonly #hosts: Hosts;
  #opened: WindowHost | null = null;
  #openedNodes = 0;
  #isOpening = false;

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
  }

  /** Whether the window shows a sandbox that the user opened, as opposed to one of a lesson. */
  get isShown(): boolean {
    return this.#hosts.current() === this.#opened;
  }

  /** Returns null unless the call opens or closes a sandbox. */
  handle(channel: CallChannel, argument: unknown): Promise<unknown> | null {
    if (channel === 'sandbox:load') {
      const load = parseCallArgument(channel, argument);
      const { nodes, kind } = decodeSandbox(load.link);
      return this.#open(nodes, kind, load);
    }
    const command = commandIn(channel, argument);
    if (command?.type === 'logs' && this.isShown && command.logs.length !== this.#openedNodes)
      return this.#openWithLogs(command).catch(errorReply);
    if (command?.type === 'sandboxOpen')
      return replyAfter(this.#open(command.nodes, 'paper'), `Opened a sandbox of ${command.nodes} nodes`);
    return command?.type === 'sandboxClose' ? replyAfter(this.#close(), 'Closed the sandbox') : null;
  }

  /** The moves of a `link` are made before the sandbox is shown, so the window does not animate them. */
  async #open(nodes: number, kind: SandboxKind, link?: CallArgument<'sandbox:load'>): Promise<undefined> {
    const { own, current, show, loader } = this.#hosts;
    const { openTemporary } = own;
    if (openTemporary === undefined)
      throw new Error('A sandbox is not available, because Quorumlab was started for an attached cluster.');
    if (this.#isOpening) throw new Error('A sandbox is already being opened.');
    this.#isOpening = true;
    try {
      const before = current();
      const opening = before.call('cluster:view', undefined).then(({ lesson }) => {
        if (lesson?.ended === null && link === undefined)
          throw new Error('A lesson is running. End it first.');
        return openTemporary(nodes, { sandbox: kind });
      });
      const sandbox = await loader.load(opening, async (host) => {
        if (link !== undefined) await host.call('sandbox:load', link);
        if (link !== undefined && before === own) await own.call('lesson:stop', undefined);
        if (current() !== before)
          throw new Error('The sandbox was not opened, because the window switched clusters.');
      });
      if (sandbox === null) return;
      this.#opened = sandbox;
      this.#openedNodes = nodes;
      show(sandbox);
    } finally {
      this.#isOpening = false;
    }
  }

  /** Replaces the sandbox with one that has a node for each log, and the same rules. */
  async #openWithLogs(command: LogsCommand): Promise<ConsoleReply> {
    const plan = await requirePlan(command);
    const before = this.#hosts.current();
    const { step, lesson } = await before.call('cluster:view', undefined);
    if (lesson?.ended === null) throw new Error('A lesson is running. End it first.');
    const nodes = command.logs.length;
    const rules = ruleChanges(DEFAULT_RULES, step ?? {}).map(ruleLine);
    if ((step?.moves?.history?.total ?? 0) > rules.length && !command.mayDiscard)
      throw new Error(
        `This sandbox needs ${this.#openedNodes} logs, not ${nodes}. To replace it and discard your moves, add --discard.`,
      );
    const lines = [...rules, logsLine(command)];
    const link = encodeSandbox({ kind: 'paper', nodes, moves: lines.map((line) => ({ line, ok: true })) });
    await this.#open(nodes, 'paper', { link });
    if (this.#hosts.current() === before) throw new Error('Building the logs was canceled.');
    const text = `A new sandbox of ${nodes} nodes has replaced the previous sandbox and its moves`;
    return succeeded([...builtLines(plan), { tone: 'note', text }]);
  }

  async #close(): Promise<undefined> {
    const { own, current, show } = this.#hosts;
    if (current() === own || !current().info.isSandbox) throw new Error('No sandbox is open.');
    show(own);
  }
}

function commandIn(channel: CallChannel, argument: unknown): ConsoleCommand | null {
  if (channel === 'command') return parseCallArgument(channel, argument).command;
  if (channel !== 'console:execute') return null;
  const { line } = parseCallArgument('console:execute', argument);
  // Other lines can be megabytes long, and are not parsed twice.
  const parsed = /^\s*["']?(sandbox|logs)/i.test(line) ? parseConsoleLine(line) : null;
  return parsed?.ok ? parsed.command : null;
}

function replyAfter(work: Promise<unknown>, text: string): Promise<ConsoleReply> {
  return work.then(() => succeeded([{ tone: 'ok', text }]), errorReply);
}
