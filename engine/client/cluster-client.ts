// The implementation of the client library. It connects through the given `Dial` and uses no Node.js API.

import { JsonText } from '../protocol/bytes/json-text.ts';
import {
  type ClientCommand,
  encodeRequest,
  type OkReply,
  type ReplyItem,
} from '../protocol/json-lines/client.ts';
import type {
  ExpireCommand,
  SetOptions,
  TransactionOperation,
  TransactionRequest,
} from '../protocol/json-lines/client-operation.ts';
import { operationResult } from '../protocol/json-lines/client-result.ts';
import type { ClientKey, ClientValue, JsonForm, ReplyValue } from '../protocol/json-lines/client-value.ts';
import { parseExactJson } from '../protocol/json-lines/exact-json.ts';
import { isRead, type KeyOperationName, type Operation } from '../protocol/operations/command.ts';
import type { CallOptions, Effect, Settled, Target, WriteTrace } from './call.ts';
import type { BackupPage, BulkItem, Client } from './client-api.ts';
import { ofRepetition, refusedLocally, type WriteSession } from './client-error.ts';
import type { Dial } from './dial.ts';
import { Dispatcher } from './dispatcher.ts';
import { createMembers } from './members.ts';
import {
  asOptions,
  bulkItemFields,
  CALL_MEMBERS,
  type ClientOptions,
  checkClientOptions,
  checkSetOptions,
  type ReadOptions,
  SCAN_MEMBERS,
  type ScanOptions,
  sessionOfWrite,
  type WriteOptions,
  writeNumberingOf,
} from './options.ts';
import { type LinesPage, linesPageOf } from './reply-reader.ts';
import { type Timer, unref } from './timer.ts';
import { isTlsAddress, tlsOptionsOf, withoutTlsScheme } from './tls/tls-options.ts';
import { type Watch, type WatchHost, type WatchOptions, WatchStream } from './watch.ts';
import { TRACE, type TracedOptions } from './write-trace.ts';

/** So often a client with watches asks whether another node leads now. */
const LOOKOUT_MS = 1000;
const DEADLINE_MS = 5_000;

export class ClusterClient implements Client, Pick<Client, KeyOperationName> {
  readonly #dispatcher: Dispatcher;
  readonly #deadlineMs: () => number;
  readonly #writeEffect: Effect;
  readonly #json: JsonForm;
  readonly #watches = new Set<WatchStream>();
  readonly #watchHost: WatchHost;
  /** With the option `stay`: the only node to use. */
  readonly #only: Target | null;
  readonly #forward: boolean;
  readonly #usesTls: boolean;
  #lookout: Timer | null = null;
  #isClosed = false;

