// Expresses another program's request as the write that the Write drawing shows.
import { shortened } from '../../../engine/protocol/bytes/printable.ts';
import type { ClientRequest } from '../../analysis/model/client-request.ts';
import type { TypedWrite, WriteOutcome } from '../../analysis/model/typed-write.ts';

const KEY_CHARS_MAX = 40;

/** The times are those of the node that received the request. The result has no voters and no times of the entry. */
export function writeOfRequest(request: ClientRequest): TypedWrite {
  const { id, at, command, keys, entry } = request;
  return {
    id,
    command,
    key: shortened(keys[0] ?? '', KEY_CHARS_MAX),
    keyCount: keys.length,
    sentAt: at,
    attempts:
      entry === undefined ? [] : [{ type: 'accepted', nodeId: null, at, voters: [], lives: [], ...entry }],
    outcome: outcomeOf(request),
  };
}

function outcomeOf({ node, reply, noReply, isUnchanged }: ClientRequest): WriteOutcome | null {
  if (reply === undefined) return noReply ? { type: 'unknown', at: noReply.at, code: 'CLOSED' } : null;
  if (reply.kind === 'timeout') return { type: 'unknown', at: reply.at, code: 'TIMEOUT' };
  if (reply.isAfterClose) return { type: 'unknown', at: reply.at, code: 'CLOSED' };
  // An error reply to a write that has an entry is the result of applying it.
  return { type: 'acknowledged', at: reply.at, nodeId: node, ...(isUnchanged && { isUnchanged }) };
}
