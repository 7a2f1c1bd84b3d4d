// Replication as in Figure 2 of the Raft paper, "Leaders": a request carries the entries from `nextIndex` on, and only a
// response changes `nextIndex`.
import type { Core } from './core.ts';
import { needsSnapshot } from './needs-snapshot.ts';
import type { Progress } from './progress.ts';
import { hintedIndex, type ReplicationPolicy, sendFromNextIndex, wantSnapshot } from './send-append.ts';
import type { AppendEntriesResponse } from './types.ts';

export const PAPER_REPLICATION: ReplicationPolicy = {
  sendEntries,
  sendAppend,
  handleRejection,
  // A repeated acknowledgement would only repeat a request, and the next heartbeat repeats any lost request.
  sendsEagerly: false,
  restart: (progress) => progress.probeAtNextIndex(),
};

/** Sends one request if the last log index is at least the follower's `nextIndex`. */
function sendEntries(core: Core, progress: Progress): void {
  if (core.log.lastIndex >= progress.nextIndex) sendAppend(core, progress);
}

function sendAppend(core: Core, progress: Progress): boolean {
  if (progress.state === 'snapshot') return false;
  return sendFromNextIndex(core, progress, core.options.inflightBytesMax) !== null;
}

/** Lowers `nextIndex` and retries. The figure's RPCs need no checks for stale responses, but messages do. */
function handleRejection(core: Core, progress: Progress, rejection: AppendEntriesResponse): void {
  const { prevLogIndex, rpc } = rejection;
  // A request that was rejected for its term has no context.
  if (rpc === undefined || progress.state === 'snapshot') return;
  // The follower has acknowledged this entry since the request was sent.
  if (rpc.matchIndex < prevLogIndex && prevLogIndex <= progress.matchIndex) return;
  if (needsSnapshot(core.log, progress.nextIndex)) {
    wantSnapshot(core, progress);
    return;
  }
  // At index 0, which only an edited rule rejects, a retry would repeat the same request forever.
  if (prevLogIndex !== progress.nextIndex - 1 || prevLogIndex === 0) return;
  progress.probeAtNextIndex();
  progress.refuse(prevLogIndex, hintedIndex(core, rejection));
  sendAppend(core, progress);
}
