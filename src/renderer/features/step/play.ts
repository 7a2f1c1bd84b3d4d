// Play, which makes the sandbox's due moves in order, and the timers that drain in between.
import { create } from 'zustand';
import type { MovesView, StepView } from '../../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { motionEnded, motionStore } from '../../store/motion-store.ts';
import { type Panel, useView } from '../../store/panel-context.tsx';
import { sleep } from '../../store/sleep.ts';

/** At normal speed, one virtual millisecond between two moves takes this many real ones. */
const SLOWDOWN = 12;
const WAIT_MS_MAX = 4000;
/** The pause before each redone move at normal speed. */
const REDO_WAIT_MS = 350;
const VIOLATION_WAIT_MS = 3000;

interface PlayState {
  /** Identifies the running loop. Null while paused. */
  run: symbol | null;
  /** The wait for the move after move `count`, which is due at the virtual time `toMs`. */
  wait: { count: number; toMs: number; durationMs: number } | null;
}

const usePlayState = create<PlayState>(() => ({ run: null, wait: null }));

export function useIsPlaying(): boolean {
  return usePlayState(({ run }) => run !== null);
}

export function pause(): void {
  usePlayState.setState({ run: null, wait: null });
}

/** Resolves when Play is paused, a move fails or causes a violation, or nothing is due. */
export async function play({ cluster, actions }: Pick<Panel, 'cluster' | 'actions'>): Promise<void> {
  const run = Symbol('play');
  const isRunning = (): boolean => usePlayState.getState().run === run;
  usePlayState.setState({ run });
  const stepNow = (): StepView | undefined => cluster.store.getState().view?.step;
  const violations = stepNow()?.violations.length;
  while (isRunning()) {
    const moves = stepNow()?.moves;
    if (!moves?.due || stepNow()?.violations.length !== violations) break;
    const toMs = moves.due.atMs;
    const durationMs = Math.min(WAIT_MS_MAX, (toMs - moves.timeMs) * SLOWDOWN) / motionStore.getState().speed;
    usePlayState.setState({ wait: { count: moves.count, toMs, durationMs } });
    await sleep(durationMs);
    const makeMoves = () => actions.perform({ type: 'play', moves: moves.concurrent ?? 1 });
    if (!isRunning() || !(await cluster.showTogether(makeMoves))) break;
    await motionEnded();
  }
  if (isRunning()) pause();
}

/** Redoes the undone moves one by one, also past a violation. Resolves when Play is paused or none is left. */
export async function playUndone({ cluster, actions }: Pick<Panel, 'cluster' | 'actions'>): Promise<void> {
  const run = Symbol('redo');
  const isRunning = (): boolean => usePlayState.getState().run === run;
  const redo = () => actions.perform({ type: 'redo' }).finally(motionEnded);
  const stepNow = (): StepView | undefined => cluster.store.getState().view?.step;
  usePlayState.setState({ run, wait: null });
  while (isRunning()) {
    const waitMs = stepNow()?.hasNewViolation ? VIOLATION_WAIT_MS : REDO_WAIT_MS;
    await sleep(waitMs / motionStore.getState().speed);
    const moves = stepNow()?.moves;
    if (!isRunning() || !moves?.canRedo || !(await cluster.showAsMove(moves.count + 1, redo))) break;
  }
  if (isRunning()) pause();
}

interface ShownTimer {
  kind: MovesView['timers'][number]['kind'];
  /** The fraction from 0 to 1 that is left after `durationMs`. */
  remaining: number;
  durationMs: number;
}

/** Returns null outside a sandbox, and for a node that is not running. */
export function useSandboxTimer(nodeId: NodeId): ShownTimer | null {
  const moves = useView(({ step }) => step?.moves);
  const wait = usePlayState((state) => state.wait);
  const timer = moves?.timers.find((each) => each.nodeId === nodeId);
  if (moves === undefined || timer === undefined) return null;
  const { kind, atMs, remaining } = timer;
  if (wait?.count !== moves.count || atMs <= moves.timeMs) return { kind, remaining, durationMs: 0 };
  const share = Math.max(0, atMs - wait.toMs) / (atMs - moves.timeMs);
  return { kind, remaining: remaining * share, durationMs: wait.durationMs };
}
