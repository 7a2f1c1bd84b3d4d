// Play, which makes the sandbox's due moves in order.
import type { StepView } from '../../../engine/protocol/control/stepping.ts';
import { sleep } from '../browser/sleep.ts';
import { motionEnded, motionStore } from '../store/motion-store.ts';
import { pause, usePlayState } from '../store/play-store.ts';
import type { Panel } from './panel.ts';

/** At normal speed, one virtual millisecond between two moves takes this many real ones. */
const SLOWDOWN = 12;
const WAIT_MS_MAX = 4000;
/** The pause before each redone move at normal speed. */
const REDO_WAIT_MS = 350;
const VIOLATION_WAIT_MS = 3000;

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
