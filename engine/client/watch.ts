// The client's side of a watch. It has a connection of its own to any node. When that node is lost, stops answering or may be
// left behind, the watch continues at another one with the next event.

import { memberSource } from '../protocol/bytes/json-source.ts';
import type { ClientKey, ReplyValue } from '../protocol/json-lines/client-value.ts';
import { type JsonForm, replyKey, replyValue } from '../protocol/json-lines/client-value.ts';
import { backoffMs } from './backoff.ts';
import { ClientError, refusedLocally } from './client-error.ts';
import { APP_GREETING, type Connection, type Dial, dialRouted } from './dial.ts';
import type { Failure } from './failure-cause.ts';
import { needsProbe } from './node-link.ts';
import type { Route } from './route.ts';
import { startTimer, type Timer } from './timer.ts';
import { describeIfAllRejected } from './tls/tls-rejections.ts';
import { WatchOverlap } from './watch-overlap.ts';

export interface WatchEvent {
  /** The kind of change. `flush` means that all keys were deleted. */
  type: 'put' | 'delete' | 'flush';
  /** The key, as a string, or as bytes if it is not valid UTF-8. Empty for `flush`. */
  key: ClientKey;
  /** The new value. Null for `delete` and `flush`. */
  value: ReplyValue;
  /** The index of the log entry that made the change. Several events can share a revision. */
  revision: number;
  /** The key's expiry as a Unix time in milliseconds, or null if the key does not expire. */
  expiresAt: number | null;
  /** True for a `delete` caused by expiry. */
  expired: boolean;
  /** True if another event of the same revision follows. To resume after such an event, watch from this revision. */
  more: boolean;
}

export interface WatchOptions {
  /** Watches keys that start with this prefix. Without `prefix` or `key`, all keys are watched. */
  prefix?: string | undefined;
  /** Watches a single key. */
  key?: string | undefined;
  /** The first revision to report. By default, the watch reports only new changes. */
  fromRevision?: number | undefined;
  /** Closes the watch when aborted. */
  signal?: AbortSignal | undefined;
}

/**
 * A stream of changes that can be iterated once. `close()` ends the iteration. The iteration throws a ClientError with
 * the code `COMPACTED` if no node retains the next changes; read the keys again and start a new watch.
 */
export interface Watch extends AsyncIterableIterator<WatchEvent> {
  /** Resolves to the watch's first revision when a node accepts the watch. Rejects if the watch ends first. */
  readonly started: Promise<number>;
  /** The next revision to receive; earlier changes have arrived but may still be queued. Null before the start. */
  readonly nextRevision: number | null;
  /** False while the watch is connecting to a node. */
  readonly isConnected: boolean;
  close(): void;
}

export interface WatchHost {
  /** Returns the node addresses in order of preference. */
  addresses(): readonly string[];
  /** Returns true while discovery may still find more addresses. */
  isAsking(): boolean;
  /**
   * Reports whether a node belongs to the client's cluster. `generation` increases when the client switches clusters.
   */
  judge(
    address: string,
    status: Fields,
  ): { isUsed: boolean; generation: number; survey: { isOpen: boolean; mismatch: string | null } };
  password: string | null;
  route: Route;
  dial: Dial;
  json: JsonForm;
  connectTimeoutMs: number;
  random: () => number;
  closed(watch: WatchStream): void;
}

/** With so many events waiting to be iterated over, or of such a size, nothing more is read. */
const QUEUE_LENGTH_MAX = 4096;
const QUEUE_CHARS_MAX = 16 * 1024 * 1024;
/** A node that is silent for longer is given up. It should report progress every five seconds. */
const SILENCE_MS_MAX = 12_000;
/** After so many progress reports in a row of a node that may be left behind, another one is tried. */
const DOUBTFUL_LINES_MAX = 2;
const RETRY = { baseMs: 10, maxMs: 1000 };
const LINE_CHARS_MAX = 256 * 1024 * 1024;

type Fields = Record<string, unknown>;
type Step = IteratorResult<WatchEvent, undefined>;

