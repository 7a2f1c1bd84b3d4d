// Collects what nodes and clients say, keeps the current ClusterView through the same reducer that the window
// uses, and hands out batches: one a frame, bounded, counting what was thrown away.

import { type Timer, unref } from '../../../engine/client/timer.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { isUndisturbed } from '../../analysis/model/assessment.ts';
import type {
  ClusterBatch,
  ClusterItem,
  ClusterView,
  RateSample,
} from '../../analysis/model/cluster-view.ts';
import { inTime } from '../../analysis/model/recording-line.ts';
import { RateSampler, SAMPLE_INTERVAL_MS } from '../../analysis/reducer/rate-sampler.ts';
import { initialView, reduceBatch } from '../../analysis/reducer/reduce.ts';
import { isRoutine, ROUTINE_MS } from '../../shared/routine-items.ts';
import { WindowQueue } from './window-queue.ts';

const FRAME_MS = 16;
/** Statuses alone wait for those of the other nodes, which come at the same moments. Two rounds of them are one picture. */
const STATUSES_MS = 150;
/**
 * What has no news waits for the batch that the next sample brings about anyway. Each batch costs the window some milliseconds,
 * which is most of what it does while it is idle.
 */
const NO_NEWS_MS = SAMPLE_INTERVAL_MS + 100;
/** Events and samples of one batch; a window cannot tell more apart in a frame, and the feed keeps no more. */
export const BATCH_EVENTS_MAX = 500;

/** A recorder that `continues` the view of another one takes no samples, and receives those of the other. */
type Origin = { clusterId: string; processes: readonly ProcessView[] } | { continues: ClusterView };

export interface RecorderOptions {
  /** Milliseconds since the epoch. */
  now: () => number;
  /** The longest time for which an event waits for its batch. The default is one frame. */
  frameMs?: number;
  /** Fills in the metrics that the nodes do not report. */
  completeSample?: (sample: RateSample, view: ClusterView) => RateSample;
}

type OpenBatch = ClusterBatch & { items: ClusterItem[] };

/** Decides the results. The items that it adds during a review join the batch of the reviewed items. */
export interface Reviewer {
  /** Returns whether a review must follow this item. One follows the last item of a batch in any case. */
  isDecisive(item: ClusterItem): boolean;
  review(view: ClusterView, items: readonly ClusterItem[]): void;
}

/** A second recorder that serves the windows. `take` receives each item that is added to the first. */
interface Diversion {
  recorder: Recorder;
  take(item: ClusterItem): void;
}

export class Recorder {
  reviewer: Reviewer | undefined;
  readonly windows = new WindowQueue();
  readonly #now: () => number;
  readonly #frameMs: number;
  readonly #completeSample: NonNullable<RecorderOptions['completeSample']>;
  readonly #sampler = new RateSampler();
  readonly ownRead: RateSampler['ownRead'] = (read, count) => this.#sampler.ownRead(read, count);
  readonly #listeners = new Set<(batch: ClusterBatch) => void>();
  /** Not null while the windows receive no batches: their view, and the resets that have happened meanwhile. */
  #held: { view: ClusterView; resets: ClusterItem[] } | null = null;
  #diversion: (Diversion & { unsubscribe: () => void }) | null = null;
  #view: ClusterView;
  #items: ClusterItem[] = [];
  /** The batch that is being built, whose items the view already has. Null between two flushes. */
  #batch: OpenBatch | null = null;
  #eventsCount = 0;
  #dropped = 0;
  #frameTimer: Timer | null = null;
  #frameDelayMs = 0;
  readonly #sampleTimer: Timer | null;

