// Sends the commands of a lesson, and keeps the latest command of each named client with its reply.

import { holdsFor } from '../../analysis/model/client-fault.ts';
import { prefixesOf } from '../console/line.ts';
import type { Reply } from './replies.ts';
import type { LessonCluster, LineReply } from './run-types.ts';

/** At pace 1. */
const WAIT_MS_MAX = 10_000;
const POLL_MS = 10;

interface ClientCommand {
  line: string;
  at: number;
  /** The step does not wait for the reply, and the command has no time limit. */
  isPending: boolean;
  reply: LineReply | null;
}

export class LessonClients {
  readonly #cluster: LessonCluster;
  readonly #latest = new Map<string, ClientCommand>();
  /** The pending commands whose replies `takeReplies` has not returned. */
  #unreported: readonly ClientCommand[] = [];

  constructor(cluster: LessonCluster) {
    this.#cluster = cluster;
  }

  /** The reply to each client's latest command, or null while the client waits. */
  get replies(): ReadonlyMap<string, Reply | null> {
    const summarize = ({ ok, lines }: LineReply): Reply => ({
      ok,
      text: lines.map(({ text }) => text).join(' '),
    });
    return new Map([...this.#latest].map(([name, { reply }]) => [name, reply && summarize(reply)]));
  }

  /** Resolves to the reply. Fails if an earlier command of the same client stays pending, because that has no time limit. */
  async execute(line: string): Promise<LineReply> {
    const { clientName } = prefixesOf(line);
    if (clientName === undefined) return this.#cluster.execute(line);
    const earlier = this.#latest.get(clientName);
    if (earlier?.isPending && !(await this.#waitUntil(() => earlier.reply !== null))) {
      const text = `${clientName} is still waiting for the reply to "${earlier.line}". End the fault first, or use another client.`;
      return { ok: false, lines: [{ tone: 'error', text }] };
    }
    return this.#send(clientName, { line, at: this.#cluster.now(), isPending: false, reply: null });
  }

  /** Sends a named client's command, whose reply `takeReplies` returns later. */
  leavePending(line: string): void {
    const command: ClientCommand = { line, at: this.#cluster.now(), isPending: true, reply: null };
    this.#unreported = [...this.#unreported, command];
    // It rejects only when the lesson has ended.
    this.#send(prefixesOf(line).clientName ?? '', command).catch(() => {});
  }

  /** Calls `send`, and waits until a hold that is armed for the line's client has struck, so that the next line cannot overtake it. */
  async sendAhead(line: string, send: () => void): Promise<void> {
    const { clientName } = prefixesOf(line);
    const countArmed = (name: string): number => holdsFor(this.#cluster.view(), name, 'armClientFault');
    const armedBefore = clientName === undefined ? 0 : countArmed(clientName);
    send();
    if (clientName === undefined || armedBefore === 0) return;
    await this.#waitUntil(
      () => countArmed(clientName) < armedBefore || Boolean(this.#latest.get(clientName)?.reply),
    );
  }

  /** Returns the pending commands that have received their replies since the previous call. */
  takeReplies(): (LineReply & { line: string; at: number })[] {
    const replied = this.#unreported.flatMap(({ line, at, reply }) => (reply ? { ...reply, line, at } : []));
    this.#unreported = this.#unreported.filter(({ reply }) => reply === null);
    return replied;
  }

  async #send(name: string, command: ClientCommand): Promise<LineReply> {
    this.#latest.set(name, command);
    command.reply = await this.#cluster.execute(command.line, command.isPending);
    return command.reply;
  }

  /** Resolves to false if the time limit passes first. */
  async #waitUntil(holds: () => boolean): Promise<boolean> {
    const deadline = this.#cluster.now() + WAIT_MS_MAX * this.#cluster.pace();
    while (!holds() && this.#cluster.now() < deadline) await this.#cluster.wait(POLL_MS);
    return holds();
  }
}
