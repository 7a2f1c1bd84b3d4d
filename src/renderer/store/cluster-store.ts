// The window's copy of the cluster: one ClusterView, into which batches are reduced once a frame. Asks for a new view when
// batches are missing, when too many are waiting, and when none has come for a while.
import { createStore, type StoreApi } from 'zustand/vanilla';
import type { ClusterBatch, ClusterItem, ClusterView, Judgement } from '../../analysis/model/cluster-view.ts';
import type { FindingView } from '../../analysis/model/finding-view.ts';
import { withCommitOnMajority } from '../../analysis/model/log-progress.ts';
import { momentOf, type TimedItem } from '../../analysis/model/recording-line.ts';
import { follows, reduceBatch } from '../../analysis/reducer/reduce.ts';
import { CommandLog } from '../../playback/command-log.ts';
import type { AppInfo, Bridge } from '../../shared/contract.ts';
import { isRoutine, ROUTINE_MS } from '../../shared/routine-items.ts';
import { nameNodes, namesIn } from '../model/text/appearance.ts';
import { browserHost, type FeedHost, FRAME_MS } from './feed-host.ts';
import { FrameQueue } from './frame-queue.ts';
import { motionStore } from './motion-store.ts';

export type Connection =
  | { state: 'connecting' }
  | { state: 'live' }
  /** No answer, and the picture, if there is one, grows old. `since`: milliseconds since the epoch. */
  | { state: 'lost'; since: number; message: string; isTimeout: boolean };

export interface ClusterState {
  connection: Connection;
  /** What the window shows: the cluster as it is, or as it was at `pastAt`. */
  view: ClusterView | null;
  /** Milliseconds since 1970; null: live. */
  pastAt: number | null;
  info: AppInfo | null;
  /** The promise that the cluster has broken by now, whatever is shown. */
  broken: Judgement['broken'];
  /** The findings about live third-party nodes so far, whatever is shown. */
  findings: readonly FindingView[];
}

const NO_FINDINGS: readonly FindingView[] = [];

/** Each item has the time that it has on the tape, however long its batch has waited here. */
type LiveListener = (items: readonly TimedItem[]) => void;
export type ItemsListener = (items: readonly ClusterItem[]) => void;

/** `lately`: what happened in the second before the moment that is shown now. */
export type JumpListener = (lately: readonly ClusterItem[]) => void;

export type WatchItem = Extract<ClusterItem, { type: 'watch' }>;
/** `missed`: batches before these never came, and what watches saw in them is lost. */
export type WatchListener = (items: readonly WatchItem[], missed: boolean) => void;

/** More batches than this between two frames: asking anew is cheaper than catching up. */
export const WAITING_BATCHES_MAX = 200;
/** Lines of watches are gathered for so long. Drawn batch by batch, they could take longer than batches take to come. */
export const WATCHED_MS = 100;
/** Statuses come ten times a second; this long without a word is worth a question. */
export const SILENCE_MS = 1500;
export const ANSWER_WITHIN_MS = 3000;
export const RETRY_MS = 1000;
/** A batch may have been under way so long. */
const CLOCKS_APART_MS = 2000;

class ResponseTimeout extends Error {}

export class ClusterFeed {
  readonly store: StoreApi<ClusterState> = createStore<ClusterState>(() => ({
    connection: { state: 'connecting' },
    view: null,
    pastAt: null,
    info: null,
    broken: null,
    findings: NO_FINDINGS,
  }));
  /** The commands that live third-party nodes have sent since the window opened. */
  readonly commands = new CommandLog();
  /** As it is now, whatever is shown. */
  #live: ClusterView | null = null;
  readonly #bridge: Bridge;
  readonly #host: FeedHost;
  readonly #frames: FrameQueue;
  readonly #listeners = new Set<ItemsListener>();
  readonly #liveListeners = new Set<LiveListener>();
  readonly #jumpListeners = new Set<JumpListener>();
  readonly #watchListeners = new Set<WatchListener>();
  readonly #unsubscribe: () => void;
  #waiting: ClusterBatch[] = [];
  readonly #watched: WatchItem[] = [];
  /** Of the last batch that came, whatever became of it. */
  #receivedSequence = Number.POSITIVE_INFINITY;
  /** The delay of the earliest frame that has been requested; null if there is none. */
  #frameDelayMs: number | null = null;
  #flushedAt = Number.NEGATIVE_INFINITY;
  /** The position to which a redo is shown with motion. */
  #animatedMove: number | null = null;
  #loading = false;
  #disposed = false;
  readonly #missedListeners = new Set<() => void>();
  #heardAt: number;
  /** How far the host's clock is ahead of the window's, when one was set, or its machine was asleep. */
  #aheadMs = 0;
  #cancelWatch = () => {};

