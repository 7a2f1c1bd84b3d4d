// The replication of a real node. The leader probes a follower with one request at a time. Once the logs match, it
// advances `nextIndex` as it sends, within a window of unanswered requests. Thesis §10.2.2 [L6]
import type { Core } from './core.ts';
import { entryBytes } from './log.ts';
import type { Progress } from './progress.ts';
import { hintedIndex, type ReplicationPolicy, sendFromNextIndex } from './send-append.ts';
import type { AppendEntriesResponse } from './types.ts';

export const PIPELINED_REPLICATION: ReplicationPolicy = {
  sendEntries,
  sendAppend,
  handleRejection,
  sendsEagerly: true,
  restart: (progress) => progress.becomeProbe(),
};

function sendEntries(core: Core, progress: Progress): void {
  while (progress.nextIndex <= core.log.lastIndex) {
    if (!sendAppend(core, progress)) return;
  }
}

function sendAppend(core: Core, progress: Progress): boolean {
  if (progress.isPaused) return false;
  const entries = sendFromNextIndex(core, progress, core.options.messageBytesMax);
  if (entries === null) return false;
  let bytes = 0;
  for (const entry of entries) bytes += entryBytes(entry);
  progress.sent(progress.nextIndex - 1 + entries.length, entries.length, bytes);
  return true;
}

function handleRejection(core: Core, progress: Progress, rejection: AppendEntriesResponse): void {
  if (!progress.refuse(rejection.prevLogIndex, hintedIndex(core, rejection))) return;
  if (progress.state === 'replicate') progress.becomeProbe();
  sendAppend(core, progress);
}
