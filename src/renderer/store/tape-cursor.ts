// Decides which moment the whole window shows: live, or a moment of the past, which is read from the tape. The cluster goes on
// meanwhile.
import { createStore, type StoreApi } from 'zustand/vanilla';
import type { NodeView } from '../../analysis/model/cluster-view.ts';
import { brokenLinkOf } from '../../analysis/model/finding-view.ts';
import type { TimedItem } from '../../analysis/model/recording-line.ts';
import {
  firstLedAt,
  type Outline,
  OutlineBuilder,
  type OutlineGap,
  type OutlineMark,
} from '../../analysis/timeline/outline.ts';
import type { Bridge } from '../../shared/contract.ts';
import { afterFirstElection, beginOf, failoversAt } from '../model/playback/failovers-at.ts';
import { nodesAt } from '../model/playback/logs-at.ts';
import { type Edges, edgesOf, LIVE_RANGE, revealing, type TimeRange } from '../model/playback/time-range.ts';
import { nameNodes } from '../model/text/appearance.ts';
import { setClockOrigin } from '../model/text/format.ts';
import { AROUND_MS, type CachedChunk, ChunkCache, type TapeSource } from './chunk-cache.ts';
import type { ClusterFeed } from './cluster-store.ts';
import type { Recording } from './recording.ts';

/** The tape that the host of the live cluster keeps. */
export function hostTape(bridge: Bridge): TapeSource {
  return {
    outline: () => bridge.call('tape:outline', undefined),
    chunk: (at) => bridge.call('tape:chunk', { at }),
  };
}

export interface TapeState {
  /** Null until it is known. */
  outline: Outline | null;
  /** Milliseconds since 1970; null: live. */
  at: number | null;
  /** How fast it plays. 1 is as fast as it happened. */
  speed: number;
  plays: boolean;
  /** How many stretches were shown slowly. */
  replays: number;
  /** The range of the slow replay that is playing or paused. Null once the cursor has reached its end or left it. */
  replay: Edges | null;
  /** Why the past cannot be shown; null while it can. */
  failure: string | null;
  /** What the timeline shows. */
  range: TimeRange;
  /** Shown in place of the live cluster; null: none. */
  recording: Recording | null;
  /** Rises when `recording` changes. As a React key, it discards the components' state of the previous source. */
  sourceNumber: number;
  /** False: there is no cluster, only the recording. */
  hasLive: boolean;
  /** Whether the live cluster has requests of other programs. */
  hasLiveRequests: boolean;
}

/** The window's frames, so that tests can turn them by hand. `now`: milliseconds that only rise. */
export interface CursorHost {
  now(): number;
  requestFrame(callback: () => void): void;
}

/** Shorter steps of the cursor count as playing: what happened in between is animated. */
const STEP_MS = 2000;
/** Playing so close behind the present reads the newest part of the tape again and again, and shows the same. */
const NEAR_NOW_MS = 1000;
/** A part of the timeline that ends so near now, as a share of its length, ends with now. */
const NEAR_NOW_SHARE = 0.04;
/** After a jump, animations begin with what happened in this time before the new moment. */
const LATELY_MS = 1000;
/** False while a recording is shown, which cannot be changed. */
export const showsOwnCluster = ({ hasLive, recording }: TapeState) => hasLive && recording === null;

export const SPEEDS = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10] as const;
const SPEED_START = 0.1;
/** The playing time before the first event of a replay, or before the first failover of a built-in recording. */
const LEAD_IN_MS = 1000;
/** A slow replay takes about so long. */
const REPLAY_MS = 20_000;

export class TapeCursor {
  readonly store: StoreApi<TapeState> = createStore<TapeState>(() => ({
    ...{ outline: null, at: null, speed: SPEED_START, plays: false, replays: 0, failure: null },
    ...{ range: LIVE_RANGE, recording: null, hasLive: true },
    replay: null,
    sourceNumber: 0,
    hasLiveRequests: false,
  }));
  readonly #recorded: ChunkCache;
  /** Those of the recording that is shown, or else `#recorded`. */
  #chunks: ChunkCache;
  readonly #source: TapeSource;
  readonly #feed: ClusterFeed;
  readonly #host: CursorHost;
  readonly #unsubscribes: readonly (() => void)[];
  #outline: OutlineBuilder | null = null;
  /** The moment that was asked for last and is not shown yet, in milliseconds since 1970. */
  #target: number | null = null;
  #reading: Promise<void> | null = null;
  #expected: Promise<void> | null = null;
  #shownAt: number | null = null;
  /** The range to come back to. */
  #liveRange = LIVE_RANGE;
  /** The range that the timeline has drawn, or null while it is hidden. */
  #drawnEdges: Edges | null = null;
  /** Rises with each start, so that frames of an earlier one end. */
  #run = 0;

