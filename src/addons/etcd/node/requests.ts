// Answers clients that speak JSON lines from the keys of etcd. Any member answers any request, as etcd does: nobody is
// redirected. docs/guides/etcd.md says what is different from our own nodes.

import { setTimeout as sleep } from 'node:timers/promises';
import type { ByteString } from '../../../../engine/protocol/bytes/byte-string.ts';
import { ETCD_PROFILE } from '../../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import type {
  BackupRequest,
  GetRequest,
  ReadRequest,
  Request,
  RequestId,
  ScanRequest,
  WriteRequest,
} from '../../../../engine/protocol/json-lines/line.ts';
import type { MemberRequest } from '../../../../engine/protocol/json-lines/members.ts';
import { memberListReply } from '../../../../engine/protocol/json-lines/members.ts';
import { PageEncoder } from '../../../../engine/protocol/json-lines/page-encoder.ts';
import { backupReply, scanReply } from '../../../../engine/protocol/json-lines/page-reply.ts';
import {
  authReply,
  errorReply,
  getReply,
  opening,
  pingReply,
  readReply,
  redirectReply,
  statusReply,
} from '../../../../engine/protocol/json-lines/reply.ts';
import {
  resultMembers,
  revisionMember,
  transactionMembers,
} from '../../../../engine/protocol/json-lines/result.ts';
import { decodeCursor, encodeCursor } from '../../../../engine/protocol/json-lines/scan-cursor.ts';
import type { Command, Operation } from '../../../../engine/protocol/operations/command.ts';
import type { ClientRequest } from '../../../../engine/server/json-lines/handler.ts';
import type { ClientConnection } from '../../../../engine/server/requests/client-connection.ts';
import { LatencyWindow } from '../../../../engine/server/requests/latency-window.ts';
import { EtcdError, type EtcdGateway, isTooLarge } from './gateway.ts';
import { NotInEtcd } from './operations.ts';
import { RequestOrder } from './request-order.ts';
import { EtcdSessions } from './sessions.ts';
import { EtcdStore } from './store.ts';
import { EtcdWatches } from './watches.ts';

/** Codes of gRPC. */
const INVALID_ARGUMENT = 3;
const PERMISSION_DENIED = 7;
const RESOURCE_EXHAUSTED = 8;
const OUT_OF_RANGE = 11;
const UNAUTHENTICATED = 16;
/** etcd counts these among the invalid arguments. */
const NO_LOGIN = /user name is empty|authentication failed|revision of auth store is old/;
/** etcd counts a transaction beyond its --max-txn-ops among the invalid arguments too. */
const TOO_MANY_OPERATIONS = 'too many operations';
/** A write that raft did not take, because nobody led. */
const DROPPED = 'proposal dropped';

const BACKUP_PAGE_ITEMS = 1_000;

const LEADER_MS_MAX = 2_000;
const LOOK_INTERVAL_MS = 20;
const NO_LEADER = 'this member has no leader';
const SILENT = 'etcd is not responding: it is paused or has not joined its cluster yet';

type AnyRead = GetRequest | ReadRequest | ScanRequest | BackupRequest;
type Reply = string | Uint8Array;

export class EtcdRequests {
  readonly #store: EtcdStore;
  readonly #watches: EtcdWatches;
  readonly #status: () => NodeStatus | null;
  readonly #sessions = new EtcdSessions();
  readonly #orders = new WeakMap<ClientConnection, RequestOrder>();
  /** From a request's arrival here to its reply. */
  readonly writeLatency = new LatencyWindow();
  readonly readLatency = new LatencyWindow();