export class WatchStream implements Watch {
  readonly started: Promise<number>;
  readonly #host: WatchHost;
  readonly #options: WatchOptions;
  #begun: (revision: number) => void = () => {};
  #neverBegun: (error: ClientError) => void = () => {};
  #next: number | null;
  readonly #overlap = new WatchOverlap();
  /** True from a request for revisions before `#next` until the watch advances. */
  #isOverlapping = false;
  #socket: Connection | null = null;
  #partial: string[] = [];
  #partialChars = 0;
  #attempts = 0;
  #isConnected = false;
  #doubtfulLines = 0;
  /** The node's log ends before this index, which the watch has heard to be committed; 0 when it does not. */
  #missedIndex = 0;
  #address = '';
  /** In which that node was when the watch came to it; infinite before it has said. */
  #term = Number.POSITIVE_INFINITY;
  /** Of the cluster in which it began: a revision means nothing in another. */
  #generation: number | null = null;
  /** Nodes that were left since one last served the watch. All others get their turn before these. */
  readonly #left = new Set<string>();
  /** The reason for each node whose latest connection failed because of a certificate or TLS setting. */
  readonly #tlsRejections = new Map<string, Failure>();
  /**
   * A node has forgotten the changes that come next: its error, and the nodes that have been asked so far. Null again once one
   * serves the watch, which `ok` does not show: etcd takes a watch before it looks, and a node that is left behind never has them.
   */
  #forgotten: { error: ClientError; asked: Set<string> } | null = null;
  #timer: Timer | null = null;
  readonly #queue: { event: WatchEvent; chars: number }[] = [];
  /** Size of the events in the queue, as lines. */
  #queuedChars = 0;
  readonly #waiting: { resolve(step: Step): void; reject(error: unknown): void }[] = [];
  #end: ClientError | 'closed' | null = null;

  constructor(host: WatchHost, options: WatchOptions) {
    this.#host = host;
    this.#options = options;
    this.#next = options.fromRevision ?? null;
    this.started = new Promise((resolve, reject) => {
      this.#begun = resolve;
      this.#neverBegun = reject;
    });
    // Without this, a rejection that nobody waits for would count as unhandled and end the process.
    this.started.catch(() => {});
    options.signal?.addEventListener('abort', this.#onAbort, { once: true });
    if (options.signal?.aborted === true) this.close();
    else this.#dial();
  }

  get nextRevision(): number | null {
    return this.#next;
  }

  get isConnected(): boolean {
    return this.#isConnected;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<Step> {
    const queued = this.#queue.shift();
    if (queued !== undefined) {
      this.#queuedChars -= queued.chars;
      const hasRoom = this.#queue.length <= QUEUE_LENGTH_MAX / 2 && this.#queuedChars <= QUEUE_CHARS_MAX / 2;
      if (hasRoom && this.#socket?.isPaused) this.#socket.resume();
      return Promise.resolve({ done: false, value: queued.event });
    }
    if (this.#end instanceof ClientError) {
      const error = this.#end;
      this.#end = 'closed';
      return Promise.reject(error);
    }
    if (this.#end !== null) return Promise.resolve({ done: true, value: undefined });
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }));
  }

  return(): Promise<Step> {
    this.close();
    return Promise.resolve({ done: true, value: undefined });
  }

  close(): void {
    this.#queue.length = 0;
    this.#queuedChars = 0;
    this.#finish('closed');
  }

  /** Handles a report of the leader and its term. Reconnects if the watch's node was in an earlier term. */
  follow(address: string, term: number): void {
    if (address === this.#address) this.#term = term;
    else if (term > this.#term && this.#socket?.isPaused === false) {
      this.#again();
      // It has not refused, and may be the only one that remembers.
      this.#forgotten?.asked.delete(this.#address);
    }
  }

  readonly #onAbort = (): void => this.close();

  #finish(end: ClientError | 'closed'): void {
    if (this.#end !== null) return;
    this.#end = end;
    this.#options.signal?.removeEventListener('abort', this.#onAbort);
    this.#hangUp();
    this.#neverBegun(end === 'closed' ? refusedLocally('CLOSED', 'the watch was closed') : end);
    for (const { resolve, reject } of this.#waiting.splice(0)) {
      if (end === 'closed') resolve({ done: true, value: undefined });
      else reject(end);
    }
    this.#host.closed(this);
  }

  #hangUp(): void {
    this.#isConnected = false;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    const socket = this.#socket;
    this.#socket = null;
    socket?.destroy();
    this.#partial = [];
    this.#partialChars = 0;
  }