  constructor(options: ClientOptions, dial: Dial) {
    checkClientOptions(options);
    const { deadlineMs = DEADLINE_MS, clusterId = null } = options;
    this.#deadlineMs = typeof deadlineMs === 'function' ? deadlineMs : () => deadlineMs;
    this.#writeEffect = options.sessions === false || options.stay === true ? 'plainWrite' : 'sessionWrite';
    this.#json = options.json ?? 'parsed';
    const link = {
      connectTimeoutMs: options.connectTimeoutMs ?? 1_000,
      password: options.password ?? dial.password ?? null,
      name: options.name,
      route: options.route ?? ((address: string) => address),
      dial,
    };
    const random = options.random ?? Math.random;
    this.#usesTls = tlsOptionsOf(options.addresses, options.tls) !== null;
    const addresses = options.addresses.map(withoutTlsScheme);
    const [first = ''] = addresses;
    const stays = options.stay === true;
    this.#watchHost = {
      ...link,
      json: this.#json,
      judge: (address, status) => {
        const { finder } = this.#dispatcher;
        const isUsed = !finder.survey.isOpen && finder.cluster.accepts(finder.link(address), status);
        return { isUsed, generation: finder.cluster.generation, survey: finder.survey };
      },
      random,
      addresses: () => (stays ? [first] : this.#dispatcher.finder.addressesByUse()),
      isAsking: () => !stays && this.#dispatcher.finder.isAsking,
      closed: (watch) => void this.#watches.delete(watch),
    };
    this.#forward = stays || options.forward === true;
    this.#dispatcher = new Dispatcher({
      forward: options.forward === true,
      addresses,
      onLeads: (address, term) => {
        if (!stays) for (const watch of this.#watches) watch.follow(address, term);
      },
      clusterId: typeof clusterId === 'string' ? () => clusterId : clusterId,
      session: writeNumberingOf(options),
      pendingMax: options.pendingMax ?? 65_536,
      pendingBytesMax: options.pendingBytesMax ?? 64 * 1024 * 1024,
      suspectAfterMs: options.suspectAfterMs ?? 250,
      random,
      link,
    });
    this.#only = stays ? this.#dispatcher.finder.link(first) : null;
  }

  async set(key: ClientKey, value: ClientValue, options: WriteOptions & SetOptions = {}) {
    const { ttlMs, expiresAt, keepTtl, onlyIf, returnPrevious, ...how } = asOptions(
      options,
      '{ ttlMs: 1000 }',
    );
    checkSetOptions(options);
    const command = {
      command: 'set',
      key,
      value,
      ttlMs,
      expiresAt,
      keepTtl,
      onlyIf,
      returnPrevious,
    } as const;
    const { reply, receipt } = await this.#write(command, how);
    const { success, value: previous, revision } = reply;
    return { written: success !== false, previous: this.#decode(previous), revision, receipt };
  }

  async get(key: ClientKey, options?: ReadOptions) {
    const { reply, receipt } = await this.#read({ command: 'get', key }, options);
    const { value, revision } = reply;
    return { found: revision !== null, value: this.#decode(value), revision, receipt };
  }

  async delete(key: ClientKey, options?: WriteOptions) {
    const { reply, receipt } = await this.#write({ command: 'delete', key }, options);
    return { existed: reply.success === true, receipt };
  }

  async bulkSet(items: Iterable<BulkItem>, options?: WriteOptions) {
    const pairs = Array.from(items, bulkItemFields);
    const { reply, receipt } = await this.#write({ command: 'bulk_set', items: pairs }, options);
    return { count: reply.count ?? pairs.length, receipt };
  }

  async bulkLoad(itemsJson: readonly string[], options: WriteOptions & { baseRevision?: number } = {}) {
    const { baseRevision, ...how } = options;
    const { reply, receipt } = await this.#write(
      { command: 'bulk_load', itemsJson, base_revision: baseRevision },
      how,
    );
    const { replaced, replaced_at: replacedAt } = reply.fields as { replaced: number; replaced_at: number[] };
    return { count: reply.count ?? 0, replaced, replacedAt, revision: reply.revision, receipt };
  }

  async incr(key: ClientKey, by: number | bigint = 1, options?: WriteOptions) {
    const { reply, receipt } = await this.#write({ command: 'incr', key, by }, options);
    if (!/^-?\d+$/.test(String(reply.value)))
      throw refusedLocally(
        'INVALID_ARGUMENT',
        'the sequence number was already used for a different write in this session; use a new seq',
      );
    return { value: BigInt(String(reply.value)), receipt };
  }

  async cas(key: ClientKey, expected: ClientValue, value: ClientValue, options?: WriteOptions) {
    const {
      success,
      value: current,
      receipt,
    } = await this.run({ command: 'cas', key, expected, value }, options);
    return { swapped: success === true, current, receipt };
  }

  async ttl(key: ClientKey, options?: ReadOptions) {
    const { exists, ttlMs, expiresAt, receipt } = await this.run({ command: 'ttl', key }, options);
    return { exists: exists === true, ttlMs, expiresAt, receipt };
  }

  async strlen(key: ClientKey, options?: ReadOptions) {
    const { length, receipt } = await this.run({ command: 'strlen', key }, options);
    return { length: length ?? 0, receipt };
  }

  async append(key: ClientKey, value: ClientValue, options?: WriteOptions) {
    const { length, receipt } = await this.run({ command: 'append', key, value }, options);
    return { length: length ?? 0, receipt };
  }

  async getrange(key: ClientKey, start: number, end: number, options?: ReadOptions) {
    const { value, receipt } = await this.run({ command: 'getrange', key, start, end }, options);
    return { value, receipt };
  }

  async expire(
    key: ClientKey,
    end: number | { expiresAt: number },
    options: WriteOptions & Pick<ExpireCommand, 'onlyIf'> = {},
  ) {
    const when = typeof end === 'number' ? { ttlMs: end } : end;
    const { onlyIf, ...how } = asOptions(
      options,
      "{ onlyIf: 'later' }",
      ['onlyIf', ...CALL_MEMBERS],
      'write',
    );
    const { reply, receipt } = await this.#write({ command: 'expire', key, onlyIf, ...when }, how);
    return { changed: reply.success === true, receipt };
  }

  async persist(key: ClientKey, options?: WriteOptions) {
    const { reply, receipt } = await this.#write({ command: 'persist', key }, options);
    return { changed: reply.success === true, receipt };
  }

  async run(operation: TransactionOperation, options?: ReadOptions & WriteOptions) {
    // The catalogue's name: by another one a read would go out as a write.
    const name = operation.command satisfies Operation['type'] | 'bulk_set';
    const { reply, receipt } = await (isRead(name)
      ? this.#read(operation, options)
      : this.#write(operation, options));
    return { ...operationResult(reply.fields, this.#decode(reply.value)), receipt };
  }

  async txn(request: TransactionRequest | JsonText, options?: WriteOptions) {
    const parts = request instanceof JsonText ? { json: request } : request;
    const { reply, receipt } = await this.#write({ command: 'txn', ...parts }, options);
    const results = (reply.results ?? []).map((result) => ({ ...result, value: this.#decode(result.value) }));
    return { succeeded: reply.fields.succeeded === true, results, receipt };
  }

  async openSession({ deadlineMs }: CallOptions = {}) {
    // May be repeated like a read: a session too many does no harm.
    const how = { effect: 'read', target: 'leader', deadlineMs, session: null } as const;
    const { reply, receipt } = await this.#submit({ command: 'open_session' }, how);
    return { id: String(reply.fields.session), receipt };
  }

  /** A leader that is frozen or cut off says nothing to a watch, as one does that has nothing to say. */
  #lookOut(): void {
    if (this.#watches.size > 0) this.#dispatcher.finder.suspect();
  }

  watch(options: WatchOptions = {}): Watch {
    if (this.#isClosed) throw refusedLocally('CLOSED', 'the client is closed');
    asOptions(options, "{ prefix: 'user:' }", ['prefix', 'key', 'fromRevision', 'signal'], 'watch');
    if (!Number.isFinite(options.fromRevision ?? 0))
      throw refusedLocally('INVALID_ARGUMENT', `fromRevision must be a number, not ${options.fromRevision}`);
    if (typeof (options.prefix ?? '') !== 'string' || typeof (options.key ?? '') !== 'string')
      throw refusedLocally('INVALID_ARGUMENT', 'the prefix or key of a watch must be a string');
    const watch = new WatchStream(this.#watchHost, options);
    this.#watches.add(watch);
    if (this.#only === null) this.#lookout ??= unref(setInterval(() => this.#lookOut(), LOOKOUT_MS));
    return watch;
  }

  async scanPage(options: ScanOptions = {}) {
    const { reply, receipt } = await this.#scan(options);
    const items = reply.items ?? [];
    for (const item of items) item.value = this.#decode(item.value);
    const page = { items, cursor: reply.cursor, receipt };
    return typeof reply.fields.digest === 'string' ? { ...page, digest: reply.fields.digest } : page;
  }

  async *scan(options: ScanOptions = {}): AsyncGenerator<ReplyItem, void, undefined> {
    let cursor: string | null | undefined = asOptions(options, "{ prefix: 'user:' }").cursor;
    do {
      const page: { items: readonly ReplyItem[]; cursor: string | null } = await this.scanPage({
        ...options,
        cursor: cursor ?? undefined,
      });
      yield* page.items;
      cursor = page.cursor;
    } while (cursor !== null);
  }

  async scanLines(options: ScanOptions): Promise<LinesPage> {
    return linesPageOf((await this.#scan(options, true)).reply);
  }

  #scan(options: ScanOptions, lines?: true): Promise<Settled> {
    asOptions(options, "{ prefix: 'user:' }", SCAN_MEMBERS, 'scan');
    const { deadlineMs, consistency, prefix, match, start, end, limit, cursor } = options;
    const range = { prefix, match, start, end, limit, cursor };
    const preview = { value_bytes_max: options.valueBytesMax, known_digest: options.knownDigest };
    return this.#read({ command: 'scan', ...range, ...preview, lines }, { deadlineMs, consistency });
  }

  async *backup(options: CallOptions = {}): AsyncGenerator<BackupPage, void, undefined> {
    for await (const { revision, count, items } of this.#backupReplies(options))
      yield { revision: revision ?? 0, count: count ?? 0, items: items ?? [] };
  }

  async *backupLines() {
    for await (const reply of this.#backupReplies({}, true))
      yield { ...linesPageOf(reply), revision: reply.revision ?? 0, count: reply.count ?? 0 };
  }

  async *#backupReplies({ deadlineMs }: CallOptions, lines?: true): AsyncGenerator<OkReply, void, undefined> {
    let target = this.#only ?? 'leader';
    let cursor: string | undefined;
    do {
      const how = { effect: 'read', target, deadlineMs, session: null } as const;
      const { reply, receipt }: Settled = await this.#submit({ command: 'backup', cursor, lines }, how);
      yield reply;
      target = this.#dispatcher.finder.link(receipt.node);
      cursor = reply.cursor ?? undefined;
    } while (cursor !== undefined);
  }

  async status(options: CallOptions & { address?: string | undefined } = {}) {
    const { reply, receipt } = await this.#ask({ command: 'status' }, options);
    return { status: reply.fields, receipt };
  }

  async ping(options: CallOptions & { address?: string | undefined } = {}) {
    const { receipt } = await this.#ask({ command: 'ping' }, options);
    return { receipt };
  }

  readonly members = createMembers((command, { address, deadlineMs }) => {
    const isList = command.command === 'member_list';
    return this.#submit(command, {
      // Changes have no sessions, so they are not repeated: the second try of a change that was made would be refused.
      effect: isList ? 'read' : 'plainWrite',
      target: address === undefined ? 'leader' : this.#linkTo(address),
      deadlineMs,
      session: null,
    });
  });

  close(): void {
    this.#isClosed = true;
    this.#dispatcher.close();
    clearInterval(this.#lookout ?? undefined);
    for (const watch of this.#watches) watch.close();
  }

  /** Replies have JSON values as text. Returns the form that the caller has chosen. */
  #decode(value: ReplyValue): ReplyValue {
    return this.#json === 'parsed' && value instanceof JsonText ? parseExactJson(value.text) : value;
  }

  async #write(request: ClientCommand, options: TracedOptions = {}): Promise<Settled> {
    const session = sessionOfWrite(request, options);
    const settled = this.#submit(request, {
      effect: session === null ? this.#writeEffect : 'sessionWrite',
      target: this.#only ?? 'leader',
      deadlineMs: options.deadlineMs,
      session,
      trace: options[TRACE],
    });
    return session === null
      ? settled
      : settled.catch((error) => Promise.reject(ofRepetition(error, session)));
  }

  #read(
    request: Extract<ClientCommand, { consistency?: unknown }>,
    options: ReadOptions = {},
  ): Promise<Settled> {
    const { consistency, deadlineMs } = asOptions(options, '{ deadlineMs: 1000 }', CALL_MEMBERS);
    return this.#submit(consistency === undefined ? request : { ...request, consistency }, {
      effect: 'read',
      target: this.#only ?? (consistency === 'stale' ? 'any' : 'leader'),
      deadlineMs,
      session: null,
    });
  }

  #ask(request: ClientCommand, { address, deadlineMs }: CallOptions & { address?: string | undefined }) {
    const target = address === undefined ? 'any' : this.#linkTo(address);
    return this.#submit(request, { effect: 'read', target, deadlineMs, session: null });
  }

  #linkTo(address: string): Target {
    if (isTlsAddress(address) && !this.#usesTls)
      throw new TypeError(`cannot connect to ${address}: this client was created without TLS`);
    return this.#dispatcher.finder.link(withoutTlsScheme(address));
  }

  #submit(
    request: ClientCommand,
    how: {
      effect: Effect;
      target: Target;
      deadlineMs: number | undefined;
      session: WriteSession | null;
      trace?: WriteTrace | undefined;
    },
  ): Promise<Settled> {
    let line: string;
    try {
      line = encodeRequest(request, { forward: this.#forward || undefined, quorumlab_trace: how.trace?.id });
    } catch (error) {
      // Such as a key that is a number, or an object that contains a bigint or itself.
      const message = `cannot encode the request: ${(error as Error).message}`;
      return Promise.reject(refusedLocally('INVALID_ARGUMENT', message));
    }
    return this.#dispatcher.submit({
      // Without the line end, because the session may still be added.
      line: line.slice(0, -1),
      effect: how.effect,
      target: how.target,
      deadlineMs: how.deadlineMs ?? this.#deadlineMs(),
      session: how.session,
      trace: how.trace,
    });
  }
}
