// The commands about the cluster's members in the JSON line protocol: their parser and their replies. Whether a change is
// possible is decided by the core.
//
//   {"command":"member_list"}                         answered by any node, from what it knows
//   {"command":"member_add","node_id":4,"client_address":"127.0.0.1:7004","peer_address":"127.0.0.1:7104"}
//   {"command":"member_promote","node_id":4}          a learner that has caught up gets a vote
//   {"command":"member_remove","node_id":1}           any member, the leader too
//   {"command":"member_replace","node_id":1,"by":4}   a voter goes, a learner takes its place, in one step
//   {"command":"member_update","node_id":4,"client_address":"…","peer_address":"…"}
//
// Only the leader changes members; other nodes answer with a redirect, or forward a request with `"forward":true`.
// The reply comes when the change is committed:
// {"status":"ok","success":true,"index":…,"term":…,"members":[…]}. A change that is not possible does nothing and gets an
// error with `refusal` (learnerBehind, wouldLoseMajority, …). Its code is UNAVAILABLE when trying again soon may help,
// for example while another change is under way.

import type { ChangeRefusal, ConfigurationChange } from '../../raft/membership.ts';
import type { MemberAddress, NodeId } from '../../raft/types.ts';
import type { MemberStatus } from '../control/node-status.ts';
import { flagOf } from './body.ts';
import type { ErrorCode, RequestId } from './line.ts';
import { opening } from './reply.ts';

export type MemberRequest =
  | { type: 'memberList'; id: RequestId }
  | {
      type: 'memberChange';
      id: RequestId;
      change: ConfigurationChange;
      /** The request line that a follower sends to the leader. Absent unless the request has `"forward":true`. */
      forwardLine?: string;
    };

/** A request as a client writes it. */
export type MemberCommand =
  | { command: 'member_list' }
  | {
      command: 'member_add' | 'member_update';
      node_id: NodeId;
      client_address: string;
      peer_address: string;
    }
  | { command: 'member_promote' | 'member_remove'; node_id: NodeId }
  | { command: 'member_replace'; node_id: NodeId; by: NodeId };

/** `forward` is left out, so that a request is forwarded at most once. */
const FORWARDED_FIELDS = ['id', 'command', 'node_id', 'by', 'client_address', 'peer_address'];
const NODE_ID_MAX = 65_535;
/** `host:port`, as in a node's settings. An IPv6 host stands in brackets. */
const ADDRESS = /^(\[[0-9a-fA-F:.]+\]|[!-9;-Z^-~]+):(\d{1,5})$/;
const PORT_MAX = 65_535;
const ADDRESS_CHARS_MAX = 300;

/**
 * Parses a membership request. Returns null if `name` is another command. Calls `invalid`, which throws, for an invalid
 * field.
 */
export function memberRequestOf(
  id: RequestId,
  name: unknown,
  body: Readonly<Record<string, unknown>>,
  invalid: (message: string) => never,
): MemberRequest | null {
  const nodeIdOf = (field: 'node_id' | 'by'): NodeId => {
    const value = body[field];
    if (typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= NODE_ID_MAX)
      return value;
    return invalid(`"${field}" must be a node ID from 1 to ${NODE_ID_MAX}`);
  };
  const addressOf = (field: 'client_address' | 'peer_address'): string => {
    const value = body[field];
    const parts = typeof value === 'string' && value.length <= ADDRESS_CHARS_MAX ? ADDRESS.exec(value) : null;
    const port = Number(parts?.[2]);
    if (typeof value === 'string' && parts !== null && port >= 1 && port <= PORT_MAX) return value;
    return invalid(`"${field}" must have the form host:port`);
  };
  const memberOf = (): MemberAddress => ({
    id: nodeIdOf('node_id'),
    client: addressOf('client_address'),
    peer: addressOf('peer_address'),
  });
  const changing = (change: ConfigurationChange): MemberRequest => ({
    type: 'memberChange',
    id,
    change,
    ...(flagOf(body, 'forward') && { forwardLine: forwardLineOf(body) }),
  });
  switch (name) {
    case 'member_list':
      return { type: 'memberList', id };
    case 'member_add':
      return changing({ type: 'addLearner', member: memberOf() });
    case 'member_promote':
      return changing({ type: 'promote', id: nodeIdOf('node_id') });
    case 'member_remove':
      return changing({ type: 'remove', id: nodeIdOf('node_id') });
    case 'member_replace':
      return changing({ type: 'replace', id: nodeIdOf('node_id'), by: nodeIdOf('by') });
    case 'member_update':
      return changing({ type: 'relocate', member: memberOf() });
    default:
      return null;
  }
}

function forwardLineOf(body: Readonly<Record<string, unknown>>): string {
  const fields = FORWARDED_FIELDS.filter((name) => typeof body[name] !== 'object');
  return `${JSON.stringify(body, fields)}\n`;
}

export interface MemberListReply {
  node_id: NodeId;
  /** The leader's ID, or null if this node knows no leader. */
  leader_id: NodeId | null;
  /** The log index of the node's current configuration, or 0 for the initial one. */
  index: number;
  /** Whether the configuration is committed. An uncommitted one may still be replaced. */
  committed: boolean;
  /** Whether the cluster is in joint consensus, which requires majorities of both the old and the new voters. */
  joint: boolean;
  members: readonly ListedMember[];
}

/**
 * A member and its replication progress. Only the leader reports `matchIndex`, `behind`, `active` and
 * `caughtUp`, for the other members; otherwise they are null. `behind` is also null until the member has responded.
 */
export interface ListedMember extends MemberStatus {
  matchIndex: number | null;
  /** The number of log entries that the member is missing. */
  behind: number | null;
  /** Whether the leader has heard from the member within an election timeout. */
  active: boolean | null;
  /** Whether the member passes the test that `member_promote` applies. Absent for etcd. */
  caughtUp?: boolean | null;
}

export function memberListReply(id: RequestId, list: MemberListReply): string {
  return `${opening(id)}"status":"ok",${JSON.stringify(list).slice(1)}\n`;
}

export function memberChangedReply(
  id: RequestId,
  done: { index: number; term: number; members: readonly MemberStatus[] },
): string {
  return `${opening(id)}"status":"ok","success":true,${JSON.stringify(done).slice(1)}\n`;
}

/** UNAVAILABLE: the same request may succeed soon. Otherwise something has to be done first. */
const CODES: Record<ChangeRefusal, ErrorCode> = {
  notLeader: 'UNAVAILABLE',
  transferring: 'UNAVAILABLE',
  notReady: 'UNAVAILABLE',
  changeUnderWay: 'UNAVAILABLE',
  learnerBehind: 'REFUSED',
  wouldLoseMajority: 'REFUSED',
  formerMember: 'REFUSED',
  addressTaken: 'REFUSED',
  unknownMember: 'INVALID_ARGUMENT',
  alreadyMember: 'INVALID_ARGUMENT',
  notLearner: 'INVALID_ARGUMENT',
  noVoters: 'INVALID_ARGUMENT',
};

export function memberRefusedReply(
  id: RequestId,
  refused: { why: ChangeRefusal; reason: string; rule: string },
): string {
  const { why: refusal, reason, rule } = refused;
  const code = CODES[refusal];
  const message = `${reason} [${rule}]`;
  return `${opening(id)}${JSON.stringify({ status: 'error', code, refusal, message }).slice(1)}\n`;
}
