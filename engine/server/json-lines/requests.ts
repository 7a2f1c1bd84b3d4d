// Carries out requests in JSON lines: puts reads and writes into the queue, and answers everything else at once.

import type { Keyspace } from '../../kv/keyspace.ts';
import type { Clock } from '../../platform/clock.ts';
import type {
  AuthRequest,
  Request,
  RequestId,
  ScanRequest,
  UnwatchRequest,
  WatchRequest,
  WriteRequest,
} from '../../protocol/json-lines/line.ts';
import { PageEncoder } from '../../protocol/json-lines/page-encoder.ts';
import { scanReply } from '../../protocol/json-lines/page-reply.ts';
import {
  errorReply,
  getReply,
  pingReply,
  readReply,
  redirectReply,
  writeReply,
} from '../../protocol/json-lines/reply.ts';
import { encodeProposal } from '../../protocol/operations/command-codec.ts';
import type { Raft } from '../../raft/raft.ts';
import type { NodeId } from '../../raft/types.ts';
import type { ClientConnection } from '../requests/client-connection.ts';
import type { ClientCounters } from '../requests/client-counters.ts';
import type { ClusterTime } from '../requests/cluster-time.ts';
import type { DeferredRequest, ReceivedRequest } from '../requests/connection-hook.ts';
import { OwedReplies } from '../requests/pending-replies.ts';
import { ANY_REPLY_BYTES, replyBytesOf, valueBytesOf, valueBytesWritten } from '../requests/reply-size.ts';
import type { RequestQueue } from '../requests/request-queue.ts';
import type { ReadServe, RequestFailure, WriteReply } from '../requests/requester.ts';
import { ClientAuth } from './auth.ts';
import { Backups } from './backups.ts';
import type { ClientRequest } from './handler.ts';
import type { MemberRequests } from './member-requests.ts';
import {
  type Identified,
  type JsonConnection,
  type JsonRead,
  JsonSession,
  type Refusals,
  type ReplyTo,
  refusalsOf,
  sendReply,
} from './session.ts';
import { StatusWaiters } from './status-waiters.ts';
import { Watches } from './watches.ts';

export interface JsonRequestsOptions {
  clock: Clock;
  raft: Raft;
  keyspace: Keyspace;
  counters: ClientCounters;
  queue: RequestQueue;
  time: ClusterTime;
  members: Pick<MemberRequests, 'take'>;
  /** Clients must send it before anything else; null: none is asked for. */
  password: string | null;
  /** Also accepted, during a rotation. */
  alternatePassword?: string | undefined;
  /** Asks for another turn of the node's loop. */
  wake(): void;
  requestTimeoutMs: number;
  /** See ClientLimits. */
  replyBytesOwedMax: number;
  watchesPerConnectionMax?: number | undefined;
  /** See WatchesOptions. */
  looksMax?: number | undefined;
  /** The client port of a member, `host:port`; null when it is not known. */
  clientAddressOf(id: NodeId): string | null;
  statusReply(id: RequestId): string;
}

type DataRequest = WriteRequest | JsonRead;

export interface ReceivedJson extends ReceivedRequest {
  protocol: 'jsonLines';
  request: DataRequest;
  /** The node will only reply with the leader's address. */
  isRedirected: boolean;
}

/** Where the reply goes: a slot of the connection that the request came on. */
type Place = ReplyTo & { connection: JsonConnection };

const WATCHES_PER_CONNECTION_MAX = 256;
const PATTERN_TOO_SLOW = 'matching the pattern against long keys takes too long; use a shorter pattern';
const NO_ID: Identified = { id: null };

function isStale(request: DataRequest): boolean {
  // The following pages of a backup are in this node's memory: no other node has them, and nothing has to be confirmed.
  const isPage = request.type === 'backup' && request.cursor !== null;
  return isPage || (request.type !== 'write' && request.consistency === 'stale');
}

/** Only a connection of the client port has a hook. */
function hasHook(connection: JsonConnection): connection is ClientConnection {
  return Boolean(connection.hook);
}

