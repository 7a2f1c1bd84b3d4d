// The node's replies in the JSON line protocol, each a whole line with its `\n`. They are put together as text because
// that is faster than JSON.stringify.

import type { NodeId, Role } from '../../raft/types.ts';
import { LINE_TOO_LONG, type LineFault } from '../bytes/json-line-splitter.ts';
import type { MemberStatus } from '../control/node-status.ts';
import type { CommandResult, OperationResult, StoredValue } from '../operations/command.ts';
import { valueMembers } from '../operations/json-value.ts';
import type { ErrorCode, ItemLimits, RequestId } from './line.ts';
import { isTooLong, resultMembers, revisionMember, transactionMembers } from './result.ts';

/** Returns the start of a reply: the opening brace and the request's ID, if any. */
export function opening(id: RequestId): string {
  if (id === null) return '{';
  return typeof id === 'number' ? `{"id":${id},` : `{"id":${JSON.stringify(id)},`;
}

/**
 * Builds an error reply. `outcome` is `unknown` if the write may have been applied, as after every TIMEOUT, `applied`
 * if it was applied, and otherwise null.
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
 * Builds the reply to an unreadable line. After LINE_TOO_LONG, the caller closes the connection. `lineBytesMax` is null
 * before authentication, when only short lines are allowed.
 */
export function lineFaultReply(fault: LineFault, lineBytesMax: number | null): string {
  if (fault !== LINE_TOO_LONG) return errorReply(null, 'INVALID_JSON', 'the line is not valid UTF-8');
  if (lineBytesMax === null) return errorReply(null, 'UNAUTHENTICATED', PASSWORD_MISSING);
  const message = `a line is over the limit of ${lineBytesMax} bytes (setting lineBytesMax); closing the connection`;
  return errorReply(null, 'TOO_LARGE', message);
}

/** Builds a redirect. `leader` is null if this node knows none; its `address` is the client address, as `host:port`. */
export function redirectReply(id: RequestId, leader: { id: NodeId; address: string | null } | null): string {
  const address = leader === null || leader.address === null ? 'null' : JSON.stringify(leader.address);
  return `${opening(id)}"status":"redirect","leader_id":${leader === null ? 'null' : leader.id},"leader":${address}}\n`;
}

const TOO_LONG = 'the reply is over the limit of 64 MiB of JSON; read the values individually';

/** Builds the reply to an applied entry. The command may have failed, as with `incr` on a non-numeric value. */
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

/** Builds the reply to `get`. `index` is the last log entry that the read reflects. */
export function getReply(
  id: RequestId,
  read: (StoredValue & { revision: number }) | null,
  index: number,
): string {
  if (read === null) return `${opening(id)}"status":"ok","value":null,"index":${index}}\n`;
  return `${opening(id)}"status":"ok",${valueMembers(read)},"revision":${read.revision},"index":${index}}\n`;
}

/** Builds the reply to any other read. `index` is as in getReply. */
export function readReply(id: RequestId, result: OperationResult, index: number): string {
  if (result.type === 'failed') return errorReply(id, result.code, result.message, result.outcome);
  if (isTooLong([result])) return errorReply(id, 'TOO_LARGE', TOO_LONG);
  return `${opening(id)}"status":"ok",${resultMembers(result)}${revisionMember(result)},"index":${index}}\n`;
}

export function authReply(id: RequestId): string {
  return `${opening(id)}"status":"ok","success":true}\n`;
}

export function pingReply(id: RequestId): string {
  return `${opening(id)}"status":"ok","value":"PONG"}\n`;
}

/** The reply to `status`, which any node serves. */
export interface StatusReply {
  version: string;
  /** Absent for a Quorumlab node. */
  engine?: 'etcd';
  /** Absent for an etcd member. */
  limits?: ItemLimits;
  node_id: NodeId;
  cluster_id: string;
  /** The cluster UID, which distinguishes clusters with the same ID. Absent until the node knows it. */
  origin?: number;
  /** Set if the node started as an initial member of a new cluster and does not know the cluster UID yet. */
  founding?: true;
  /** Set if the node knows that it was removed from the cluster. */
  removed?: true;
  role: Role;
  currentTerm: number;
  /** The leader's ID, or null if this node knows no leader. */
  leader_id: NodeId | null;
  leader: string | null;
  commitIndex: number;
  lastApplied: number;
  /** The last log index. For an etcd member, this field and `keys` are null. */
  lastIndex: number | null;
  keys: number | null;
  alarms: readonly string[];
  /** The members that this node knows. */
  members: readonly MemberStatus[];
  peers: readonly StatusPeer[];
}

export interface StatusPeer {
  id: NodeId;
  /** Peer address, `host:port`. */
  address: string;
  connected: boolean;
  /** Why the last handshake with the peer failed. Absent if the peer is merely unreachable, and after a success. */
  handshake_error?: string | undefined;
  /** The last index replicated to the peer. Null unless this node is the leader. */
  matchIndex: number | null;
}

export function statusReply(id: RequestId, status: StatusReply): string {
  return `${opening(id)}"status":"ok",${JSON.stringify(status).slice(1)}\n`;
}
