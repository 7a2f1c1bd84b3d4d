// Follows the last typed writes. It joins the client's replies with the positions and times that the nodes report,
// which arrive on other channels and therefore in any order.

import type { Receipt, WriteTrace } from '../../../engine/client/call.ts';
import { ClientError } from '../../../engine/client/client-error.ts';
import { sleep } from '../../../engine/client/timer.ts';
import { profileOf } from '../../../engine/protocol/control/engine-profile.ts';
import type { KillPointReport } from '../../../engine/protocol/control/kill-point.ts';
import type { NodeEvent, NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { Reply } from '../../../engine/protocol/json-lines/client.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterItem, ClusterView } from '../../analysis/model/cluster-view.ts';
import {
  type AcceptedAttempt,
  TYPED_WRITES_MAX,
  type TypedWrite,
  type WriteAttempt,
  type WriteOutcome,
} from '../../analysis/model/typed-write.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import type { EntryFate, EntryTracker } from '../requests/entry-tracker.ts';
import { contentsOf, isLostIn, mayWrite, mergeLife, progressKey } from './entry-progress.ts';

/** How long a commit waits for the nodes' times, so that it is not drawn without them first. */
const TIMES_WAIT_MS_MAX = 500;
/** Other errors can be the result of a committed entry. */
const REJECTION_CODES: readonly string[] = ['NOT_LEADER', 'UNAVAILABLE', 'NO_SPACE'];

export type WriteLabel = Pick<TypedWrite, 'command' | 'key' | 'keyCount' | 'value' | 'isNamed'>;

interface Recorder {
  add(item: ClusterItem): void;
  view(): ClusterView;
}

export interface AcknowledgedWrite {
  id: number;
  sentAt: number;
  repliedAt: number;
}

interface PendingWrite {
  trace: WriteTrace;
  acknowledge(receipt: Receipt, isUnchanged: boolean, writtenKey?: string | Uint8Array): AcknowledgedWrite;
  fail(type: 'failed' | 'unknown', code: string): void;
  /** Records the client's error as the outcome. */
  rethrow(error: unknown): never;
}

interface Tracked {
  write: TypedWrite;
  key: string | Uint8Array | undefined;
  /** The `contentsOf` its entries, from the first read. */
  contents?: string;
  /** The `progressKey` at the last read of the times, by node and entry. */
  progress: Map<string, string>;
  /** Ends the following of each attempt's entry. */
  unfollow: (() => void)[];
  /** Called when an attempt is recorded as committed. */
  onCommit?: () => void;
  /** The attempt that waits for its reply. */
  unanswered?: { link: { nodeId: NodeId | null }; sentAt: number } | undefined;
  /** The client's error, if the write has failed. */
  error?: unknown;
}

export class WriteTracker {
  /** Receives the first key of each write that has taken effect, or whose outcome is unknown. */
  onWritten?: (key: string | Uint8Array) => void;
  readonly #recorder: Recorder;
  readonly #entries: EntryTracker;
  readonly #tracked: Tracked[] = [];
  #lastId = 0;

  constructor(recorder: Recorder, entries: EntryTracker) {
    this.#recorder = recorder;
    this.#entries = entries;
  }

  begin(label: WriteLabel, key?: string | Uint8Array): PendingWrite {
    const id = ++this.#lastId;
    const write: TypedWrite = { ...label, id, sentAt: wallClockMs(), attempts: [], outcome: null };
    if (!this.#entries.canRead) write.isUntraced = true;
    const tracked: Tracked = { write, key, progress: new Map(), unfollow: [] };
    const commit = new Promise<void>((resolve) => {
      tracked.onCommit = resolve;
    });
    const awaitCommit = (): Promise<unknown> =>
      Promise.race([commit, sleep(TIMES_WAIT_MS_MAX, { ref: false })]);
    this.#tracked.push(tracked);
    this.#keepLast(TYPED_WRITES_MAX);
    this.#recorder.add({ type: 'typedWrite', write });
    const noteKey = (written: typeof key): void => {
      // A write to the previous cluster can end after a reset.
      if (written !== undefined && this.#tracked.includes(tracked)) this.onWritten?.(written);
    };
    const fail: PendingWrite['fail'] = (type, code) => {
      if (type === 'unknown') noteKey(key);
      const outcome: WriteOutcome = { type, at: wallClockMs(), code };
      const { unanswered } = tracked;
      if (unanswered?.link.nodeId)
        outcome.unanswered = { nodeId: unanswered.link.nodeId, sentAt: unanswered.sentAt };
      const record = (): void => this.#update(tracked, { outcome });
      // An error has no log position, so the nodes' reports must first show whether an entry caused it.
      const mayHaveEntry = type === 'failed' && !write.isUntraced && !REJECTION_CODES.includes(code);
      if (mayHaveEntry) void awaitCommit().then(record);
      else record();
    };
    return {
      trace: {
        id: write.isUntraced ? undefined : id,
        onSessionWait: () => this.#update(tracked, { sessionWait: { endedAt: null } }),
        onSession: () => {
          if (tracked.write.sessionWait) this.#update(tracked, { sessionWait: { endedAt: wallClockMs() } });
        },
        onSend: (link) => {
          tracked.unanswered = { link, sentAt: wallClockMs() };
        },
        onReply: (reply, nodeId) => this.#takeReply(tracked, reply, nodeId),
      },
      acknowledge: (receipt, isUnchanged, writtenKey = key) => {
        const at = wallClockMs();
        const outcome: WriteOutcome = { type: 'acknowledged', at, nodeId: receipt.nodeId };
        if (isUnchanged) outcome.isUnchanged = true;
        else noteKey(writtenKey);
        const settled =
          receipt.index === null && !write.isUntraced
            ? awaitCommit().then(() => this.#commitLastAttempt(tracked))
            : this.#takeReceipt(tracked, receipt, at);
        void settled.then(() => this.#update(tracked, { outcome }));
        return { id, sentAt: write.sentAt, repliedAt: at };
      },
      fail,
      rethrow: (error) => {
        tracked.error = error;
        if (error instanceof ClientError)
          fail(error.outcome === 'definite' ? 'failed' : 'unknown', error.code);
        else fail('unknown', 'FAILED');
        throw error;
      },
    };
  }

  writeFailedBy(error: ClientError): TypedWrite | undefined {
    return this.#tracked.find((each) => each.error === error)?.write;
  }

  takeEvents(events: readonly NodeEvent[]): void {
    for (const { nodeId, at, event } of events) {
      if (event.type !== 'writeAccepted') continue;
      const { traceId, leaderId, index, term, voters } = event;
      const tracked = this.#tracked.find(({ write }) => write.id === traceId);
      const attempt = acceptedAttempt({ nodeId: leaderId || null, at, index, term, voters });
      const route = { nodeId: attempt.nodeId, ...(nodeId !== leaderId && { forwarder: { nodeId } }) };
      if (tracked) this.#updateEntry(tracked, attempt, () => ({ ...route, at, voters }));
    }
  }

  /** Marks the attempt at which a leader has killed itself, if it belongs to a typed write. */
  takeKillPoint({ point, index, term }: KillPointReport): void {
    for (const tracked of this.#tracked) {
      const accepted = tracked.write.attempts.filter((each) => each.type === 'accepted');
      const attempt = accepted.find((each) => each.index === index && each.term === term);
      if (attempt) this.#updateEntry(tracked, attempt, () => ({ killPoint: point }));
    }
  }

  /** Call this when a new cluster begins. */
  clear(): void {
    this.#keepLast(0);
  }

  #keepLast(count: number): void {
    const dropped = this.#tracked.splice(0, this.#tracked.length - count);
    for (const unfollow of dropped.flatMap((each) => each.unfollow)) unfollow();
  }

  #takeStatus(tracked: Tracked, attempt: AcceptedAttempt, status: NodeStatus, fate: EntryFate): void {
    if (isLostIn(status, attempt)) this.#updateEntry(tracked, attempt, () => ({ isLost: true }));
    const key = `${status.nodeId} ${attempt.index} ${attempt.term}`;
    const progress = `${progressKey(status, attempt.index)} ${fate}`;
    if (tracked.progress.get(key) === progress) return;
    tracked.progress.set(key, progress);
    void this.#takeProgress(tracked, attempt, status, fate);
  }

  async #takeProgress(
    tracked: Tracked,
    attempt: AcceptedAttempt,
    status: NodeStatus,
    byPosition: EntryFate,
  ): Promise<void> {
    const { nodeId, raft } = status;
    const isHeld = await this.#readEntry(tracked, attempt, nodeId);
    const fate = byPosition === 'committed' && isHeld === false ? 'replaced' : byPosition;
    if (fate === 'committed' && attempt.forwarder?.nodeId === nodeId)
      this.#updateEntry(tracked, attempt, (known) => ({
        forwarder: { commitTerm: raft.currentTerm, nodeId, ...known.forwarder },
      }));
    // A node that kept a lost entry can still win an election, unless another entry has taken the index.
    const isRestored = attempt.isLost && fate === 'committed' && raft.role === 'leader';
    if (fate && (fate !== attempt.fate || isRestored)) await this.#recordFate(tracked, attempt, fate);
  }

  #takeReply(tracked: Tracked, reply: Reply, nodeId: NodeId | null): void {
    tracked.unanswered = undefined;
    if (reply.status === 'ok' || nodeId === null) return;
    const code = reply.status === 'redirect' ? 'NOT_LEADER' : reply.code;
    const { attempts } = tracked.write;
    const isRepeated = attempts.some(
      (each) => each.type === 'rejected' && each.nodeId === nodeId && each.code === code,
    );
    if (isRepeated || !REJECTION_CODES.includes(code)) return;
    this.#update(tracked, { attempts: [...attempts, { type: 'rejected', nodeId, at: wallClockMs(), code }] });
  }

  async #takeReceipt(tracked: Tracked, { index, term }: Receipt, at: number): Promise<void> {
    const statuses = this.#recorder.view().nodes.flatMap(({ status }) => status ?? []);
    const inTerm = statuses.find(({ raft }) => raft.currentTerm === term && raft.leaderId !== 0);
    const status = inTerm ?? statuses[0];
    if (index === null || term === null || !status || profileOf(status).replyIndex !== 'index') return;
    const leaderId = inTerm?.raft.leaderId ?? null;
    const { voters } = status.raft.configuration;
    const attempt = acceptedAttempt({ nodeId: leaderId, at, index, term, voters });
    // The next command may kill the leader before its next status.
    await this.#recordFate(tracked, attempt, 'committed');
  }

  /** Applies a successful reply that has no log position. */
  async #commitLastAttempt(tracked: Tracked): Promise<void> {
    const attempt = tracked.write.attempts.findLast((each) => each.type === 'accepted');
    if (attempt && attempt.fate === undefined) await this.#recordFate(tracked, attempt, 'committed');
  }

  /** Reads the times of all running nodes first, because one node's times do not explain a commit. */
  async #recordFate(
    tracked: Tracked,
    attempt: AcceptedAttempt,
    fate: NonNullable<AcceptedAttempt['fate']>,
  ): Promise<void> {
    const running = this.#recorder
      .view()
      .nodes.filter(({ process, status }) => status && process.state !== 'paused');
    const reads = running.map(({ process }) => this.#readEntry(tracked, attempt, process.nodeId));
    await Promise.race([Promise.all(reads), sleep(TIMES_WAIT_MS_MAX, { ref: false })]);
    this.#updateEntry(tracked, attempt, (known) => ({
      fate,
      isLost: (fate === 'replaced' && (known.fate === 'committed' || known.isLost)) || undefined,
    }));
    if (fate === 'committed') tracked.onCommit?.();
  }

  /** Records whether the node holds the write, and its times. Resolves to null if the read does not show that. */
  async #readEntry(tracked: Tracked, attempt: AcceptedAttempt, nodeId: NodeId): Promise<boolean | null> {
    const read = await this.#entries.read(nodeId, attempt.index);
    if (!read || attempt.index < read.firstIndex) return null;
    const entry = read.entries.find(({ term }) => term === attempt.term);
    if (entry && mayWrite(entry, tracked.key)) tracked.contents ??= contentsOf(entry);
    const own = entry && contentsOf(entry) === tracked.contents ? entry : undefined;
    this.#updateEntry(tracked, attempt, ({ lives, missingOn }) => {
      const known = lives.find((each) => each.nodeId === nodeId);
      const others = missingOn?.filter((id) => id !== nodeId);
      if (own === undefined) return known || entry ? { missingOn: [...(others ?? []), nodeId].sort() } : {};
      const merged = { nodeId, life: mergeLife(known?.life, own.life) };
      return {
        lives: known ? lives.with(lives.indexOf(known), merged) : [...lives, merged],
        ...(others && { missingOn: others }),
      };
    });
    return entry === undefined ? null : own !== undefined;
  }

  /** Changes the attempt at the log position of `attempt`, which is added if it is new. */
  #updateEntry(
    tracked: Tracked,
    attempt: AcceptedAttempt,
    change: (known: AcceptedAttempt) => Partial<AcceptedAttempt>,
  ): void {
    const isSame = (each: WriteAttempt): each is AcceptedAttempt =>
      each.type === 'accepted' && each.index === attempt.index && each.term === attempt.term;
    const { attempts } = tracked.write;
    if (!attempts.some(isSame) && this.#tracked.includes(tracked)) {
      const unfollow = this.#entries.follow(attempt, (fate, status) =>
        this.#takeStatus(tracked, tracked.write.attempts.find(isSame) ?? attempt, status, fate),
      );
      tracked.unfollow.push(unfollow);
    }
    const all = attempts.some(isSame) ? attempts : [...attempts, attempt];
    const changed = all.map((each) => (isSame(each) ? { ...each, ...change(each) } : each));
    this.#update(tracked, { attempts: changed.sort((a, b) => a.at - b.at) });
  }

  #update(tracked: Tracked, changes: Partial<TypedWrite>): void {
    const write = { ...tracked.write, ...changes };
    const last = write.attempts.at(-1);
    // A definite error for a committed entry is the result of applying it.
    if (write.outcome?.type === 'failed' && last?.type === 'accepted' && last.fate === 'committed')
      write.outcome = { ...write.outcome, type: 'acknowledged', nodeId: null, isUnchanged: true };
    if (!this.#tracked.includes(tracked) || sameJson(write, tracked.write)) return;
    tracked.write = write;
    this.#recorder.add({ type: 'typedWrite', write });
  }
}

function acceptedAttempt(entry: Omit<AcceptedAttempt, 'type' | 'lives'>): AcceptedAttempt {
  return { type: 'accepted', ...entry, lives: [] };
}
