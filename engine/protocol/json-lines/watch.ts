// The lines of a watch: a reply, then one line for each event. Events have no `status`; that is how a client tells them
// from replies.

import type { StoredValue } from '../operations/command.ts';
import { keyMembers, valueMembers } from '../operations/json-value.ts';
import type { RequestId } from './line.ts';
import { opening } from './reply.ts';

export type WatchId = string | number;

/** The node that serves a watch, and the leader as it knows it; 0 for none. */
export interface WatchedNode {
  nodeId: number;
  leaderId: number;
}

/** One change of a key; see kv/change-history.ts. */
interface ChangeOfKey extends StoredValue {
  type: 'put' | 'delete' | 'flush';
  revision: number;
  key: string;
  expiresAt: number;
  expired: boolean;
}

/** `revision`: the first one whose changes are sent. */
export function watchReply(id: RequestId, watch: WatchId, revision: number): string {
  return `${opening(id)}"status":"ok","watch":${JSON.stringify(watch)},"revision":${revision}}\n`;
}

export function unwatchReply(id: RequestId, existed: boolean): string {
  return `${opening(id)}"status":"ok","success":${existed}}\n`;
}

/** For a watch that asks for changes that the node has forgotten. */
export function compactedReply(id: RequestId, lowestRevision: number): string {
  const message = `the history before revision ${lowestRevision} has been compacted on this node, by its size limit (setting watchHistoryBytesMax), a restart or an accepted loss; read the keys again and start a new watch`;
  return `${opening(id)}"status":"error","code":"COMPACTED","message":${JSON.stringify(message)},"lowest_revision":${lowestRevision}}\n`;
}

/** The members that an event has for every watch, without braces. `datesAhead` as in reply.ts. */
export function changeMembers(change: ChangeOfKey, datesAhead: number): string {
  const { type, revision, key, expiresAt, expired } = change;
  if (type === 'flush') return `"event":"flush","revision":${revision}`;
  if (type === 'delete') {
    return `"event":"delete",${keyMembers(key)},"revision":${revision}${expired ? ',"expired":true' : ''}`;
  }
  const end = expiresAt === 0 ? '' : `,"expires_at":${expiresAt + datesAhead}`;
  return `"event":"put",${keyMembers(key)},${valueMembers(change)},"revision":${revision}${end}`;
}

/** `more`: another event of the same revision follows. */
export function eventLine(watch: WatchId, members: string, more: boolean): string {
  return `{"watch":${JSON.stringify(watch)},${members}${more ? ',"more":true' : ''}}\n`;
}

/** Says that all changes up to `revision` have been sent. */
export function progressLine(watch: WatchId, revision: number, { nodeId, leaderId }: WatchedNode): string {
  return `{"watch":${JSON.stringify(watch)},"event":"progress","revision":${revision},"node_id":${nodeId},"leader_id":${leaderId || null}}\n`;
}

/** The last line of a watch whose next changes cannot be had from any node. */
export function watchTooLargeLine(watch: WatchId, message: string): string {
  return `${JSON.stringify({ watch, event: 'end', code: 'TOO_LARGE', message })}\n`;
}

/** The last line of a watch that could not keep up. */
export function watchEndLine(watch: WatchId, lowestRevision: number): string {
  const message = `the watch fell too far behind: the history before revision ${lowestRevision} has been compacted (setting watchHistoryBytesMax); read the keys again and start a new watch`;
  return `{"watch":${JSON.stringify(watch)},"event":"end","code":"COMPACTED","message":${JSON.stringify(message)},"lowest_revision":${lowestRevision}}\n`;
}
