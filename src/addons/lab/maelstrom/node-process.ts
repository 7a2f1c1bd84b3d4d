// One incarnation of a node: its process, the lines that it reads and writes, and the limits on both.
import {
  type GroupExit,
  type ProcessGroup,
  startProcessGroup,
} from '../../../cluster/local/process-group.ts';
import { excerpt, idText, type Message, parseMessage, withId } from './message.ts';
import type { NodeLog } from './node-log.ts';
import type { Delivery, Limits, NodeState, Report } from './types.ts';

const LINE_MIB = 8;
const QUEUED_MESSAGES_MAX = 1000;
const QUEUED_BYTES_MAX = 8 * 1024 * 1024;
/** A token bucket limits a node's lines. Each message that it receives also permits one line for each node. */
const BURST_LINES = 10_000;
const LINES_PER_SECOND = 2000;
const INIT_CLIENT = 'c0';
const INIT_ID = 1;

export interface NodeProcessOptions {
  name: string;
  names: readonly string[];
  command: readonly string[];
  log: NodeLog;
  limits: Limits;
  report: Report;
  /** Returns the `id` for the next message that any node receives. */
  nextId(): number;
  onMessage(message: Message, text: string): void;
  /** `problem` explains an end that the caller did not request. */
  onEnd(reason: string, problem: string | null): void;
}

export class NodeProcess {
  /** Resolves at `init_ok`. Rejects with the cause if the node ends before that. */
  readonly ready: Promise<void>;
  readonly #options: NodeProcessOptions;
  readonly #group: ProcessGroup;
  readonly #initTimer: NodeJS.Timeout;
  #settleReady: (problem: string | null) => void = () => undefined;
  #state: NodeState = 'starting';
  #unfinishedLine: Buffer[] = [];
  #unfinishedBytes = 0;
  #lastLine: string | null = null;
  #queue: Delivery[] = [];
  #queuedBytes = 0;
  #tokens = BURST_LINES;
  #tokensAt = performance.now();
  /** When the node received the first request after its latest output. */
  #silentSince: number | null = null;