  /** `status`: what the member said last. */
  constructor(
    gateway: EtcdGateway,
    { status, deadlineMs }: { status: () => NodeStatus | null; deadlineMs: number },
  ) {
    this.#store = new EtcdStore(gateway, deadlineMs);
    this.#watches = new EtcdWatches(gateway, () => ({
      nodeId: status()?.nodeId ?? 0,
      leaderId: status()?.raft.leaderId ?? 0,
    }));
    this.#status = status;
  }

  readonly take = (connection: ClientConnection, requests: readonly ClientRequest[]): void => {
    const order = this.#orders.get(connection) ?? new RequestOrder();
    this.#orders.set(connection, order);
    for (const { slot, request } of requests) {
      const reply = (line: Reply) => connection.reply(slot, line);
      if (request.type === 'watch') this.#watches.begin(request, connection, reply);
      else if (request.type === 'unwatch') reply(this.#watches.end(request, connection));
      else void order.run(keysOf(request), async () => reply(await this.#answer(request)));
    }
  };

  closed(connection: ClientConnection): void {
    this.#watches.closed(connection);
  }

  close(): void {
    this.#watches.close();
  }

  async #answer(request: Exclude<Request, { type: 'watch' | 'unwatch' }> | MemberRequest): Promise<Reply> {
    const { id } = request;
    try {
      // etcd would keep it until somebody leads, and nobody could tell whether it was done.
      if (needsLeader(request) && !this.#hearsLeader()) {
        if (!request.forward) return redirectReply(id, null);
        if (!(await this.#hearsLeaderSoon())) return errorReply(id, 'UNAVAILABLE', NO_LEADER);
      }
      switch (request.type) {
        case 'write':
          return await this.#timed(this.writeLatency, this.#write(request));
        case 'get':
        case 'read':
        case 'scan':
        case 'backup':
          return await this.#timed(this.readLatency, this.#read(request));
        case 'ping':
          return pingReply(id);
        case 'auth':
          return authReply(id);
        case 'status':
          return this.#tellStatus(id);
        case 'memberList':
          return this.#listMembers(id);
        case 'memberChange':
          return errorReply(id, 'REFUSED', ETCD_PROFILE.unsupported.members);
      }
    } catch (error) {
      if (error instanceof NotInEtcd) return errorReply(id, 'INVALID_ARGUMENT', error.message);
      if (error instanceof EtcdError) return refusal(id, error, request.type === 'write');
      throw error;
    }
  }

  #hearsLeader(): boolean {
    return this.#status()?.raft.leaderId !== 0;
  }

  /** Waits for a leader, for a client that can reach no other member. */
  async #hearsLeaderSoon(): Promise<boolean> {
    const end = performance.now() + LEADER_MS_MAX;
    while (!this.#hearsLeader() && performance.now() < end) await sleep(LOOK_INTERVAL_MS);
    return this.#hearsLeader();
  }

  async #timed(latency: LatencyWindow, work: Promise<Reply>): Promise<Reply> {
    const startedAt = performance.now();
    const reply = await work;
    latency.record(performance.now() - startedAt);
    return reply;
  }

  async #write({ id, proposal }: WriteRequest): Promise<string> {
    const { command, session } = proposal;
    if (command.type === 'openSession') {
      return `${opening(id)}"status":"ok","session":"${this.#sessions.open()}"}\n`;
    }
    if (proposal.client !== undefined) {
      return errorReply(id, 'INVALID_ARGUMENT', 'etcd cannot deduplicate writes: omit "client"');
    }
    if (session !== null && !this.#sessions.isNew(session)) {
      const why = 'the write may have been applied, and was not retried because etcd could apply it twice';
      return errorReply(id, 'SESSION_UNKNOWN', why, 'unknown');
    }
    const { result, hasChanged } = await this.#store.write(command);
    if (result.type === 'failed') return errorReply(id, result.code, result.message);
    const members = result.type === 'txn' ? transactionMembers(result) : resultMembers(result);
    // What changed nothing has no place of its own among the revisions.
    const index = hasChanged ? `,"index":${result.index}` : '';
    return `${opening(id)}"status":"ok",${members}${index},"term":${result.term}${revisionMember(result)}}\n`;
  }

  async #read(request: AnyRead): Promise<Reply> {
    const { id } = request;
    const isStale = request.consistency === 'stale';
    switch (request.type) {
      case 'get': {
        const { result, revision } = await this.#store.read({ type: 'get', key: request.key }, isStale);
        const found =
          result.type === 'value' && result.value !== null
            ? { ...result.value, revision: result.revision }
            : null;
        return getReply(id, found, revision);
      }
      case 'read': {
        const { result, revision } = await this.#store.read(request.operation, isStale);
        return readReply(id, result, revision);
      }
      case 'scan': {
        const { form, match, range, preview } = request;
        const fits = match === null ? null : (key: ByteString) => match.matches(key);
        const cachesValues = (preview?.valueBytesMax ?? 0) > 0;
        const page = await this.#store.scan(range, { isStale, fits, cachesValues });
        const items = new PageEncoder({ form, valueBytesMax: preview?.valueBytesMax });
        for (const item of page.items) items.addStrings(item);
        return scanReply(request, items, page.next, page.revision);
      }
      case 'backup':
        return this.#backup(request);
    }
  }

  /** The cursor holds the revision that all pages show, which etcd keeps until it is compacted. */
  async #backup({ id, cursor, form }: BackupRequest): Promise<Reply> {
    const [asOf = '', key = ''] = (cursor ?? '').split('@');
    const after = cursor === null ? null : decodeCursor(key);
    if (cursor !== null && (after === null || !/^\d+$/.test(asOf))) {
      return errorReply(
        id,
        'INVALID_ARGUMENT',
        'invalid "cursor": use the cursor from the previous backup page',
      );
    }
    const range = { prefix: '', start: '', end: null, after, limit: BACKUP_PAGE_ITEMS };
    const page = await this.#store.scan(range, { revision: cursor === null ? null : Number(asOf) });
    const revision = cursor === null ? page.revision : Number(asOf);
    const next = page.next === null ? null : `${revision}@${encodeCursor(page.next)}`;
    const items = new PageEncoder({ form });
    for (const item of page.items) items.addStrings(item);
    return backupReply(id, items, { cursor: next, revision, count: page.count });
  }

  #tellStatus(id: RequestId): string {
    const status = this.#status();
    if (status === null) return errorReply(id, 'UNAVAILABLE', SILENT);
    const { raft, links, members, etcd } = status;
    const memberOf = (nodeId: number) => members.find((member) => member.id === nodeId);
    return statusReply(id, {
      ...{ version: `etcd ${etcd?.version}`, node_id: status.nodeId, cluster_id: status.clusterId },
      ...{ role: raft.role, currentTerm: raft.currentTerm },
      engine: 'etcd',
      leader_id: raft.leaderId === 0 ? null : raft.leaderId,
      leader: memberOf(raft.leaderId)?.client ?? null,
      ...{ commitIndex: raft.commitIndex, lastApplied: raft.lastApplied, lastIndex: null },
      ...{ keys: null, alarms: status.alarms, members },
      peers: links.map(({ peer, connected }) => ({
        ...{ id: peer, address: memberOf(peer)?.peer ?? '', connected },
        matchIndex: raft.progress.find((follower) => follower.id === peer)?.matchIndex ?? null,
      })),
    });
  }

  #listMembers(id: RequestId): string {
    const status = this.#status();
    if (status === null) return errorReply(id, 'UNAVAILABLE', SILENT);
    const { raft, members } = status;
    return memberListReply(id, {
      ...{ node_id: status.nodeId, leader_id: raft.leaderId === 0 ? null : raft.leaderId, index: 0 },
      ...{ committed: true, joint: false },
      members: members.map((member) => {
        const follower = raft.progress.find((each) => each.id === member.id);
        return {
          ...member,
          matchIndex: follower?.matchIndex ?? null,
          behind: follower?.lagEntries ?? null,
          active: follower?.recentActive ?? null,
        };
      }),
    });
  }
}