  constructor(source: TapeSource, feed: ClusterFeed, host: CursorHost = browserHost()) {
    this.#source = source;
    this.#recorded = new ChunkCache(source, () => feed.hostTime());
    this.#chunks = this.#recorded;
    this.#feed = feed;
    this.#host = host;
    this.#unsubscribes = [
      feed.onLiveItems((items) => this.#goOn(items)),
      feed.onMissed(() => {
        // The reveal of a hidden cause replaces a part of the recording.
        this.#recorded.forget();
        void this.loadOutline();
      }),
    ];
    void this.loadOutline();
  }

  dispose(): void {
    for (const unsubscribe of this.#unsubscribes) unsubscribe();
    this.#target = null;
    this.pause();
  }

  async loadOutline(): Promise<void> {
    try {
      const outline = await this.#source.outline();
      this.#outline = new OutlineBuilder(outline);
      this.store.setState({ hasLiveRequests: outline.hasRequests === true });
      this.#tell(this.#outline);
    } catch (error) {
      this.store.setState({ failure: wordsOf(error) });
    }
  }

  /** All that can be shown, in milliseconds since 1970. */
  edges(): Edges {
    const { recording } = this.store.getState();
    if (recording !== null) return recording.all;
    const to = this.#feed.hostTime();
    return { from: this.store.getState().outline?.from ?? to, to };
  }

  /** Returns the range that the timeline shows. It can end before now, because an idle timeline does not advance. */
  visibleEdges(): Edges {
    return this.#drawnEdges ?? edgesOf(this.store.getState().range, this.edges());
  }

  setDrawnEdges(edges: Edges | null): void {
    this.#drawnEdges = edges;
  }

  /** Shows this moment, or the nearest there is. Milliseconds since 1970. */
  goTo(at: number): Promise<void> {
    const tape = this.edges();
    const wanted = Math.min(tape.to, Math.max(tape.from, at));
    const { at: before, range, replay } = this.store.getState();
    if (before === null) this.#liveRange = { ...range, to: null };
    if (replay !== null && (wanted < replay.from || wanted >= Math.min(replay.to, tape.to)))
      this.store.setState({ replay: null });
    this.#target = wanted;
    // What is looked at stands still while the cluster goes on.
    const { from, to } = edgesOf(range, tape);
    const still = range.to === null ? { spanMs: to - from, to } : range;
    this.store.setState({ at: wanted, range: revealing(still, wanted, tape) });
    const known = this.#chunks.known(wanted);
    if (known !== undefined) {
      this.#show(known, wanted);
      return Promise.resolve();
    }
    this.#reading ??= this.#readTarget().finally(() => {
      this.#reading = null;
    });
    return this.#reading;
  }

  /** The user may go to this moment next: it is read now, unless something else is being read. */
  expect(at: number): void {
    if (this.#expected !== null || this.#reading !== null) return;
    const done = () => {
      this.#expected = null;
    };
    // What cannot be read is said when it is asked for.
    this.#expected = this.#chunks.read(at).then(done, done);
  }

  /** Shows a recording where something went wrong, or at its first election (before it with `hasLeadIn`), until `live`. */
  async open(recording: Recording, { hasLeadIn = false } = {}): Promise<void> {
    const { from, to, spans } = recording.all;
    const { at, range, sourceNumber } = this.store.getState();
    if (at === null) this.#liveRange = { ...range, to: null };
    this.pause();
    this.#shownAt = null;
    nameNodes(recording.names);
    setClockOrigin(recording.isTest ? recording.startedAt : null);
    this.#chunks = new ChunkCache(recording, () => this.#feed.hostTime());
    const spanMs = Math.max(100, to - from);
    const whole = { spanMs, to: from + spanMs };
    // Before it there is little to see.
    const lines = recording.lesson?.lines ?? [];
    const failed = lines.find((line) => line.kind === 'expected' && !line.held);
    const [gap] = recording.all.gaps;
    const leadIn = hasLeadIn && gap ? Math.max(from, beginOf(gap, spans) - LEAD_IN_MS * SPEED_START) : null;
    const incident = leadIn ?? (recording.isThirdParty ? null : afterFirstElection(recording.all));
    const begin =
      failed?.at ??
      brokenLinkOf(recording.diagnosis)?.at ??
      recording.findings?.find(({ isHint }) => !isHint)?.at ??
      recording.verdict?.shows?.to ??
      recording.broken?.to ??
      (recording.outcome !== undefined && recording.outcome.result !== 'passed' ? to : undefined) ??
      incident ??
      firstLedAt(spans) ??
      from;
    this.store.setState({
      recording,
      sourceNumber: sourceNumber + 1,
      at: begin,
      outline: recording.all,
      range: whole,
      speed: SPEED_START,
      replay: null,
    });
    await this.goTo(begin);
  }

  /** Back to what happens now. */
  live(): void {
    const { at, hasLive, range } = this.store.getState();
    if (!hasLive) return;
    if (at === null) {
      this.store.setState({ range: { ...range, to: null } });
      return;
    }
    this.#target = null;
    this.#shownAt = null;
    this.#chunks = this.#recorded;
    setClockOrigin(null);
    this.pause();
    this.store.setState(({ recording, sourceNumber }) => ({
      at: null,
      failure: null,
      range: this.#liveRange,
      recording: null,
      sourceNumber: recording === null ? sourceNumber : sourceNumber + 1,
      replay: null,
    }));
    if (this.#outline !== null) this.#tell(this.#outline);
    this.#feed.showLive();
  }

  /** What happened between two moments, whatever is shown. Throws when it cannot be read. */
  itemsBetween(from: number, to: number): Promise<TimedItem[]> {
    return this.#chunks.items(from, to);
  }

  /** Shows another part of the tape in the timeline. While live, one that reaches now goes on with it. */
  showRange(range: TimeRange): void {
    const { at, range: before } = this.store.getState();
    const now = this.edges().to;
    const to = range.to ?? now;
    const comesBack = before.to !== null && to > before.to && to >= now - NEAR_NOW_SHARE * range.spanMs;
    this.store.setState({ range: at === null && (comesBack || to >= now) ? { ...range, to: null } : range });
  }

  /** Plays the past up to the end of the current replay, or else up to the present. A `speed` of 1 is real time. */
  play(speed: number): void {
    const isLive = this.store.getState().at === null;
    this.store.setState({ speed, plays: !isLive });
    if (isLive) return;
    this.#run += 1;
    this.#frame({ run: this.#run, before: this.#host.now() });
  }

  pause(): void {
    this.#run += 1;
    this.store.setState({ plays: false });
  }

  /** Replays the time between two moments in slow motion, and then pauses. */
  async replaySlowly({ from, to }: Edges): Promise<void> {
    const room = Math.max(20, (to - from) * 0.15);
    const spanMs = to - from + 2 * room;
    const slowest = SPEEDS[0];
    const speed = SPEEDS.findLast((each) => each <= 1 && spanMs / each >= REPLAY_MS) ?? slowest;
    const replay = { from: from - Math.min(room, LEAD_IN_MS * speed), to: to + room };
    this.pause();
    // The replay counts as playing while its first moment is read, so that the user can already pause it.
    this.store.setState({ replay, speed, plays: true });
    await this.goTo(replay.from);
    const { at, plays } = this.store.getState();
    if (at === null) return;
    if (at > to) {
      this.pause();
      return this.store.setState({ replay: null, failure: 'The recording no longer covers that time.' });
    }
    this.showRange({ spanMs: spanMs * 1.1, to: replay.to + spanMs * 0.05 });
    this.store.setState(({ replays }) => ({ replays: replays + 1 }));
    if (plays) this.play(speed);
  }

  /** Shows a failover slowly, from where its old leader still led. */
  replayFailover(gap: OutlineGap): Promise<void> {
    const { outline } = this.store.getState();
    return this.replaySlowly({ from: beginOf(gap, outline?.spans ?? []), to: gap.to ?? this.edges().to });
  }

  /** To the next mark (1) or the one before (-1) that `fits`; stays where there is none. */
  step(direction: 1 | -1, fits: (mark: OutlineMark) => boolean = () => true): void {
    const { at, outline } = this.store.getState();
    const marks = (outline?.marks ?? []).filter(fits).sort((left, right) => left.at - right.at);
    const now = at ?? Number.POSITIVE_INFINITY;
    const mark =
      direction === 1 ? marks.find((other) => other.at > now) : marks.findLast((other) => other.at < now);
    this.pause();
    if (mark !== undefined) void this.goTo(mark.at);
  }

  #frame({ run, before }: { run: number; before: number }): void {
    this.#host.requestFrame(() => {
      const { at, speed, replay } = this.store.getState();
      if (run !== this.#run || at === null) return;
      const until = replay?.to ?? Number.POSITIVE_INFINITY;
      const now = this.#host.now();
      const end = this.edges().to;
      const next = Math.min(until, end, at + (now - before) * speed);
      const isNow = next === end || (speed >= 1 && next > end - NEAR_NOW_MS);
      if (isNow && this.store.getState().recording === null) return this.live();
      if (next === end || next === until) this.pause();
      void this.goTo(next).then(() => this.#frame({ run, before: now }));
    });
  }

  /** Reads one chunk at a time. While the user drags, only the newest target is read next. */
  async #readTarget(): Promise<void> {
    // Most likely it is the same chunk.
    if (this.#expected !== null) await this.#expected;
    while (this.#target !== null) {
      const at = this.#target;
      try {
        const chunk = await this.#chunks.read(at);
        // A jump does not wait for the files beside its own. A step does, or logs would shrink for a frame.
        const isShown = this.#target === at && !this.#isStep(at);
        if (isShown) this.#show(chunk, at);
        const knowsMore = this.#target === at && (await this.#chunks.readAround(chunk, at));
        if (this.#target !== at) continue;
        if (knowsMore || !isShown) this.#show(chunk, at);
      } catch (error) {
        if (this.#target !== at) continue;
        this.pause();
        this.store.setState({ failure: wordsOf(error) });
      }
      return;
    }
  }

  #goOn(items: readonly TimedItem[]): void {
    const last = items.findLast(({ item }) => item.type === 'firstRequest' || item.type === 'cluster');
    if (last !== undefined) this.store.setState({ hasLiveRequests: last.item.type === 'firstRequest' });
    const outline = this.#outline;
    if (outline === null) return;
    const { version } = outline;
    for (const { at, item } of items) {
      outline.add(item, at);
      if (item.type !== 'cluster' || item.keepsRecording) continue;
      // The tape of the former one is gone with its data.
      this.#recorded.forget();
      this.#forgetBefore(at);
      if (this.store.getState().recording === null) this.live();
    }
    if (outline.version !== version) this.#tell(outline);
  }

  /** The tape does not reach back so far any more. */
  #forgetBefore(at: number): void {
    this.#outline?.forgetBefore(at);
    if (this.#outline !== null) this.#tell(this.#outline);
  }

  #tell(outline: OutlineBuilder): void {
    if (this.store.getState().recording === null) this.store.setState({ outline: outline.outline() });
  }

  #isStep(at: number): boolean {
    const before = this.#shownAt;
    return before !== null && at >= before && at - before < STEP_MS;
  }

  #show(chunk: Readonly<CachedChunk>, wanted: number): void {
    const at = Math.max(chunk.from, wanted);
    if (at !== wanted) {
      // The tape has a gap, or does not reach back so far any more.
      this.store.setState(({ range }) => ({ at, range: revealing(range, at, this.edges()) }));
      if (this.#chunks === this.#recorded) void this.loadOutline();
    }
    const before = this.#isStep(at) ? this.#shownAt : null;
    this.#shownAt = at;
    const { failure, recording, outline } = this.store.getState();
    if (failure !== null) this.store.setState({ failure: null });
    // The live cluster, which is shown until now, has named its own again.
    if (recording !== null) nameNodes(recording.names);
    const picture = this.#chunks.viewAt(chunk, at);
    const view = {
      ...picture,
      nodes: nodesAt(picture.nodes, this.#itemsAround(picture.nodes, at), at),
      failovers: failoversAt(picture.failovers, outline?.gaps ?? [], at),
    };
    const happened = this.#chunks.between(before ?? at - LATELY_MS, at).map(({ item }) => item);
    if (before !== null) this.#feed.showPast(view, at, happened);
    else this.#feed.jumpTo(view, at, happened);
  }

  /** What tells how far the logs had come: nodes say it a little later, and paused ones said it last before their pause. */
  #itemsAround(nodes: readonly NodeView[], at: number): TimedItem[] {
    const paused = nodes.flatMap(({ process, status }) =>
      process.state === 'paused' && status !== null ? status.at : [],
    );
    const items = [at, ...paused].flatMap((moment) =>
      this.#chunks.between(moment - AROUND_MS, moment + AROUND_MS),
    );
    return [...new Set(items)];
  }
}

function wordsOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

function browserHost(): CursorHost {
  return {
    now: () => performance.now(),
    requestFrame: (callback) => void requestAnimationFrame(callback),
  };
}
