// The node's replies in the JSON line protocol, each a whole line with its `\n`. They are put together as text because
// that is faster than JSON.stringify.

import type { NodeId, Role } from '../../raft/types.ts';
import type { ByteString } from '../bytes/byte-string.ts';
import { LINE_TOO_LONG, type LineFault } from '../bytes/json-line-splitter.ts';
import type { MemberStatus } from '../control/node-status.ts';
import type { CommandResult, KeyValue, OperationResult, StoredValue } from '../operations/command.ts';
import { keyMembers, valueMembers } from '../operations/json-value.ts';
import type { ErrorCode, RequestId } from './line.ts';
import { isTooLong, resultMembers, revisionMember, transactionMembers } from './result.ts';
import { encodeCursor } from './scan-cursor.ts';

/** The beginning of every reply: the brace and, when the request had one, its id. */
export function opening(id: RequestId): string {
  if (id === null) return '{';
  return typeof id === 'number' ? `{"id":${id},` : `{"id":${JSON.stringify(id)},`;
}

/**
 * `outcome` says what the write has done. `unknown`: it may have been applied; so it is after every TIMEOUT. `applied`: an
 * earlier try was. Null: nothing.
 */
export function errorReply(
  id: RequestId,
  code: ErrorCode,
  message: string,
  outcome: 'unknown' | 'applied' | null = code === 'TIMEOUT' ? 'unknown' : null,
): string {
  const doubt = outcome === null ? '' : `,"outcome":"${outcome}"`;
  return `${opening(id)}"status":"error","code":"${code}","message":${JSON.stringify(message)}${doubt}}\n`;
}

export const PASSWORD_MISSING = 'authentication required; send {"command":"auth","password":…} first';

/**
 * The reply to a line that could not be read. After LINE_TOO_LONG the caller closes the connection. `lineBytesMax` null: the
 * client may send nothing long before the password.
 */
export function lineFaultReply(fault: LineFault, lineBytesMax: number | null): string {
  if (fault !== LINE_TOO_LONG) return errorReply(null, 'INVALID_JSON', 'the line is not valid UTF-8');
  if (lineBytesMax === null) return errorReply(null, 'UNAUTHENTICATED', PASSWORD_MISSING);
  const message = `a line is over the limit of ${lineBytesMax} bytes (setting lineBytesMax); closing the connection`;
  return errorReply(null, 'TOO_LARGE', message);
}

/** `leader` is null while this node knows of none. `address` is the leader's client port, `host:port`. */
export function redirectReply(id: RequestId, leader: { id: NodeId; address: string | null } | null): string {
  const address = leader === null || leader.address === null ? 'null' : JSON.stringify(leader.address);
  return `${opening(id)}"status":"redirect","leader_id":${leader === null ? 'null' : leader.id},"leader":${address}}\n`;
}

const TOO_LONG = 'the reply is over the limit of 64 MiB of JSON; read the values individually';

/** The reply to a write that was applied. It may have failed then, for example an `incr` of text. */
export function writeReply(id: RequestId, result: CommandResult): string {
  if (result.type === 'set') {
    // The most frequent reply, so it comes first.
    return `${opening(id)}"status":"ok","success":true,"index":${result.index},"term":${result.term},"revision":${result.revision}}\n`;
  }
  if (result.type === 'failed') return errorReply(id, result.code, result.message, result.outcome);
  if (result.type === 'txn' && isTooLong(result.results)) {
    return errorReply(id, 'TOO_LARGE', `the transaction was applied, but ${TOO_LONG}`, 'applied');
  }
  const members = result.type === 'txn' ? transactionMembers(result) : resultMembers(result);
  const revision = revisionMember(result);
  return `${opening(id)}"status":"ok",${members},"index":${result.index},"term":${result.term}${revision}}\n`;
}

/** `index`: the read shows the state after this entry. */
export function getReply(
  id: RequestId,
  read: (StoredValue & { revision: number }) | null,
  index: number,
): string {
  if (read === null) return `${opening(id)}"status":"ok","value":null,"index":${index}}\n`;
  return `${opening(id)}"status":"ok",${valueMembers(read)},"revision":${read.revision},"index":${index}}\n`;
}

/** The reply to any other read. `index` as in getReply. */
export function readReply(id: RequestId, result: OperationResult, index: number): string {
  if (result.type === 'failed') return errorReply(id, result.code, result.message, result.outcome);
  if (isTooLong([result])) return errorReply(id, 'TOO_LARGE', TOO_LONG);
  return `${opening(id)}"status":"ok",${resultMembers(result)}${revisionMember(result)},"index":${index}}\n`;
}

interface ListedItem extends KeyValue {
  revision: number;
  expiresAt?: number;
}

/**
 * Expiries are kept in the cluster's time. `datesAhead`, in milliseconds, turns them into dates for the client; see
 * replica/requests/cluster-time.ts.
 */
function itemsMember(items: readonly ListedItem[], datesAhead: number): string {
  const listed = items.map((item) => {
    const end = item.expiresAt === undefined ? '' : `,"expires_at":${item.expiresAt + datesAhead}`;
    return `{${keyMembers(item.key)},${valueMembers(item)},"revision":${item.revision}${end}}`;
  });
  return `"items":[${listed.join(',')}]`;
}

/** `next`: the last key of this page, if another page follows. */
export function scanReply(
  id: RequestId,
  page: { items: readonly ListedItem[]; next: ByteString | null },
  index: number,
  datesAhead = 0,
): string {
  const cursor = page.next === null ? 'null' : JSON.stringify(encodeCursor(page.next));
  return `${opening(id)}"status":"ok",${itemsMember(page.items, datesAhead)},"cursor":${cursor},"index":${index}}\n`;
}

/** `revision` and `count` (about how many keys) describe the whole backup. `cursor` is null on its last page. */
export function backupReply(
  id: RequestId,
  page: {
    items: readonly ListedItem[];
    cursor: string | null;
    revision: number;
    count: number;
    datesAhead: number;
  },
): string {
  const { items, cursor, revision, count, datesAhead } = page;
  return `${opening(id)}"status":"ok",${itemsMember(items, datesAhead)},"cursor":${JSON.stringify(cursor)},"revision":${revision},"count":${count}}\n`;
}

export function authReply(id: RequestId): string {
  return `${opening(id)}"status":"ok","success":true}\n`;
}

export function pingReply(id: RequestId): string {
  return `${opening(id)}"status":"ok","value":"PONG"}\n`;
}

/** The reply to `status`. Every node answers it. */
export interface StatusReply {
  version: string;
  node_id: NodeId;
  cluster_id: string;
  /** Tells clusters with the same id apart. Absent while the node knows none. */
  origin?: number;
  /** It was started as a founder of a new cluster, and knows no origin yet. */
  founding?: true;
  role: Role;
  currentTerm: number;
  /** Null while nobody leads. */
  leader_id: NodeId | null;
  leader: string | null;
  commitIndex: number;
  lastApplied: number;
  /** Null, as `keys`, of a member of etcd, which does not tell it. */
  lastIndex: number | null;
  keys: number | null;
  alarms: readonly string[];
  /** As far as this node knows. */
  members: readonly MemberStatus[];
  peers: readonly StatusPeer[];
}

export interface StatusPeer {
  id: NodeId;
  /** Peer address, `host:port`. */
  address: string;
  connected: boolean;
  /** Null on a node that does not lead. */
  matchIndex: number | null;
}

export function statusReply(id: RequestId, status: StatusReply): string {
  return `${opening(id)}"status":"ok",${JSON.stringify(status).slice(1)}\n`;
}
