// The state of Play, which makes the sandbox's due moves in order.
import { create } from 'zustand';

interface PlayState {
  /** Identifies the running loop. Null while paused. */
  run: symbol | null;
  /** The wait for the move after move `count`, which is due at the virtual time `toMs`. */
  wait: { count: number; toMs: number; durationMs: number } | null;
}

export const usePlayState = create<PlayState>(() => ({ run: null, wait: null }));

export function useIsPlaying(): boolean {
  return usePlayState(({ run }) => run !== null);
}

export function pause(): void {
  usePlayState.setState({ run: null, wait: null });
}
