// What a leader knows about one follower: Raft paper figure 2 (nextIndex, matchIndex) and the flow states of etcd's
// tracker. `probe` sends one message and waits for its answer, `replicate` sends ahead of the answers within a window,
// `snapshot` sends no entries until a snapshot is installed.
import type { NodeId, ProposalPlace } from './types.ts';

export interface WindowLimits {
  messagesMax: number;
  bytesMax: number;
}

/** Sent and unacknowledged AppendEntries: a ring of (last index, bytes). [L6] */
class Inflights {
  #lastIndexes: number[] = [];
  #bytes: number[] = [];
  #head = 0;
  #bytesTotal = 0;

  get count(): number {
    return this.#lastIndexes.length - this.#head;
  }

  get bytesTotal(): number {
    return this.#bytesTotal;
  }

  add(lastIndex: number, bytes: number): void {
    this.#lastIndexes.push(lastIndex);
    this.#bytes.push(bytes);
    this.#bytesTotal += bytes;
  }

  freeTo(index: number): void {
    while (this.#head < this.#lastIndexes.length && (this.#lastIndexes[this.#head] as number) <= index) {
      this.#bytesTotal -= this.#bytes[this.#head] as number;
      this.#head++;
    }
    // Removes the free places in one go, so that the arrays stay shorter than twice the window.
    if (this.#head > 64 && this.#head * 2 > this.#lastIndexes.length) {
      this.#lastIndexes.splice(0, this.#head);
      this.#bytes.splice(0, this.#head);
      this.#head = 0;
    }
  }

  clear(): void {
    this.#lastIndexes = [];
    this.#bytes = [];
    this.#head = 0;
    this.#bytesTotal = 0;
  }
}

export class Progress {
  readonly id: NodeId;
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  /** Highest index known to be durable on the follower. Falls only when the follower lost entries. [L10] */
  matchIndex = 0;
  /** Replaced whenever `matchIndex` falls, with its previous value. Used only for reporting. [L10] */
  lastLoss: { acknowledgedIndex: number } | null = null;
  /** The core's tick at which `matchIndex` last rose. */
  matchedAtTick = 0;
  /** Next index to send. matchIndex < nextIndex. */
  nextIndex: number;
  /** The core's tick at which the follower was last heard from. [E8] */
  heardAtTick: number;
  /**
   * Whether the follower can vote and write, by its last heartbeat response. Null before the first; false if its
   * connection closed. [M8]
   */
  isAble: boolean | null = null;
  /** Whether the follower reported an apply backlog in its last heartbeat response. [E15] */
  hasBacklog = false;
  /** The tick of the last failed leadership transfer to the follower, or 0. [E10] */
  refusedAtTick = 0;
  /** The tick at which the last AppendEntries was sent to the follower. [L9] */
  sentAtTick = 0;
  /** Whether a probe is in flight. */
  probeSent = false;
  /** Whether new entries wait for the next pacing interval; only in `replicate`. [L13] */
  isDeferred = false;
  /** Index of the snapshot being installed; only in `snapshot`. */
  pendingSnapshotIndex = 0;
  /** Newest read round that the follower has confirmed. [R2] */
  readRound = 0;
  /** Newest round that the follower has answered with a promise. [R5] */
  promisedRound = 0;
  /**
   * The position of the follower's last `Propose`, per incarnation (see proposals.ts), because a message from before a
   * restart may arrive after newer ones. [L11]
   */
  readonly proposals = new Map<number, ProposalPlace>();
  /** The last accepted `Propose`. */
  placed: ProposalPlace | null = null;
  /** Index of the last entry that the follower proposed. */
  proposedIndex = 0;
  /** The highest commit index sent to the follower. */
  toldCommitIndex = 0;
  readonly inflights = new Inflights();
  readonly #limits: WindowLimits;

  constructor(start: { id: NodeId; nextIndex: number; heardAtTick: number }, limits: WindowLimits) {
    this.id = start.id;
    this.nextIndex = start.nextIndex;
    this.heardAtTick = start.heardAtTick;
    this.#limits = limits;
  }

  /** Whether sending entries is paused. */
  get isPaused(): boolean {
    if (this.state === 'probe') return this.probeSent;
    if (this.state === 'snapshot') return true;
    return (
      this.inflights.count >= this.#limits.messagesMax || this.inflights.bytesTotal >= this.#limits.bytesMax
    );
  }

  /**
   * Enters the `probe` state. A repeated probe keeps its position, because `matchIndex` is 0 until the follower has
   * responded.
   */
  becomeProbe(): void {
    const probed = this.state === 'probe' ? this.nextIndex : 0;
    const afterSnapshot = this.state === 'snapshot' ? this.pendingSnapshotIndex + 1 : 0;
    this.#reset('probe');
    this.nextIndex = Math.max(this.matchIndex + 1, probed, afterSnapshot);
  }

  /** Enters the `probe` state without changing `nextIndex`. */
  probeAtNextIndex(): void {
    this.#reset('probe');
  }

  /** Enters the `probe` state at the follower's request. Returns false if the request is redundant. [L12] */
  probeAt(index: number): boolean {
    const nextIndex = Math.max(index, this.matchIndex) + 1;
    if (this.state === 'probe' && this.nextIndex === nextIndex) return false;
    if (this.state === 'snapshot' && index < this.pendingSnapshotIndex) return false;
    this.#reset('probe');
    this.nextIndex = nextIndex;
    return true;
  }

  becomeReplicate(): void {
    this.#reset('replicate');
    this.nextIndex = this.matchIndex + 1;
  }

  becomeSnapshot(index: number): void {
    this.#reset('snapshot');
    this.pendingSnapshotIndex = index;
  }

  #reset(state: Progress['state']): void {
    this.state = state;
    this.isDeferred = false;
    this.probeSent = false;
    this.pendingSnapshotIndex = 0;
    this.inflights.clear();
  }

  /** Records a sent AppendEntries that ends at `lastIndex`. */
  sent(lastIndex: number, entries: number, bytes: number): void {
    if (this.state === 'replicate') {
      if (entries > 0) {
        this.nextIndex = lastIndex + 1;
        this.inflights.add(lastIndex, bytes);
      }
    } else if (this.state === 'probe') {
      this.probeSent = true;
    }
  }

  /** Records that the follower has all entries up to `index`. Returns whether `matchIndex` increased. */
  acknowledge(index: number): boolean {
    const hasRisen = index > this.matchIndex;
    if (hasRisen) {
      this.matchIndex = index;
      this.probeSent = false;
    }
    this.nextIndex = Math.max(this.nextIndex, index + 1);
    return hasRisen;
  }

  /** Records a log mismatch at `prevLogIndex` and a possible match at `hintIndex`. Returns false for a stale rejection. */
  refuse(prevLogIndex: number, hintIndex: number): boolean {
    if (this.state === 'replicate') {
      if (prevLogIndex <= this.matchIndex) return false;
      this.nextIndex = this.matchIndex + 1;
      return true;
    }
    if (this.nextIndex - 1 !== prevLogIndex) return false;
    // It has lost entries that it had acknowledged. What is committed stays committed. [L10]
    if (prevLogIndex <= this.matchIndex) {
      if (this.matchIndex > 0) this.lastLoss = { acknowledgedIndex: this.matchIndex };
      this.matchIndex = Math.max(0, Math.min(prevLogIndex - 1, hintIndex));
    }
    this.nextIndex = Math.max(Math.min(prevLogIndex, hintIndex + 1), this.matchIndex + 1);
    this.probeSent = false;
    return true;
  }
}
