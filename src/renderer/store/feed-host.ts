// The clock and timers that a ClusterFeed uses.

export const FRAME_MS = 16;

/** The window's clock and frames, so that tests can turn them by hand. */
export interface FeedHost {
  /** Runs `callback` in the next frame, or after `delayMs` if that is later. */
  requestFrame(callback: () => void, delayMs: number): void;
  /** Returns the cancel. */
  setTimer(callback: () => void, delayMs: number): () => void;
  now(): number;
  /** Whether the moves of step mode are played. Otherwise their results are shown at once. */
  hasMotion?: boolean;
}

export function browserHost(): FeedHost {
  return {
    // A timer, because the browser would draw a whole frame for each call, though an idle window mostly stays as it is.
    requestFrame: (callback, delayMs) =>
      void setTimeout(callback, Math.max(delayMs, document.hidden ? 200 : FRAME_MS)),
    setTimer: (callback, delayMs) => {
      const timer = setTimeout(callback, delayMs);
      return () => clearTimeout(timer);
    },
    now: () => Date.now(),
    hasMotion: true,
  };
}