  #dial(): void {
    const forgotten = this.#forgotten;
    const addresses = this.#host.addresses().filter((address) => forgotten?.asked.has(address) !== true);
    if (addresses.every((address) => this.#left.has(address))) this.#left.clear();
    const address = addresses.find((each) => !this.#left.has(each));
    if (address === undefined) {
      if (forgotten === null || this.#host.isAsking()) this.#again();
      else this.#finish(forgotten.error);
      return;
    }
    this.#address = address;
    this.#tlsRejections.delete(address);
    this.#term = Number.POSITIVE_INFINITY;
    const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
    const socket: Connection = dialRouted(address, this.#host, {
      opened: () => {
        if (socket !== this.#socket) return;
        if (needsProbe(address, this.#host.password)) socket.write('{"command":"ping","id":"probe"}\n');
        else this.#subscribe(socket);
      },
      received: (bytes) => {
        if (socket !== this.#socket) return;
        this.#expectWithin(SILENCE_MS_MAX, socket);
        this.#received(decoder.decode(bytes, { stream: true }));
      },
      closed: (reason, cause, isTlsRejection) => {
        if (socket !== this.#socket) return;
        if (isTlsRejection) this.#rejectedByTls({ reason, cause });
        this.#again();
      },
    });
    this.#socket = socket;
    this.#doubtfulLines = 0;
    this.#missedIndex = 0;
    this.#expectWithin(this.#host.connectTimeoutMs, socket);
  }

  #rejectedByTls(failure: Failure): void {
    this.#tlsRejections.set(this.#address, failure);
    const message = describeIfAllRejected(
      this.#host.addresses(),
      (address) => this.#tlsRejections.get(address)?.reason,
    );
    if (message === null) return;
    const causes = Array.from(this.#tlsRejections, ([address, { cause }]) => [address, cause]);
    this.#finish(refusedLocally('TLS_FAILED', message, Object.fromEntries(causes)));
  }

  #subscribe(socket: Connection): void {
    const { password } = this.#host;
    if (password !== null) socket.write(`${JSON.stringify({ command: 'auth', id: 'auth', password })}\n`);
    if (this.#host.dial.isFromApp) socket.write(`${APP_GREETING}\n`);
    socket.write(`${JSON.stringify({ command: 'status', id: 'status' })}\n`);
    const { prefix, key } = this.#options;
    const from = this.#overlap.begin(this.#next);
    this.#isOverlapping = from !== this.#next;
    const request = { command: 'watch', id: 'watch', prefix, key, from_revision: from ?? undefined };
    socket.write(`${JSON.stringify(request)}\n`);
  }

  #expectWithin(limitMs: number, socket: Connection): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = startTimer(() => {
      // The connection is paused while too many events wait to be iterated over.
      if (socket.isPaused) this.#expectWithin(limitMs, socket);
      else if (socket === this.#socket) this.#again();
    }, limitMs);
  }

  #again(): void {
    this.#hangUp();
    if (this.#end !== null) return;
    this.#forgotten?.asked.add(this.#address);
    this.#left.add(this.#address);
    const delayMs = backoffMs(this.#host.random, { attempt: this.#attempts++, ...RETRY });
    this.#timer = setTimeout(() => this.#dial(), delayMs);
  }

  #received(chunk: string): void {
    const lines = chunk.split('\n');
    const rest = lines.pop() ?? '';
    const socket = this.#socket;
    for (const line of lines) {
      this.#read(this.#partialChars === 0 ? line : this.#partial.join('') + line);
      this.#partial = [];
      this.#partialChars = 0;
      if (socket !== this.#socket) return;
    }
    if (rest !== '') this.#partial.push(rest);
    this.#partialChars += rest.length;
    if (this.#partialChars > LINE_CHARS_MAX) this.#again();
    if (this.#queue.length >= QUEUE_LENGTH_MAX || this.#queuedChars >= QUEUE_CHARS_MAX) socket?.pause();
  }

  #read(line: string): void {
    let fields: Fields;
    try {
      fields = (JSON.parse(line) as Fields | null) ?? {};
    } catch {
      this.#again(); // Not a node. Another address may be right.
      return;
    }
    switch (fields.event) {
      case 'put':
      case 'delete':
      case 'flush':
        this.#event(fields.event, fields, line);
        return;
      case 'progress':
        this.#progress(fields);
        return;
      case 'end':
        if (fields.code === 'TOO_LARGE' && !this.#isOverlapping)
          this.#finish(refusedLocally(fields.code, String(fields.message)));
        else this.#isForgotten(fields.message);
        return;
      default:
        if (fields.id === 'probe' && this.#socket !== null) this.#subscribe(this.#socket);
        else if (fields.id === 'level') this.#checkLevel(fields);
        else if (fields.id !== 'status') this.#reply(fields);
        else if (fields.status === 'ok') this.#checkCluster(fields);
    }
  }

  #reply({ id, status, code, message, revision }: Fields): void {
    if (status === 'ok') {
      if (id !== 'watch' || typeof revision !== 'number') return;
      if (this.#missedIndex === 0) this.#attempts = 0;
      this.#isConnected = true;
      if (this.#next === null) this.#overlap.begin(revision);
      this.#next ??= revision;
      this.#begun(this.#next);
      return;
    }
    const text =
      typeof message === 'string' ? message : 'the node rejected the watch without giving a reason';
    if (code === 'COMPACTED') this.#isForgotten(text);
    else if (isFinal(code)) this.#finish(refusedLocally(code, text));
    else this.#again();
  }

  #checkCluster(status: Fields): void {
    if (typeof status.currentTerm === 'number') this.#term = status.currentTerm;
    const { isUsed, generation, survey } = this.#host.judge(this.#address, status);
    if (survey.mismatch !== null) this.#finish(refusedLocally('CLUSTER_MISMATCH', survey.mismatch));
    else if (survey.isOpen) {
      this.#again();
      // The node itself has not failed.
      this.#left.delete(this.#address);
    } else if (generation !== (this.#generation ?? generation)) {
      const message = `${this.#address} now belongs to a different cluster; read the keys again and start a new watch`;
      this.#finish(refusedLocally('COMPACTED', message));
    } else if (isUsed) {
      this.#generation = generation;
      this.#askIfShort(status.lastIndex);
    } else this.#again();
  }

  /** The node lags, or all folders were replaced by older copies. A linearizable read tells which. */
  #askIfShort(lastIndex: unknown): void {
    // A first revision that was asked for need not have come yet.
    if (this.#next === null || this.#next === this.#options.fromRevision) return;
    if (typeof lastIndex !== 'number' || lastIndex >= this.#next - 1) return;
    this.#missedIndex = this.#next - 1;
    this.#socket?.write(`${JSON.stringify({ command: 'ttl', id: 'level', key: 'any', forward: true })}\n`);
  }

  #checkLevel({ status, index }: Fields): void {
    if (status !== 'ok') this.#again();
    else if (typeof index === 'number' && index < this.#missedIndex) {
      const message = `the cluster was rolled back to revision ${index}, but this watch had reached revision ${this.#missedIndex}; read the keys again and start a new watch`;
      this.#finish(refusedLocally('COMPACTED', message));
    }
  }

  /** Tries the other nodes, which may remember more: a node that was sent a snapshot has forgotten all changes before it. */
  #isForgotten(message: unknown): void {
    this.#overlap.discardBefore(this.#next);
    if (this.#isOverlapping) {
      // The node may still have every change that the watch has not received.
      this.#hangUp();
      this.#dial();
      return;
    }
    this.#forgotten ??= { error: refusedLocally('COMPACTED', String(message)), asked: new Set() };
    this.#again();
  }

  #event(type: WatchEvent['type'], fields: Fields, line: string): void {
    const revision = Number(fields.revision);
    const verdict = this.#overlap.accept(
      { revision, isDeletion: type === 'delete' },
      line,
      this.#next ?? revision,
    );
    if (verdict === 'conflict') this.#failOnConflict();
    if (verdict !== 'new') return;
    const more = fields.more === true;
    const event = {
      type,
      key: replyKey(fields) ?? '',
      value: replyValue(fields, () => memberSource(line, 'value'), this.#host.json),
      revision,
      expiresAt: typeof fields.expires_at === 'number' ? fields.expires_at : null,
      expired: fields.expired === true,
      more,
    };
    this.#hand(event, line.length);
    this.#advanceTo(more ? revision : revision + 1);
  }

  #advanceTo(revision: number): void {
    this.#next = revision;
    this.#isOverlapping = false;
    this.#isServed();
  }

  #failOnConflict(): void {
    const message = `the history on ${this.#address} differs from the changes that this watch received, as after a rollback; read the keys again and start a new watch`;
    this.#finish(refusedLocally('COMPACTED', message));
  }

  #hand(event: WatchEvent, chars: number): void {
    const waiting = this.#waiting.shift();
    if (waiting !== undefined) {
      waiting.resolve({ done: false, value: event });
      return;
    }
    this.#queue.push({ event, chars });
    this.#queuedChars += chars;
  }

  #progress({ revision, node_id: nodeId, leader_id: leaderId }: Fields): void {
    if (typeof revision === 'number' && this.#next !== null && revision >= this.#next) {
      if (this.#overlap.isPending) this.#failOnConflict();
      else this.#advanceTo(revision + 1);
    }
    // Only a leader knows that nothing happens. A follower may hear it and get no entries, as when its disk is full.
    const isSure = leaderId === nodeId || (leaderId !== null && this.#host.addresses().length === 1);
    if (isSure) this.#isServed();
    else if (++this.#doubtfulLines >= DOUBTFUL_LINES_MAX) this.#again();
  }

  #isServed(): void {
    this.#forgotten = null;
    this.#doubtfulLines = 0;
    this.#left.clear();
    this.#tlsRejections.clear();
  }
}

/** Another node would answer the same. */
function isFinal(code: unknown): code is 'UNAUTHENTICATED' | 'REFUSED' | 'INVALID_ARGUMENT' | 'TOO_LARGE' {
  return ['UNAUTHENTICATED', 'REFUSED', 'INVALID_ARGUMENT', 'TOO_LARGE'].includes(String(code));
}
