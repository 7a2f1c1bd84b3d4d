// Reports what a node recovered from its disk, and observes what it receives from the leader until it has caught up.
import type { Clock } from '../../platform/clock.ts';
import type {
  CatchUp,
  LoadTimes,
  RecoveryStatus,
  RecoveryStep,
  RecoveryTimes,
} from '../../protocol/control/recovery-report.ts';
import type { Raft } from '../../raft/raft.ts';
import type { Entry, Message, NodeId } from '../../raft/types.ts';
import { listRecoverySteps } from '../../storage/recovery-steps.ts';
import type { Recovered } from '../../storage/types.ts';

interface RecoveryTrackerParts {
  raft: Raft;
  recovered: Recovered;
  clock: Pick<Clock, 'now'>;
  loadTimes?: LoadTimes;
}

export class RecoveryTracker {
  readonly #raft: Raft;
  readonly #now: () => number;
  readonly #steps: readonly RecoveryStep[];
  readonly #catchUp: CatchUp = {
    state: 'waiting',
    sources: [],
    snapshotIndex: 0,
    entries: null,
    truncated: null,
  };
  readonly #recoveredIndex: number;
  readonly #recoveredCommitIndex: number;
  /** The highest index that a leader has reported as committed. */
  #targetIndex = 0;
  /** The last entry that a leader is known to have. A new leader's commit index alone may be outdated. */
  #leaderEnd = { leaderTerm: 0, index: 0, term: 0 };
  /** The first entry of the current message that the log did not have. */
  #firstMissing: Entry | undefined;

  /** Null if the start is not timed. */
  readonly #times: RecoveryTimes | null;
  /** The number of entries that the replay has yet to apply. */
  #remainingEntries: number;

  constructor({ raft, recovered, clock, loadTimes }: RecoveryTrackerParts) {
    this.#raft = raft;
    this.#now = clock.now;
    this.#steps = listRecoverySteps(recovered);
    this.#recoveredIndex = raft.log.lastIndex;
    this.#recoveredCommitIndex = raft.commitIndex;
    this.#remainingEntries = raft.commitIndex - recovered.lastIncludedIndex;
    this.#times = loadTimes ? { ...loadTimes, replayedEntries: 0, replayMs: 0 } : null;
  }

  /** Returns undefined after a first start, which recovers nothing. */
  status(): RecoveryStatus | undefined {
    if (this.#steps[0]?.kind === 'startEmpty') return undefined;
    // A single voter is elected without receiving a message.
    this.#checkElected();
    const times = this.#remainingEntries > 0 ? null : this.#times;
    return { steps: this.#steps, ...(times && { times }), catchUp: { ...this.#catchUp } };
  }

  /** Adds the time since `startedAt`, in which entries were applied, to the replay. */
  afterApply(startedAt: number): void {
    if (this.#remainingEntries === 0 || this.#times === null) return;
    this.#times.replayMs += this.#now() - startedAt;
    const remainingEntries = Math.max(0, this.#recoveredCommitIndex - this.#raft.lastApplied);
    this.#times.replayedEntries += this.#remainingEntries - remainingEntries;
    this.#remainingEntries = remainingEntries;
  }

  beforeStep(message: Message): void {
    if (this.#isDone) return;
    this.#firstMissing =
      message.type === 'AppendEntries' ? message.entries.find((entry) => !this.#has(entry)) : undefined;
  }

  afterStep(message: Message): void {
    if (this.#isDone) return;
    const raft = this.#raft;
    const missing = this.#firstMissing;
    this.#firstMissing = undefined;
    this.#checkElected();
    if (message.from !== raft.leaderId || message.term !== raft.currentTerm) return;
    const isFirstContact = this.#catchUp.state === 'waiting';
    this.#catchUp.state = 'fetching';
    if (message.type !== 'AppendEntries' && message.type !== 'Heartbeat') return;
    if (missing !== undefined && this.#has(missing)) this.#addEntries(missing.index, message.from);
    this.#targetIndex = Math.max(this.#targetIndex, message.leaderCommit);
    if (message.type === 'Heartbeat') {
      // A heartbeat's commit index is limited to what this node has. The leader sends the rest after the response. [C5]
      this.#targetIndex = Math.max(this.#targetIndex, message.applied?.index ?? 0);
      if (isFirstContact) return;
    } else {
      const { index, term } = message.entries.at(-1) ?? {
        index: message.prevLogIndex,
        term: message.prevLogTerm,
      };
      if (message.term > this.#leaderEnd.leaderTerm || index > this.#leaderEnd.index)
        this.#leaderEnd = { leaderTerm: message.term, index, term };
    }
    if (raft.isRefetching || raft.commitIndex < this.#targetIndex) return;
    if (this.#has(this.#leaderEnd)) this.#catchUp.state = 'complete';
  }

  snapshotInstalled(index: number, source: NodeId): void {
    if (this.#times !== null && this.#remainingEntries > 0)
      this.#times.skippedEntries = this.#remainingEntries;
    this.#remainingEntries = 0;
    if (this.#isDone) return;
    this.#catchUp.snapshotIndex = index;
    this.#catchUp.entries = null;
    this.#addSource(source);
  }

  get #isDone(): boolean {
    return this.#catchUp.state === 'complete' || this.#catchUp.state === 'elected';
  }

  #checkElected(): void {
    if (!this.#isDone && this.#raft.role === 'leader') this.#catchUp.state = 'elected';
  }

  #has({ index, term }: Pick<Entry, 'index' | 'term'>): boolean {
    const { log } = this.#raft;
    return index < log.firstIndex || (index <= log.lastIndex && log.entryAt(index)?.term === term);
  }

  #addEntries(firstIndex: number, source: NodeId): void {
    const catchUp = this.#catchUp;
    const from = Math.min(firstIndex, catchUp.entries?.from ?? firstIndex);
    catchUp.entries = { from, to: this.#raft.log.lastIndex };
    if (from <= this.#recoveredIndex) catchUp.truncated = { from, to: this.#recoveredIndex };
    this.#addSource(source);
  }

  #addSource(source: NodeId): void {
    const { sources } = this.#catchUp;
    if (!sources.includes(source)) this.#catchUp.sources = [...sources, source];
  }
}