export class JsonRequests {
  readonly watches: Watches;
  readonly statusWaiters: StatusWaiters;
  readonly #auth: ClientAuth;
  readonly #backups: Backups;
  readonly #options: JsonRequestsOptions;
  readonly #sessions = new WeakMap<JsonConnection, JsonSession>();
  /** Sessions that have `held` requests. */
  readonly #waitingSessions = new Set<JsonSession>();
  /** The requests that wait behind a deferred one. */
  readonly #suspended = new WeakMap<JsonConnection, ClientRequest[]>();
  readonly #refusals: Refusals;
  readonly #replyToWrite: WriteReply<JsonSession, Identified> = (result, _session, { id }) =>
    writeReply(id, this.#options.time.dated(result));

  constructor(options: JsonRequestsOptions) {
    const { raft, keyspace, time, requestTimeoutMs, watchesPerConnectionMax } = options;
    this.#options = options;
    this.#auth = new ClientAuth(options.password, options.alternatePassword, options.counters);
    this.#backups = new Backups(keyspace, options.clock, options.queue.reads);
    this.statusWaiters = new StatusWaiters(options.clock);
    this.#refusals = refusalsOf(requestTimeoutMs);
    this.watches = new Watches({
      keyspace,
      node: () => ({ nodeId: raft.id, leaderId: raft.leaderId }),
      datesAhead: () => time.datesAhead,
      wake: options.wake,
      watchesPerConnectionMax: watchesPerConnectionMax ?? WATCHES_PER_CONNECTION_MAX,
      looksMax: options.looksMax,
    });
  }

  /** The connection has sent the password, or none is asked for. */
  readonly isAdmitted = (connection: JsonConnection): boolean => this.#auth.isAdmitted(connection);

  readonly take = (connection: JsonConnection, requests: readonly ClientRequest[]): void => {
    const { members, clock } = this.#options;
    for (const each of requests) {
      if (hasHook(connection) && this.#waitsBehindDeferred(connection, each)) continue;
      const { slot, bytes, request } = each;
      const to = { id: request.id, slot, connection };
      if (!this.#auth.admits(request, to)) continue;
      if (request.type === 'memberList' || request.type === 'memberChange') {
        members.take(request, to, clock.now());
      } else {
        this.#carryOut(request, to, bytes);
      }
    }
  };

  #carryOut(request: Exclude<Request, AuthRequest>, to: Place, bytes: number): void {
    switch (request.type) {
      case 'write':
      case 'get':
      case 'read':
      case 'scan':
      case 'backup':
        this.#takeData(request, to, bytes);
        return;
      case 'status':
        this.statusWaiters.add(() => sendReply(to, this.#options.statusReply(to.id)));
        return;
      case 'ping':
        if (request.clientName !== undefined) to.connection.name = request.clientName;
        if (request.isFromApp) to.connection.markAsApp?.();
        sendReply(to, pingReply(to.id));
        return;
      case 'watch':
      case 'unwatch':
        this.#takeWatch(request, to);
    }
  }

  #takeWatch(request: WatchRequest | UnwatchRequest, to: Place): void {
    const session = this.#sessionOf(to.connection);
    if (session.mustHold(false)) this.#hold(session, false, () => this.#enqueueWatch(request, to, session));
    else this.#enqueueWatch(request, to, session);
  }

  /**
   * A watch from now on goes through the queue like a linearizable read. A node that has just started has old changes
   * still to apply, and would send them as new ones.
   */
  #enqueueWatch(request: WatchRequest | UnwatchRequest, to: Place, session: JsonSession): void {
    const serve = (): string => this.watches.take(request, to.connection);
    const isFromNow = request.type === 'watch' && request.fromRevision === null;
    const followsRead = session.readsWaiting + session.readsBehindWrites > 0;
    session.owed.asked();
    if (isFromNow || followsRead) this.#options.queue.read(session, to.slot, serve, request);
    else this.#options.queue.serve(session, to.slot, serve, request);
  }

  #sessionOf(connection: JsonConnection): JsonSession {
    let session = this.#sessions.get(connection);
    if (session === undefined) {
      const { queue, wake, replyBytesOwedMax } = this.#options;
      const created = new JsonSession(connection, {
        owed: new OwedReplies(connection, replyBytesOwedMax, (...read) => this.#replyBytesOf(...read)),
        refuse: (to, failure) => this.#fail(to, failure),
        goOn: wake,
      });
      connection.onDrained = () => {
        queue.reads.hasRoom(created);
        if (created.held.length > 0) wake();
      };
      this.#sessions.set(connection, created);
      session = created;
    }
    return session;
  }

  #takeData(request: DataRequest, to: Place, bytes: number): void {
    const { connection } = to;
    const isDeferred = hasHook(connection) && this.#offerToHook(request, to, bytes, connection);
    if (!isDeferred) this.#execute(request, to);
  }

  #offerToHook(request: DataRequest, to: Place, bytes: number, connection: ClientConnection): boolean {
    const received: ReceivedJson = {
      protocol: 'jsonLines',
      request,
      isRedirected: this.#isRedirected(request),
      slot: to.slot,
      bytes,
      defer: () => this.#defer(request, to, connection),
    };
    return connection.hook?.received(received) === true;
  }

