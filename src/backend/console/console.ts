// Carries out console commands about keys, through engine/client as any program would, and passes on what changes the cluster.
// Answers in lines for people; every failure says what can be done.

import type { Receipt } from '../../../engine/client/call.ts';
import type { Client } from '../../../engine/client/client-api.ts';
import { ClientError, UNKNOWN_WRITE_ADVICE } from '../../../engine/client/client-error.ts';
import type { SendRedis } from '../../../engine/client/redis-request.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { clientOf } from '../../shared/console/client-name.ts';
import type { ConsoleCommand, SteppingCommand } from '../../shared/console/command.ts';
import { isSteppingCommand } from '../../shared/console/command-table.ts';
import type { FaultLifetime } from '../../shared/console/fault-lifetime.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import { helpLines } from '../../shared/console/help.ts';
import { findTarget, type NodeTarget } from '../../shared/console/node-target.ts';
import { NOT_WHEN_ATTACHED } from '../../shared/console/refusal.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import type { Mode } from '../../shared/mode.ts';
import { errorWords } from '../cluster/error-text.ts';
import type { Answer } from './console-keys.ts';
import { isKeyCommand, type KeyClient, type KeyCommand, withDeadline } from './console-keys.ts';
import { answerRedisCommand } from './console-redis.ts';
import { memberLines, statusLines } from './console-status.ts';
import { type ConsoleWatches, subjectOf } from './console-watches.ts';
import { needlessStart, performLine, replyTo, succeeded } from './replies.ts';
import { boundedShownKeys } from './shown-keys.ts';
import { answerStaleGet, type StaleGetOptions } from './stale-get.ts';
import { trackKeyCommand, trackRedisCommand, writesOfClient } from './tracked-commands.ts';
import type { WriteTracker } from './write-tracker.ts';

/** The deadline of a command that waits until a signal aborts. Timers do not accept an infinite delay. */
const ONE_DAY_MS = 86_400_000;

export interface ConsoleOptions extends StaleGetOptions {
  mode: () => Mode;
  /** Executes the commands of step mode, and every command while it is on. Absent on an attached cluster. */
  runStepping?: (command: ConsoleCommand, line: string) => Promise<ConsoleReply>;
  /** Returns the client of the present cluster. After a reset there is a new one. */
  client: () => Client;
  /** Executes a command with the named client, after that client's earlier commands. */
  named: {
    has(name: string): boolean;
    run(
      name: string,
      execute: (client: Client) => Promise<ConsoleReply>,
      until?: AbortSignal,
    ): Promise<ConsoleReply>;
  };
  /** Creates a client that uses only this node. The caller must close it. */
  clientAt: (nodeId: NodeId, name?: string) => Client;
  sendRedis: SendRedis;
  watches: ConsoleWatches;
  writes: WriteTracker | undefined;
  /** Carries out what changes the cluster itself. Absent on an attached cluster. */
  perform?: (command: ClusterCommand) => Promise<ConsoleLine[]>;
}

/** What is not about keys, and changes something. */
export type ClusterCommand = Exclude<
  ConsoleCommand,
  | KeyCommand
  | SteppingCommand
  | { type: 'watch' | 'unwatch' | 'redis' | 'at' | 'help' | 'status' | 'memberList' }
>;

/** The client that sends a command. */
interface Sender {
  client: Client;
  name?: string | undefined;
  /** Replaces the deadline: the command waits until the signal aborts. */
  until?: AbortSignal | undefined;
}

export class PanelConsole {
  readonly #options: ConsoleOptions;

  constructor(options: ConsoleOptions) {
    this.#options = options;
  }