  constructor(bridge: Bridge, host: FeedHost = browserHost()) {
    this.#bridge = bridge;
    this.#host = host;
    this.#frames = new FrameQueue({
      motion: motionStore,
      show: (view) => this.#show(view),
      setTimer: (callback, delayMs) => host.setTimer(callback, delayMs),
    });
    this.#heardAt = host.now();
    // Subscribed before the first question, so that no batch falls between the two.
    this.#unsubscribe = bridge.on('cluster:batch', (batch) => this.#receive(batch));
    void this.#reload();
    this.#watch();
  }

  /** Of the cluster as it is now; another one after a reset. Null before the first picture. */
  get clusterId(): string | null {
    return this.#live?.clusterId ?? null;
  }

  /** Of the cluster as it is now, whatever is shown. */
  get liveNodes(): ClusterView['nodes'] {
    return this.#live?.nodes ?? [];
  }

  /** Whether a named client has sent a request to the live cluster, whatever moment is shown. */
  get hasNamedRequests(): boolean {
    return this.#live?.namedRequests !== undefined;
  }

  /** The one that is open, whatever moment is shown. */
  get lesson(): ClusterView['lesson'] {
    return this.#live?.lesson ?? null;
  }

  /** Milliseconds since 1970 on the clock of what is shown. */
  shownTime(): number {
    return this.store.getState().pastAt ?? this.hostTime();
  }

  /** By how much the clock by which the cluster is recorded is ahead of the window's. */
  get aheadMs(): number {
    return this.#aheadMs;
  }

  /** Now, in milliseconds since 1970 on the clock by which the cluster is recorded. */
  hostTime(): number {
    return this.#host.now() + this.#aheadMs;
  }

  /**
   * Shows the past; the cluster goes on meanwhile. `items`: what has happened since the picture that was shown
   * before, which was shortly before it.
   */
  showPast(view: ClusterView, at: number, items: readonly ClusterItem[]): void {
    this.store.setState({ view, pastAt: at });
    if (items.length > 0) this.#hand(items);
  }

  /** The same for any other moment. `lately`: what happened in the second before it. */
  jumpTo(view: ClusterView, at: number, lately: readonly ClusterItem[]): void {
    this.store.setState({ view, pastAt: at });
    for (const listener of this.#jumpListeners) listener(lately);
  }

  showLive(): void {
    if (this.store.getState().pastAt === null) return;
    if (this.#live !== null) nameNodes(namesIn(this.#live));
    this.store.setState({ view: this.#live && toShow(this.#live), pastAt: null });
    for (const listener of this.#jumpListeners) listener([]);
  }

  /** Called when another moment is shown. Animations of the one before must end. Returns the unsubscribe. */
  onJump(listener: JumpListener): () => void {
    this.#jumpListeners.add(listener);
    return () => this.#jumpListeners.delete(listener);
  }

  /** Whatever happens now, also while the past is shown. Returns the unsubscribe. */
  onLiveItems(listener: LiveListener): () => void {
    this.#liveListeners.add(listener);
    return () => this.#liveListeners.delete(listener);
  }

  /** Called when batches were missed, so that listeners do not know everything that happened. Returns the unsubscribe. */
  onMissed(listener: () => void): () => void {
    this.#missedListeners.add(listener);
    return () => this.#missedListeners.delete(listener);
  }

  /** What happens in the picture that is shown, in order. Returns the unsubscribe. */
  onItems(listener: ItemsListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Called with the lines of watches soon after they arrive. They are not part of the view, so they would be lost with batches that a new
   * view replaces. Returns the unsubscribe.
   */
  onWatched(listener: WatchListener): () => void {
    this.#watchListeners.add(listener);
    return () => this.#watchListeners.delete(listener);
  }

  /** Runs `work`, which makes several sandbox moves, and shows their concurrent messages moving together. */
  showTogether<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#frames.gather(async () => {
      const result = await work();
      // The last batch can arrive just after the reply.
      await new Promise<void>((resolve) => this.#host.setTimer(resolve, FRAME_MS));
      this.#flush();
      return result;
    });
  }

  /** Runs `work`, during which a jump to the position `move` is shown with the motion of a new move. */
  showAsMove<Result>(move: number, work: () => Promise<Result>): Promise<Result> {
    this.#animatedMove = move;
    return work().finally(() => {
      this.#animatedMove = null;
    });
  }

  /** Ends the subscription and all timers. */
  dispose(): void {
    this.#disposed = true;
    this.#unsubscribe();
    this.#cancelWatch();
    this.#frames.dispose();
    this.#listeners.clear();
    this.#liveListeners.clear();
    this.#jumpListeners.clear();
    this.#missedListeners.clear();
    this.#watchListeners.clear();
  }

  #receive(batch: ClusterBatch): void {
    this.#heardAt = this.#host.now();
    const aheadMs = batch.at - this.#heardAt;
    this.#aheadMs = Math.abs(aheadMs) < CLOCKS_APART_MS ? 0 : aheadMs;
    this.#tellWatches(batch);
    for (const item of batch.items) this.commands.add(item);
    if (this.#waiting.length >= WAITING_BATCHES_MAX) {
      this.#waiting = [];
      void this.#reload();
    }
    this.#waiting.push(batch);
    const canWait = batch.items.every((item) => isRoutine(item, this.#live));
    this.#askFrame(
      canWait ? Math.min(ROUTINE_MS, Math.max(0, this.#flushedAt + ROUTINE_MS - this.#heardAt)) : 0,
    );
  }

  #tellWatches({ sequence, items }: ClusterBatch): void {
    const missed = sequence > this.#receivedSequence + 1;
    this.#receivedSequence = sequence;
    if (missed) {
      this.#handWatched();
      for (const listener of this.#watchListeners) listener([], true);
    }
    const wasEmpty = this.#watched.length === 0;
    this.#watched.push(...items.filter((item) => item.type === 'watch'));
    if (wasEmpty && this.#watched.length > 0) this.#host.setTimer(() => this.#handWatched(), WATCHED_MS);
  }

  #handWatched(): void {
    const watched = this.#watched.splice(0);
    if (watched.length > 0) for (const listener of this.#watchListeners) listener(watched, false);
  }

  #askFrame(delayMs = 0): void {
    if (this.#frameDelayMs === 0 || (this.#frameDelayMs !== null && delayMs > 0)) return;
    this.#frameDelayMs = delayMs;
    this.#host.requestFrame(() => {
      this.#frameDelayMs = null;
      this.#flushedAt = this.#host.now();
      this.#flush();
    }, delayMs);
  }

  #flush(): void {
    const view = this.#live;
    if (this.#disposed || this.#loading || view === null) return;
    const batches = this.#waiting;
    this.#waiting = [];
    let next = view;
    const items: ClusterItem[] = [];
    const timed: TimedItem[] = [];
    for (const [position, batch] of batches.entries()) {
      if (batch.sequence <= next.sequence) continue;
      if (!follows(next, batch)) {
        this.#waiting = batches.slice(position);
        void this.#reload();
        break;
      }
      const previous = next;
      next = reduceBatch(next, batch);
      if (batch.items.at(-1)?.type === 'view')
        this.#keep(next, next.step?.moves?.count !== this.#animatedMove);
      else if (next.step !== previous.step) this.#keep(next);
      items.push(...batch.items);
      for (const item of batch.items) timed.push({ at: momentOf(item, batch.at), item });
    }
    if (next !== this.#live) this.#keep(next);
    if (items.length === 0) return;
    for (const listener of this.#liveListeners) listener(timed);
    const replaced = items.findLastIndex(({ type }) => type === 'view');
    // An undo or a redo sends only its result, so running animations and collected items no longer apply.
    if (replaced !== -1) for (const listener of this.#missedListeners) listener();
    if (this.store.getState().pastAt !== null) return;
    if (replaced !== -1) for (const listener of this.#jumpListeners) listener([]);
    this.#hand(items.slice(replaced + 1));
  }

  #hand(items: readonly ClusterItem[]): void {
    for (const listener of this.#listeners) listener(items);
  }

  #keep(live: ClusterView, isJump = false): void {
    this.#live = live;
    if (isJump || !this.#host.hasMotion || this.store.getState().pastAt !== null) this.#frames.jump(live);
    else this.#frames.push(live);
  }

  #show(live: ClusterView): void {
    const connection = { state: 'live' } as const;
    const isLive = this.store.getState().pastAt === null;
    if (isLive) nameNodes(namesIn(live));
    const broken = live.judgement?.broken ?? null;
    const findings = live.judgement?.findings ?? NO_FINDINGS;
    const shown = this.store.getState();
    if (isLive) this.store.setState({ view: toShow(live), connection, broken, findings });
    // While the past is shown, the store changes only with these three.
    else if (shown.connection.state !== 'live' || shown.broken !== broken || shown.findings !== findings)
      this.store.setState({ connection, broken, findings });
  }

  async #reload(): Promise<void> {
    if (this.#loading || this.#disposed) return;
    this.#loading = true;
    try {
      const [view, info] = await this.#ask();
      if (this.#disposed) return;
      this.#heardAt = this.#host.now();
      this.#waiting = this.#waiting.filter(({ sequence }) => sequence > view.sequence);
      const wasLost = this.store.getState().connection.state === 'lost';
      const hasMissed = wasLost || (this.#live !== null && this.#live.sequence < view.sequence);
      this.store.setState({ info });
      this.#keep(view, wasLost);
      if (hasMissed) for (const listener of this.#missedListeners) listener();
    } catch (error) {
      if (!this.#disposed) this.#lose(error);
    } finally {
      this.#loading = false;
    }
    if (this.#waiting.length > 0) this.#askFrame();
  }

  #ask(): Promise<[ClusterView, AppInfo]> {
    const answer = Promise.all([
      this.#bridge.call('cluster:view', undefined),
      this.#bridge.call('app:info', undefined),
    ]);
    return new Promise((resolve, reject) => {
      const late = () => reject(new ResponseTimeout('The backend did not respond within 3 seconds.'));
      const cancel = this.#host.setTimer(late, ANSWER_WITHIN_MS);
      answer.then(resolve, reject).finally(cancel);
    });
  }

  #lose(error: unknown): void {
    const message = error instanceof Error ? error.message : String(error);
    const { connection } = this.store.getState();
    // A browser delays a connection after failed ones, so a timeout must not replace their error.
    if (connection.state === 'lost' && error instanceof ResponseTimeout) return;
    const since = connection.state === 'lost' ? connection.since : this.#heardAt;
    this.store.setState({
      connection: { state: 'lost', since, message, isTimeout: error instanceof ResponseTimeout },
    });
  }

  /** Dead nodes say nothing, so silence alone proves nothing: ask. */
  #watch(): void {
    this.#cancelWatch = this.#host.setTimer(() => {
      const silent = this.#host.now() - this.#heardAt >= SILENCE_MS;
      const { connection } = this.store.getState();
      if (silent || this.#live === null || connection.state === 'lost') void this.#reload();
      this.#watch();
    }, RETRY_MS);
  }
}

function toShow(live: ClusterView): ClusterView {
  const nodes = withCommitOnMajority(live.nodes);
  return nodes === live.nodes ? live : { ...live, nodes };
}