function needsLeader(request: Request | MemberRequest): request is WriteRequest | AnyRead {
  if (request.type === 'write') return request.proposal.command.type !== 'openSession';
  return 'consistency' in request && request.consistency === 'linearizable';
}

/** The keys that a request is about; null for many, or for all. */
function keysOf(request: Request | MemberRequest): readonly ByteString[] | null {
  switch (request.type) {
    case 'get':
      return [request.key];
    case 'read':
      return keysIn(request.operation);
    case 'write':
      return keysIn(request.proposal.command);
    case 'scan':
    case 'backup':
      return null;
    default:
      return [];
  }
}

function keysIn(command: Command | Operation): readonly ByteString[] | null {
  if (command.type === 'openSession') return [];
  return 'key' in command ? [command.key] : null;
}

function refusal(id: RequestId, error: EtcdError, isWrite: boolean): string {
  const { code, message, wasSent } = error;
  // Without a code it is etcd's answer that was too large here, and a write may have been done.
  if (isTooLarge(error) && (code !== null || !isWrite)) return errorReply(id, 'TOO_LARGE', message);
  if (message.includes(TOO_MANY_OPERATIONS)) return errorReply(id, 'TOO_LARGE', message);
  if (code === PERMISSION_DENIED || code === UNAUTHENTICATED || NO_LOGIN.test(message)) {
    return errorReply(id, 'REFUSED', message);
  }
  if (code === INVALID_ARGUMENT) return errorReply(id, 'INVALID_ARGUMENT', message);
  if (code === OUT_OF_RANGE) return errorReply(id, 'COMPACTED', message);
  if (code === RESOURCE_EXHAUSTED) {
    return errorReply(id, message.includes('space') ? 'NO_SPACE' : 'UNAVAILABLE', message);
  }
  const isInDoubt = isWrite && wasSent && !message.includes(DROPPED);
  return errorReply(id, isInDoubt ? 'TIMEOUT' : 'UNAVAILABLE', message);
}
