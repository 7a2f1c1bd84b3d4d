// The speed and the state of the motion with which the window plays the moves of step mode.
import { createStore, useStore } from 'zustand';
import { recall, remember } from '../browser/remember.ts';
import { sleep } from '../browser/sleep.ts';

export const SPEED_MIN = 0.25;
export const SPEED_MAX = 4;

export type Fate = 'delivered' | 'lost' | 'dropped';

export interface MotionState {
  /** A factor from SPEED_MIN to SPEED_MAX. */
  speed: number;
  /** True while the picture is behind the backend. Setting it to false skips to the end. */
  isPlaying: boolean;
  /** The messages that are in motion, by ID. Null if none are. */
  phase: { durationMs: number; messages: ReadonlyMap<number, Fate | 'sent'> } | null;
}

function parseSpeed(value: unknown): number | null {
  return typeof value === 'number' && value >= SPEED_MIN && value <= SPEED_MAX ? value : null;
}

export const motionStore = createStore<MotionState>(() => ({
  speed: recall('motion-speed', parseSpeed, 1),
  isPlaying: false,
  phase: null,
}));

export function useMotionSpeed(): number {
  return useStore(motionStore, ({ speed }) => speed);
}

export function useIsMotionPlaying(): boolean {
  return useStore(motionStore, ({ isPlaying }) => isPlaying);
}

export function setMotionSpeed(wanted: number): void {
  const speed = Math.min(SPEED_MAX, Math.max(SPEED_MIN, wanted));
  motionStore.setState({ speed });
  remember('motion-speed', speed);
}

/** Shows the final state now. Any click or key does this, except inside an element with `data-keeps-motion`. */
export function skipMotion(): void {
  motionStore.setState({ isPlaying: false });
}

/** The window applies a batch up to one frame after the call that caused it has returned. */
const BATCH_DELAY_MS = 40;

/** Resolves when the picture shows the result of every call that has returned. */
export async function motionEnded(): Promise<void> {
  await sleep(BATCH_DELAY_MS);
  if (!motionStore.getState().isPlaying) return;
  await new Promise<void>((resolve) => {
    const unsubscribe = motionStore.subscribe(({ isPlaying }) => {
      if (isPlaying) return;
      unsubscribe();
      resolve();
    });
  });
}