  /**
   * Parses and performs a line of a lesson. With `until`, a named client waits for its reply until the signal aborts.
   * `lifetime` applies to the faults that the line injects.
   */
  execute(line: string, until?: AbortSignal, lifetime?: FaultLifetime): Promise<ConsoleReply> {
    return performLine(parseConsoleLine(line), async (command) => {
      const needless = needlessStart(command, this.#options.view());
      if (needless !== null) return needless;
      const isFault = command.type === 'partition' || command.type === 'link' || command.type === 'fault';
      const stored = isFault ? { ...command, lifetime } : command;
      // Only drafts read `shownKeys`, and "quorumlab lesson --json" prints the whole reply.
      const { shownKeys: _shownKeys, ...reply } = await this.perform(stored, line, until);
      return reply;
    });
  }

  /** Never rejects: an error is a reply. A key command needs its `line`, which step mode shows and records. */
  perform(command: ConsoleCommand, line = '', until?: AbortSignal): Promise<ConsoleReply> {
    const { runStepping } = this.#options;
    const mode = this.#options.mode();
    const isStep = mode.time === 'stepping' || isSteppingCommand(command);
    return replyTo(command, mode, () =>
      isStep && runStepping ? runStepping(command, line) : this.run(this.#withPrivacy(command, line), until),
    );
  }

  /** Marks the name of another program that a control has supplied. Such a command has no line. */
  #withPrivacy(command: ConsoleCommand, line: string): ConsoleCommand {
    if (command.type !== 'clientFault' || command.client === undefined) return command;
    return line !== '' || this.#options.named.has(command.client)
      ? command
      : { ...command, isClientPrivate: true };
  }

  /** Executes a command without regard to step mode. */
  async run(command: ConsoleCommand, until?: AbortSignal): Promise<ConsoleReply> {
    const name = clientOf(command);
    if (name === undefined) return this.#runAs({ client: this.#options.client() }, command);
    return this.#options.named.run(name, (client) => this.#runAs({ client, name, until }, command), until);
  }

  async #runAs(sender: Sender, command: ConsoleCommand): Promise<ConsoleReply> {
    if (isSteppingCommand(command)) throw new Error(NOT_WHEN_ATTACHED);
    if (command.type === 'watch') return this.#watch(command);
    if (isKeyCommand(command)) return this.#keys(sender, command);
    if (command.type === 'redis') return this.#redis(sender, command);
    if (command.type === 'at') return this.#at(sender, command);
    return succeeded(await this.#other(command));
  }

  async #watch(command: Extract<ConsoleCommand, { type: 'watch' }>): Promise<ConsoleReply> {
    const { watchId, from } = await this.#options.watches.begin(command);
    const what = subjectOf(command);
    const since = from === null ? 'waiting for a leader' : `from revision ${from}`;
    const star = what.endsWith('**')
      ? '. The trailing * of the prefix is literal; omit it to watch more keys'
      : '';
    const text = `Watch ${watchId}: ${what}, ${since}. Run "unwatch ${watchId}" to stop it${star}`;
    return { ok: true, lines: [{ tone: 'note', text }], receipt: null, watchId };
  }

  #keys({ client, name, until }: Sender, command: KeyCommand): Promise<ConsoleReply> {
    return keyReply(until ? withDeadline(client, ONE_DAY_MS) : client, command, { ...this.#options, name });
  }

  async #at(
    { name, until }: Sender,
    { target, command }: Extract<ConsoleCommand, { type: 'at' }>,
  ): Promise<ConsoleReply> {
    if (!isKeyCommand(command)) throw new Error('Only key commands can be sent to one node.');
    const client = this.#options.clientAt(nodeOf(this.#options.view(), target), name);
    const close = (): void => client.close();
    until?.addEventListener('abort', close);
    try {
      return await this.#keys({ client, name, until }, command);
    } finally {
      until?.removeEventListener('abort', close);
      close();
    }
  }

