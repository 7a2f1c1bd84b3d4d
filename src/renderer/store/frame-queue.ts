// Plays the views of step mode in order. Each frame has two phases: the messages that it no longer holds travel to
// their receivers, and then the frame is shown and its new messages leave their senders.
import type { StoreApi } from 'zustand/vanilla';
import type { HeldMessage } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { mergeConcurrent, withMergedOutcomes } from './concurrent-frames.ts';
import type { Fate, MotionState } from './motion-store.ts';

export const ARRIVE_MS = 520;
export const DEPART_MS = 340;
/** With more frames waiting, the oldest are shown without motion. */
export const FRAMES_MAX = 96;
/** Motion is twice as fast when this many frames are waiting. */
const HURRY_FRAMES = 24;

interface FrameQueueOptions {
  motion: StoreApi<MotionState>;
  show: (view: ClusterView) => void;
  /** Returns a function that cancels the timer. */
  setTimer: (callback: () => void, delayMs: number) => () => void;
}

export class FrameQueue {
  readonly #options: FrameQueueOptions;
  readonly #unsubscribe: () => void;
  #frames: ClusterView[] = [];
  #shown: ClusterView | null = null;
  #latest: ClusterView | null = null;
  /** Null while nothing is playing. */
  #cancelTimer: (() => void) | null = null;
  /** The number of calls of `gather` in progress. */
  #gathering = 0;
  /** The last frame that `gather` produced. */
  #merged: ClusterView | undefined;

  constructor(options: FrameQueueOptions) {
    this.#options = options;
    this.#unsubscribe = options.motion.subscribe(({ isPlaying }) => {
      if (!isPlaying && this.#cancelTimer !== null && this.#latest !== null) this.#skipTo(this.#latest);
    });
  }

  /** Takes the view after each batch. A view is a frame if its `step` has changed. */
  push(view: ClusterView): void {
    const previous = this.#latest;
    const isBack = (view.lesson?.step ?? Infinity) < (previous?.lesson?.step ?? 0);
    // The programs of a lab keep running, so their picture must not fall behind.
    if (previous?.step === undefined || view.step === undefined || view.step.holds !== undefined || isBack) {
      this.jump(view);
      return;
    }
    this.#latest = view;
    if (view.step !== previous.step) this.#frames.push(view);
    if (this.#frames.length > FRAMES_MAX) {
      this.#stop();
      this.#show(this.#frames.shift() ?? view);
    }
    if (this.#cancelTimer === null && this.#gathering === 0) this.#next();
  }

  /** Holds back the frames that arrive during `work`, and then moves their concurrent messages together. */
  async gather<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#gathering += 1;
    try {
      return await work();
    } finally {
      this.#gathering -= 1;
      if (this.#gathering === 0 && this.#cancelTimer === null && this.#shown !== null) {
        this.#frames = mergeConcurrent(this.#shown, this.#frames);
        const count = this.#latest?.step?.moves?.count;
        this.#merged = this.#frames.find(({ step }) => step?.moves?.count === count);
        this.#next();
      }
    }
  }

  /** Discards the waiting frames and shows `view` now. */
  jump(view: ClusterView): void {
    this.#merged = undefined;
    this.#skipTo(view);
  }

  #skipTo(view: ClusterView): void {
    this.#stop();
    this.#frames = [];
    this.#latest = view;
    this.#shown = view;
    this.#options.show(withMergedOutcomes(view, this.#merged));
    this.#rest();
  }

  dispose(): void {
    this.#unsubscribe();
    this.#shown = null;
    this.#stop();
    this.#rest();
  }

  #next(): void {
    this.#stop();
    while (this.#cancelTimer === null) {
      const [frame] = this.#frames;
      if (frame === undefined) {
        // In the middle of a round, a node has already reported the effect of a message that is still on its link.
        if (this.#latest !== null && this.#latest.step?.isMoving !== true) this.#show(this.#latest);
        this.#rest();
        return;
      }
      const leaving = fatesOf(this.#shown, frame);
      if (leaving.size === 0) this.#arrive(frame);
      else
        this.#play(leaving, ARRIVE_MS, () => {
          this.#arrive(frame);
          if (this.#cancelTimer === null) this.#next();
        });
    }
  }

  #arrive(frame: ClusterView): void {
    const before = this.#shown;
    this.#stop();
    this.#frames.shift();
    this.#show(frame);
    const sent = without(heldIn(frame), before?.clusterId === frame.clusterId ? heldIn(before) : []);
    const action = frame.step?.action;
    // A move without messages, such as a kill, stays on screen for one phase before the next move begins.
    if (sent.length > 0 || (action !== undefined && action !== before?.step?.action))
      this.#play(new Map(sent.map(({ id }) => [id, 'sent'])), DEPART_MS, () => this.#next());
  }

  #play(messages: ReadonlyMap<number, Fate | 'sent'>, baseMs: number, then: () => void): void {
    const { motion, setTimer } = this.#options;
    const hurry = 1 + Math.max(0, this.#frames.length - 1) / HURRY_FRAMES;
    const durationMs = baseMs / motion.getState().speed / hurry;
    this.#cancelTimer = setTimer(then, durationMs);
    motion.setState({ isPlaying: true, phase: { durationMs, messages } });
  }

  #show(view: ClusterView): void {
    if (view === this.#shown) return;
    this.#shown = view;
    this.#options.show(withMergedOutcomes(view, this.#merged));
  }

  #stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  #rest(): void {
    const { motion } = this.#options;
    const { isPlaying, phase } = motion.getState();
    if (isPlaying || phase !== null) motion.setState({ isPlaying: false, phase: null });
  }
}

function heldIn(view: ClusterView | null): readonly HeldMessage[] {
  return view?.step?.held ?? [];
}

function without(messages: readonly HeldMessage[], others: readonly HeldMessage[]): HeldMessage[] {
  const ids = new Set(others.map(({ id }) => id));
  return messages.filter(({ id }) => !ids.has(id));
}

/** Returns what happens to the messages that `frame` no longer holds. A reset removes them without motion. */
function fatesOf(shown: ClusterView | null, frame: ClusterView): Map<number, Fate> {
  if (shown?.clusterId !== frame.clusterId) return new Map();
  return new Map(
    without(heldIn(shown), heldIn(frame)).map(({ id }) => {
      const outcome = frame.step?.outcomes.find(({ message }) => message?.id === id);
      if (outcome === undefined) return [id, 'dropped'];
      return [id, outcome.effect?.kind === 'lost' ? 'lost' : 'delivered'];
    }),
  );
}