  constructor({ now, frameMs = FRAME_MS, completeSample, ...origin }: RecorderOptions & Origin) {
    this.#frameMs = frameMs;
    this.#completeSample = completeSample ?? ((sample) => sample);
    this.#now = now;
    this.#view = 'continues' in origin ? origin.continues : initialView({ ...origin, at: now() });
    this.#sampleTimer =
      'continues' in origin ? null : unref(setInterval(() => this.#sample(), SAMPLE_INTERVAL_MS));
  }

  /** Up to date with everything that was added. */
  view(): ClusterView {
    this.flush();
    return this.#view;
  }

  /** Returns the unsubscribe. */
  subscribe(listener: (batch: ClusterBatch) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** The same for a window: of a batch without news it needs only the last status of each node. */
  subscribeWindow(listener: (batch: ClusterBatch) => void): () => void {
    return this.windows.subscribe(listener);
  }

  /** Sends everything that a failover has deferred to the windows. */
  resumeWindows(): void {
    if (!this.windows.isDeferring) return;
    this.flush();
    this.windows.resume();
  }

  /** Whether the windows receive no batches, as while a sandbox replays its moves. */
  get isHeld(): boolean {
    return this.#held !== null;
  }

  /** Returns the view that the windows have. It differs from `view()` between `hold` and `release`. */
  windowView(): ClusterView {
    return this.#held?.view ?? this.disclosedView();
  }

  /** Returns the current view that the user may see. It differs from `view()` during a diversion. */
  disclosedView(): ClusterView {
    return (this.#diversion?.recorder ?? this).view();
  }

  /** Serves the windows from another recorder, whose sequence must continue this one's. */
  divert(diversion: Diversion): void {
    this.#sendView(diversion.recorder.view(), []);
    const unsubscribe = diversion.recorder.subscribeWindow((batch) => this.windows.send(batch));
    this.#diversion = { ...diversion, unsubscribe };
  }

  /** Sends the current view to the windows, and resumes their batches. */
  endDiversion(): void {
    if (this.#diversion === null) return;
    const view = this.view();
    const sequence = this.disclosedView().sequence + 1;
    this.#diversion.unsubscribe();
    this.#diversion = null;
    this.#view = { ...view, sequence };
    this.#sendView(this.#view, []);
  }

  /** Stops the batches to the windows until `release`. The windows keep their view, or receive `shown` instead. */
  hold(shown?: ClusterView): void {
    this.#held ??= { view: this.view(), resets: [] };
    if (shown === undefined) return;
    this.#held.view = { ...shown, at: this.#now(), sequence: this.#held.view.sequence + 1 };
    this.#sendView(this.#held.view, []);
  }

  /** Applies `changes` to the current view, sends it to the windows, and resumes their batches. */
  release(changes: Partial<ClusterView> = {}): void {
    if (this.#held === null) return;
    const { view, resets } = this.#held;
    this.#view = { ...this.view(), ...changes, at: this.#now(), sequence: view.sequence + 1 };
    this.#held = null;
    this.#sendView(this.#view, resets);
  }

  #sendView(view: ClusterView, resets: readonly ClusterItem[]): void {
    const { sequence, at } = view;
    this.windows.send({ sequence, at, dropped: 0, items: [...resets, { type: 'view', view }] });
  }

  add(said: ClusterItem): void {
    this.#diversion?.take(said);
    const item = said.type === 'event' ? { ...said, event: inTime(said.event, this.#now()) } : said;
    if (item.type === 'status') this.#sampler.status(item.status);
    // The account of faults needs every change.
    if (item.type === 'sample' || (item.type === 'event' && item.event.event.type !== 'faultsChanged')) {
      if (this.#eventsCount < BATCH_EVENTS_MAX) this.#eventsCount += 1;
      else if (!this.#makeRoom()) return;
    }
    if (item.type === 'status') this.#replaceStatus(item.status);
    else this.#items.push(item);
    this.#flushWithin(this.#delayMsOf(item));
  }

  /** Adds a notice to the event log. */
  readonly notice = (text: string, nodeId: NodeId | null, options?: { isNotable: true }): void =>
    this.add({ type: 'userAction', at: this.#now(), text, nodeId, ...options });

  /** Drops one event: the oldest of a pre-vote, or else (false) the one that was to be added. */
  #makeRoom(): boolean {
    this.#dropped += 1;
    const oldest = this.#items.findIndex(isOfPreVote);
    if (oldest !== -1) this.#items.splice(oldest, 1);
    return oldest !== -1;
  }

  #delayMsOf(item: ClusterItem): number {
    if (item.type === 'sample') return NO_NEWS_MS;
    const { workload } = this.#view;
    // The demo load runs for hours, so its counters are sent only as often as a window draws them.
    if (workload.isDemo && workload.running && isRoutine(item, this.#view) && isUndisturbed(this.#view))
      return ROUTINE_MS;
    if (item.type !== 'status') return this.#frameMs;
    const { nodeId, raft } = item.status;
    const known = this.#view.nodes.find(({ process }) => process.nodeId === nodeId)?.status?.raft;
    const isCalm = raft.role === 'leader' || raft.electionElapsedMs * 4 < raft.electionTimeoutMs;
    const isSame = raft.lastIndex === known?.lastIndex && raft.lastApplied === known.lastApplied;
    return isCalm && isSame ? NO_NEWS_MS : STATUSES_MS;
  }

  #flushWithin(delayMs: number): void {
    if (this.#frameTimer !== null && this.#frameDelayMs <= delayMs) return;
    if (this.#frameTimer !== null) clearTimeout(this.#frameTimer);
    this.#frameDelayMs = delayMs;
    this.#frameTimer = setTimeout(() => this.flush(), delayMs);
  }

  /** Sends what is waiting now instead of with the next frame. During a review, it only updates the view. */
  flush(): void {
    if (this.#batch !== null) this.#apply(this.#batch, this.#items.splice(0));
    else if (this.#items.length > 0 || this.#dropped > 0) this.#send(this.#nextBatch());
  }

  /** Applies the waiting items in parts, each followed by the items of its review. */
  #nextBatch(): ClusterBatch {
    const waiting = this.#items.splice(0);
    const items: ClusterItem[] = [];
    const batch = { sequence: this.#view.sequence + 1, at: this.#now(), dropped: this.#dropped, items };
    this.#batch = batch;
    this.#dropped = 0;
    try {
      do {
        const end = waiting.findIndex((item) => this.reviewer?.isDecisive(item));
        const part = waiting.splice(0, end < 0 ? waiting.length : end + 1);
        this.#apply(batch, part);
        this.reviewer?.review(this.#view, part);
        this.flush();
      } while (waiting.length > 0);
    } finally {
      this.#batch = null;
    }
    return batch;
  }

  #apply(batch: OpenBatch, items: readonly ClusterItem[]): void {
    const isFirst = this.#view.sequence < batch.sequence;
    if (!isFirst && items.length === 0) return;
    const before = { ...this.#view, sequence: batch.sequence - 1 };
    this.#view = reduceBatch(before, { ...batch, items, dropped: isFirst ? batch.dropped : 0 });
    batch.items.push(...items);
  }

  #send(batch: ClusterBatch): void {
    if (this.#frameTimer !== null) clearTimeout(this.#frameTimer);
    this.#frameTimer = null;
    this.#eventsCount = 0;
    const hasNews = this.#frameDelayMs < ROUTINE_MS;
    if (this.#held !== null) this.#held.resets.push(...batch.items.filter(({ type }) => type === 'cluster'));
    else if (this.#diversion === null) this.windows.send(hasNews ? batch : withLastStatuses(batch));
    // A subscriber may flush again, so the windows come first. A window reloads its view if a batch is out of order.
    for (const listener of [...this.#listeners]) listener(batch);
  }

  close(): void {
    if (this.#sampleTimer !== null) clearInterval(this.#sampleTimer);
    this.flush();
    this.#listeners.clear();
    this.windows.close();
  }

  /** When the last item is an older status of the same node, the new one replaces it. */
  #replaceStatus(status: NodeStatus): void {
    const last = this.#items.at(-1);
    if (last?.type === 'status' && last.status.nodeId === status.nodeId) this.#items.pop();
    this.#items.push({ type: 'status', status });
  }

  #sample(): void {
    this.flush();
    const sample = this.#sampler.sample(this.#view, this.#now());
    if (sample !== null) this.add({ type: 'sample', sample: this.#completeSample(sample, this.#view) });
  }
}

/** A node that was paused answers hundreds at once, and only the last of them brings an election. */
function isOfPreVote(item: ClusterItem): boolean {
  if (item.type !== 'event') return false;
  const { event } = item.event;
  if (event.type === 'voteCast') return event.preVote;
  return (
    (event.type === 'messageSent' || event.type === 'messageReceived') && event.message.startsWith('PreVote')
  );
}

function withLastStatuses(batch: ClusterBatch): ClusterBatch {
  const last = new Map(
    batch.items.flatMap((item) => (item.type === 'status' ? [[item.status.nodeId, item]] : [])),
  );
  const items = batch.items.filter((item) => item.type !== 'status' || last.get(item.status.nodeId) === item);
  return { ...batch, items };
}