  constructor(options: NodeProcessOptions) {
    const { name, names, command, log, limits } = options;
    this.#options = options;
    this.ready = new Promise((resolve, reject) => {
      this.#settleReady = (problem) => (problem === null ? resolve() : reject(new Error(problem)));
    });
    this.#group = startProcessGroup(command);
    this.#group.stdout.on('data', (chunk: Buffer) => this.#read(chunk));
    this.#group.stderr.on('data', (chunk: Buffer) => log.write(chunk));
    void this.#group.exited.then((exit) => this.#exited(exit));
    this.#initTimer = setTimeout(() => this.#end('no init_ok', this.#initProblem()), limits.initTimeoutMs);
    const body = { type: 'init', msg_id: INIT_ID, node_id: name, node_ids: names };
    this.#group.stdin.write(
      `${JSON.stringify({ id: options.nextId(), src: INIT_CLIENT, dest: name, body })}\n`,
    );
  }

  get state(): NodeState {
    return this.#state;
  }

  get exited(): Promise<unknown> {
    return this.#group.exited;
  }

  /** Whether the node has stopped writing although it receives requests. */
  get isSilent(): boolean {
    if (this.#state !== 'up' || this.#silentSince === null) return false;
    return performance.now() - this.#silentSince >= this.#options.limits.silenceMs;
  }

  /** A starting or paused node receives the line later. */
  send(delivery: Delivery, isRequest: boolean): void {
    const { name, names, report, log, limits } = this.#options;
    const { stdin } = this.#group;
    if (this.#state === 'dead') {
      delivery.lose();
    } else if (
      this.#queue.length >= QUEUED_MESSAGES_MAX ||
      this.#queuedBytes + stdin.writableLength > QUEUED_BYTES_MAX
    ) {
      delivery.lose();
      const cause =
        this.#state === 'paused'
          ? 'Resume the node to let it receive messages again.'
          : 'Check that the program keeps reading standard input, or lower --rate.';
      report('overflow', `Too many messages are waiting for ${name}, so further ones are lost. ${cause}`);
    } else if (this.#state !== 'up') {
      this.#queue.push(delivery);
      this.#queuedBytes += delivery.text.length;
    } else if (delivery.arrive()) {
      this.#tokens += names.length;
      stdin.write(`${withId(delivery.text, this.#options.nextId())}\n`);
      if (isRequest) this.#silentSince ??= performance.now();
      if (this.isSilent)
        report(
          'silent',
          `${name} has written nothing for ${limits.silenceMs / 1000} s although it receives requests. It may be deadlocked, or it may not flush standard output. See ${log.path}.`,
        );
    }
  }

  /** Returns false where processes cannot be paused. */
  pause(): boolean {
    if (!this.#group.signal('SIGSTOP')) return false;
    this.#state = 'paused';
    return true;
  }

  resume(): void {
    this.#group.signal('SIGCONT');
    this.#silentSince = null;
    this.#enter('up');
  }

  kill(): void {
    this.#end('SIGKILL', null);
  }

  #enter(state: 'up' | 'dead'): void {
    const queue = this.#queue;
    clearTimeout(this.#initTimer);
    this.#state = state;
    this.#queue = [];
    this.#queuedBytes = 0;
    for (const delivery of queue) this.send(delivery, false);
  }

  #end(reason: string, problem: string | null): void {
    if (this.#state === 'dead') return;
    this.#group.kill();
    this.#unfinishedLine = [];
    this.#enter('dead');
    this.#options.onEnd(reason, problem);
    this.#settleReady(problem ?? `${this.#options.name} was stopped before it sent init_ok.`);
  }

  #read(chunk: Buffer): void {
    for (let from = 0; from < chunk.length && this.#state !== 'dead'; ) {
      const end = chunk.indexOf(0x0a, from);
      const part = chunk.subarray(from, end < 0 ? chunk.length : end);
      this.#unfinishedLine.push(part);
      this.#unfinishedBytes += part.length;
      if (this.#unfinishedBytes > LINE_MIB * 1024 * 1024) {
        this.#end(
          'line too long',
          `${this.#options.name} was killed because it wrote a line of more than ${LINE_MIB} MiB to standard output. End each message with a newline, and send fewer entries in one message.`,
        );
      } else if (end >= 0) {
        const text = Buffer.concat(this.#unfinishedLine).toString().trim();
        this.#unfinishedLine = [];
        this.#unfinishedBytes = 0;
        this.#readLine(text);
      }
      from += part.length + 1;
    }
  }

  #readLine(text: string): void {
    const { name, report, onMessage } = this.#options;
    if (!this.#takeToken()) {
      this.#end(
        'output flood',
        `${name} was killed because it flooded standard output with more than ${LINES_PER_SECOND} unprompted lines per second. The last line was: ${excerpt(text) || '(empty)'}\nLook for a loop that sends or prints without waiting.`,
      );
      return;
    }
    if (text === '') return;
    this.#silentSince = null;
    if (this.#state === 'starting') this.#lastLine = excerpt(text);
    const message = parseMessage(text);
    if (typeof message === 'string') {
      report(
        'invalidOutput',
        `${name} wrote a line to standard output that ${message}: ${excerpt(text)}\nSuch lines are skipped. Write one JSON message per line to standard output, and write logs to standard error.`,
      );
    } else if (this.#state === 'starting' && message.dest === INIT_CLIENT) {
      this.#readInitReply(message, text);
    } else {
      onMessage(message, text);
    }
  }

  #readInitReply({ body }: Message, text: string): void {
    if (body.type === 'init_ok' && idText(body.in_reply_to) === String(INIT_ID)) {
      this.#enter('up');
      this.#settleReady(null);
      return;
    }
    this.#end(
      'no init_ok',
      `${this.#options.name} replied to init with: ${excerpt(text, 300)}\nThe reply must have the type "init_ok", and the request's "msg_id" in "in_reply_to".`,
    );
  }

  #takeToken(): boolean {
    const now = performance.now();
    this.#tokens = Math.min(BURST_LINES, this.#tokens + ((now - this.#tokensAt) * LINES_PER_SECOND) / 1000);
    this.#tokensAt = now;
    return --this.#tokens >= 0;
  }

  #initProblem(): string {
    const { name, limits } = this.#options;
    const output =
      this.#unfinishedBytes > 0
        ? 'Its output does not end with a newline.'
        : this.#lastLine === null
          ? 'It wrote nothing to standard output.'
          : `Its last line was: ${this.#lastLine}`;
    return `${name} did not reply to init within ${limits.initTimeoutMs / 1000} s. ${output}\nA node must reply with init_ok, end the line and flush standard output. If the command compiles the program first, build it beforehand.${this.#logText()}`;
  }

  #exited({ code, signal, error }: GroupExit): void {
    const { name, command } = this.#options;
    if (error !== null) {
      this.#end('failed to start', startProblem(command[0] ?? '', error));
      return;
    }
    const reason = signal === null ? `exited with code ${code}` : `was terminated by ${signal}`;
    const problem =
      this.#state === 'starting'
        ? `${name} ${reason} before it replied to init. The command must start a Maelstrom node, which reads messages from standard input until it is killed.`
        : `${name} ${reason} during the run. A node must keep running until it is killed.`;
    this.#end(signal ?? reason, `${problem}${this.#logText()}`);
  }

  #logText(): string {
    const { lastLines, path } = this.#options.log;
    return lastLines.length === 0
      ? '\nIt wrote nothing to standard error.'
      : `\nThe end of ${path}:\n${lastLines.join('\n')}`;
  }
}

function startProblem(program: string, { code, message }: NodeJS.ErrnoException): string {
  const start = `Cannot start "${excerpt(program)}"`;
  if (code === 'ENOENT')
    return `${start}: the program or its interpreter was not found. Install it or give its path, such as ./node, and pass each argument separately after "--".`;
  if (code === 'EACCES')
    return `${start}: it is not executable. Make it executable, or name its interpreter, as in "-- python3 raft.py".`;
  if (code === 'ENOEXEC' || code === 'EFTYPE' || code === 'UNKNOWN')
    return `${start}: this system cannot execute the file (${code}). If it is a script, name its interpreter, as in "-- python raft.py".`;
  return `${start}: ${excerpt(message)}. Check that the command runs in this terminal.`;
}