  #defer(request: DataRequest, to: Place, connection: ClientConnection): DeferredRequest {
    const waiting: ClientRequest[] = [];
    this.#suspended.set(connection, waiting);
    connection.disown(to.slot);
    connection.holdInput(true);
    return {
      execute: () => this.#execute(request, to),
      resume: () => {
        this.#suspended.delete(connection);
        if (connection.closed) return;
        connection.holdInput(false);
        this.take(connection, waiting);
      },
    };
  }

  /** The waiting requests are the rest of one read. They must not close the input gate for other connections. */
  #waitsBehindDeferred(connection: ClientConnection, request: ClientRequest): boolean {
    const waiting = connection.isInputHeld ? this.#suspended.get(connection) : undefined;
    if (waiting === undefined) return false;
    waiting.push(request);
    connection.disown(request.slot);
    return true;
  }

  #isRedirected(request: DataRequest): boolean {
    return !isStale(request) && this.#options.raft.role !== 'leader' && !request.forward;
  }

  #execute(request: DataRequest, to: Place): void {
    const session = this.#sessionOf(to.connection);
    const isWrite = request.type === 'write';
    if (session.mustHold(isWrite)) this.#hold(session, isWrite, () => this.#enqueue(request, to, session));
    else this.#enqueue(request, to, session);
  }

  #hold(session: JsonSession, isWrite: boolean, enqueue: () => void): void {
    session.held.push({ isWrite, enqueue });
    this.#waitingSessions.add(session);
  }

  #enqueue(request: DataRequest, to: Place, session: JsonSession): void {
    const { raft, queue, time, keyspace } = this.#options;
    if (this.#isRedirected(request)) {
      this.#redirect(to);
      return;
    }
    const { owed } = session;
    if (request.type === 'write') {
      const { command } = request.proposal;
      const repeatable = request.proposal.client ?? request.proposal.session;
      const entry = encodeProposal(request.proposal, time.now());
      owed.asked();
      owed.add(replyBytesOf(keyspace, command, owed.writtenBytes));
      owed.wrote(valueBytesWritten(keyspace, command, owed.writtenBytes));
      if (repeatable !== null) owed.add(keyspace.rememberedBytes(repeatable));
      const context = to.id === null ? NO_ID : { id: to.id };
      queue.write(session, to.slot, entry, this.#replyToWrite, context, request.traceId);
      return;
    }
    owed.asked();
    // Not before the connection's own writes, where this node knows when they are applied. [R7]
    if (isStale(request) && (raft.role !== 'leader' || session.writesWaiting === 0)) {
      owed.add(this.#replyBytesOf(request, owed.writtenBytes));
      queue.serve(session, to.slot, this.#serveOf(request), request);
    } else {
      owed.addRead(request);
      queue.read(session, to.slot, this.#serveOf(request), request);
    }
  }

  #replyBytesOf(read: JsonRead, writtenBytes: number): number {
    const { keyspace } = this.#options;
    if (read.type === 'get') return valueBytesOf(keyspace, read.key, writtenBytes);
    return read.type === 'read' ? replyBytesOf(keyspace, read.operation, writtenBytes) : ANY_REPLY_BYTES;
  }

  /** At the beginning of each turn: sends events to watches, and enqueues held requests whose turn has come. */
  goOn(): void {
    if (this.#options.raft.leaderId !== 0) this.statusWaiters.release();
    this.watches.sendChanges();
    for (const session of this.#waitingSessions) {
      session.takeHeld();
      if (session.held.length === 0) this.#waitingSessions.delete(session);
    }
  }

  #serveOf(request: JsonRead): ReadServe<JsonSession, Identified> {
    const { raft, time, clock } = this.#options;
    const { id } = request;
    switch (request.type) {
      case 'scan':
        return (keyspace) => this.#scan(keyspace, request);
      case 'backup':
        return (_keyspace, client) =>
          request.cursor === null
            ? this.#backups.begin(request, client, clock.now(), time.datesAhead)
            : this.#backups.continue(id, client, request.cursor, clock.now());
      case 'get':
        return (keyspace) => getReply(id, keyspace.get(request.key), raft.lastApplied);
      case 'read':
        return (keyspace) => readReply(id, time.asOfNow(keyspace.read(request.operation)), raft.lastApplied);
    }
  }

  #scan(keyspace: Keyspace, request: ScanRequest): string | Uint8Array {
    const { raft, time } = this.#options;
    const { form, match, range, preview } = request;
    const items = new PageEncoder({
      form,
      datesAhead: time.datesAhead,
      valueBytesMax: preview?.valueBytesMax,
    });
    const next = keyspace.scanRecords(range, {
      accepts: match === null ? undefined : (key) => match.matches(key),
      take: (fields) => items.add(fields),
    });
    if (match?.isTooSlow) return errorReply(request.id, 'TOO_LARGE', PATTERN_TOO_SLOW);
    return scanReply(request, items, next, raft.lastApplied);
  }

  /** Called many times a second: reports progress to watches, and ends abandoned backups. */
  tick(): void {
    const now = this.#options.clock.now();
    this.watches.tick(now);
    this.#backups.expire(now);
  }

  #fail(to: ReplyTo, failure: RequestFailure): void {
    const refusal = this.#refusals[failure];
    if (refusal === null) {
      this.#redirect(to);
      return;
    }
    this.#options.counters.errorsTotal++;
    sendReply(to, errorReply(to.id, refusal.code, refusal.message));
  }

  #redirect(to: ReplyTo): void {
    const { raft, counters, clientAddressOf } = this.#options;
    counters.redirectsTotal++;
    const { leaderId } = raft;
    const leader = leaderId === 0 ? null : { id: leaderId, address: clientAddressOf(leaderId) };
    sendReply(to, redirectReply(to.id, leader));
  }
}
