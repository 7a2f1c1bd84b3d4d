// Ends the repair of a log whose refetch index is too high. Recovery must overestimate that index if the end of the log is
// unreadable, and an idle leader never reaches it. The node therefore requests the leader's last index. A leader only appends,
// so its log holds every entry that the node acknowledged in this term, and every earlier one that can be committed. [E11]
import type { Core } from './core.ts';
import type { ReadIndexResponse } from './types.ts';

/** Requests the leader's last index once per heartbeat interval, while this node has stored all that it received. */
export function tickRepair(core: Core): void {
  const { repair, log, options } = core;
  // A node that lost its state does not know in which terms it acknowledged entries. [E14]
  if (repair.refetchIndex === 0 || core.rejoin !== null || !options.extensions.lastIndexRequest) return;
  if (core.tickCount % options.heartbeatTicks !== 0 || storedMatchIndex(core) < Math.max(log.lastIndex, 1))
    return;
  if (repair.requestId === 0) repair.requestId = core.drawRequestId();
  core.send({ type: 'ReadIndex', to: core.leaderId, requestId: repair.requestId, wantsLastIndex: true });
}

/** Returns true if the response belongs to `tickRepair` and not to a client's read. */
export function takeLastIndex(core: Core, { requestId, readIndex: lastIndex }: ReadIndexResponse): boolean {
  const { repair } = core;
  if (requestId !== repair.requestId) return false;
  if (lastIndex !== 0 && lastIndex <= storedMatchIndex(core)) repair.end(core.log);
  return true;
}

/** Returns the index up to which the log is durable and equals the leader's. */
function storedMatchIndex({ divergence, leaderId, persistent, log }: Core): number {
  return Math.min(divergence.matchedIndex(leaderId, persistent.currentTerm), log.stableIndex);
}