  async #redis(
    { name, until }: Sender,
    { argv, target }: Extract<ConsoleCommand, { type: 'redis' }>,
  ): Promise<ConsoleReply> {
    const { client, clientAt, view, sendRedis, writes } = this.#options;
    // The read that finds a node is not a request of the named client.
    const pinned = target && clientAt(nodeOf(view(), target));
    const answer = (traceId?: number) =>
      answerRedisCommand(pinned ?? client(), argv, (address) =>
        sendRedis(address, argv, { name, traceId, until }),
      );
    return replyOf(
      () => trackRedisCommand(writesOfClient(writes, name), argv, answer),
      this.#options,
    ).finally(() => pinned?.close());
  }

  async #other(
    command: Exclude<ConsoleCommand, KeyCommand | SteppingCommand | { type: 'watch' | 'redis' | 'at' }>,
  ): Promise<ConsoleLine[]> {
    switch (command.type) {
      case 'help':
        return helpLines(command.topic);
      case 'status':
        return statusLines(this.#options.view());
      case 'memberList':
        return memberLines(this.#options.view());
      case 'unwatch': {
        const count = this.#options.watches.end(command.watchId);
        return done(
          count === 0 ? 'No watch is active' : `Stopped ${count} ${count === 1 ? 'watch' : 'watches'}`,
        );
      }
      default:
        if (this.#options.perform === undefined) throw new Error(NOT_WHEN_ATTACHED);
        return this.#options.perform(command);
    }
  }
}

type ReplyOptions = Pick<ConsoleOptions, 'view' | 'writes' | 'acknowledged'> & {
  isStepping?: true;
  name?: string | undefined;
};

/** Executes a key command. An error of the cluster becomes a reply. */
export function keyReply(
  client: KeyClient,
  command: KeyCommand,
  options: ReplyOptions,
): Promise<ConsoleReply> {
  const [staleGet] = command.type === 'operations' && command.isStale ? command.operations : [];
  if (staleGet !== undefined) return replyOf(() => answerStaleGet(client, staleGet, options), options);
  return replyOf(
    () => trackKeyCommand(writesOfClient(options.writes, options.name), client, command),
    options,
  );
}

async function replyOf(
  answer: () => Promise<Answer>,
  { view, writes, isStepping }: ReplyOptions,
): Promise<ConsoleReply> {
  const calledAt = wallClockMs();
  try {
    const { lines, receipt, ok = true, code = 'FAILED', write, shownKeys = [] } = await answer();
    // The receipt and the drawing of a write show the same duration.
    const startedAt = write?.sentAt ?? calledAt;
    const at = write?.repliedAt ?? wallClockMs();
    const shown = receipt && shownReceipt(receipt);
    if (shown !== null && write !== undefined) shown.writeId = write.id;
    // Reads have no term. Step mode does not run in real time.
    if (shown !== null && receipt?.term != null && !isStepping) {
      shown.elapsedMs = at - startedAt;
      shown.write = { clusterId: view().clusterId, sentAt: startedAt };
    }
    return {
      ok,
      ...(!ok && { code }),
      lines,
      ...(shownKeys.length > 0 && { shownKeys: boundedShownKeys(shownKeys) }),
      receipt: shown,
    };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const reply: ConsoleReply = {
      ok: false,
      code: error.code,
      lines: errorLines(error, view()),
      receipt: null,
    };
    const write = writes?.writeFailedBy(error);
    if (write?.outcome?.type === 'unknown') reply.unknownWrite = { id: write.id, sentAt: write.sentAt };
    return reply;
  }
}

/** Throws when there is no such node at the moment. */
export function nodeOf(view: ClusterView, target: NodeTarget): NodeId {
  if (target.kind === 'node') return target.nodeId;
  const node = findTarget(view, target);
  if (node !== undefined) return node.process.nodeId;
  if (target.kind === 'follower') throw new Error('No follower is running. Specify a node, such as n1.');
  throw new Error('The cluster has no leader. Specify a node, such as n1, or run "status".');
}

export function done(text: string): ConsoleLine[] {
  return [{ tone: 'ok', text }];
}

function shownReceipt({ nodeId, index, term, attempts, elapsedMs }: Receipt): ConsoleReply['receipt'] {
  // 0: the node that answered has not told its id yet.
  return { node: nodeId ?? 0, index, term, attempts, elapsedMs };
}

function errorLines(error: ClientError, view: ClusterView): ConsoleLine[] {
  if (error.code === 'CLOSED')
    return [{ tone: 'error', text: 'The cluster was reset or moved to other ports before it replied.' }];
  const lines: ConsoleLine[] = [{ tone: 'error', text: `${error.code}: ${errorWords(error, view)}` }];
  if (error.outcome === 'unknown' && error.advice === undefined) {
    lines.push({
      tone: 'note',
      text: `The outcome is unknown. ${UNKNOWN_WRITE_ADVICE}.`,
    });
  }
  return lines;
}
