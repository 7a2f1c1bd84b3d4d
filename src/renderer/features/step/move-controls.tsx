// The controls of a sandbox's bottom bar: the slider, Undo, Redo, Play, Next event and the speed.
import { Pause, Play, Redo2, Undo2 } from 'lucide-react';
import { useEffect } from 'react';
import type { MovesView } from '../../../../engine/protocol/control/stepping.ts';
import type { ConsoleCommand } from '../../../shared/console/command.ts';
import { play, playUndone } from '../../actions/play.ts';
import { CONSOLE_INPUT_ID } from '../../browser/focus-console.ts';
import { Button } from '../../components/button.tsx';
import { useActions, useMode, usePanel, useView } from '../../hooks/panel-context.tsx';
import { useIsInChallenge } from '../../hooks/use-step.ts';
import { isShortcut } from '../../model/keyboard.ts';
import { count } from '../../model/text/format.ts';
import { SPEED_MAX, SPEED_MIN, setMotionSpeed, useMotionSpeed } from '../../store/motion-store.ts';
import { pause, useIsPlaying } from '../../store/play-store.ts';
import { useWhatIf } from '../../store/what-if-store.ts';
import { MoveSlider } from './move-slider.tsx';

export function MoveControls({ moves }: { moves: MovesView }) {
  const panel = usePanel();
  const { actions } = panel;
  const disabled = useMode().time === 'past';
  const isPlaying = useIsPlaying();
  const isInChallenge = useIsInChallenge();
  const isScripted = useView(({ lesson }) => lesson?.ended === null) && !isInChallenge;
  // A new move would discard the rest of a counterexample.
  const followsSchedule = useWhatIf(({ loaded }) => loaded !== null) && moves.canRedo;
  const { history } = moves;
  // In a script, Back and Continue replace the slider until the reader makes a move.
  const hasSlider = history !== undefined && (!isScripted || moves.canUndo || moves.canRedo);
  const obstacle = isInChallenge
    ? 'In a challenge, you choose every move'
    : moves.due === null && !followsSchedule
      ? 'No node is running'
      : null;
  usePauseOnChange();
  useUndoKeys(!disabled && moves.canUndo, !disabled && moves.canRedo);
  const once = (command: ConsoleCommand) => (): void => {
    pause();
    void actions.perform(command);
  };
  return (
    <>
      {hasSlider ? <MoveSlider position={moves.count} history={history} /> : null}
      <fieldset className="move-controls" aria-label="Moves" disabled={disabled}>
        <Button
          aria-label="Undo"
          title="Undo (Ctrl+Z)"
          disabled={!moves.canUndo}
          onClick={once({ type: 'undo' })}
        >
          <Undo2 size={14} /> <span className="move-label">Undo</span>
        </Button>
        <Button
          aria-label="Redo"
          title="Redo (Ctrl+Shift+Z)"
          disabled={!moves.canRedo}
          onClick={once({ type: 'redo' })}
        >
          <Redo2 size={14} /> <span className="move-label">Redo</span>
        </Button>
        <Button
          kind="primary"
          className="w-17"
          data-keeps-motion
          title={
            obstacle ??
            (followsSchedule ? 'Play the remaining moves' : 'Let the timers run and the messages arrive')
          }
          disabled={obstacle !== null}
          onClick={() => (isPlaying ? pause() : void (followsSchedule ? playUndone : play)(panel))}
        >
          {isPlaying ? <Pause size={12} fill="currentColor" /> : <Play size={12} fill="currentColor" />}
          {isPlaying ? 'Pause' : 'Play'}
        </Button>
        <Button
          title={obstacle ?? `Next: ${followsSchedule ? `move ${moves.count + 1}` : moves.due?.line}`}
          disabled={obstacle !== null}
          onClick={once(followsSchedule ? { type: 'redo' } : { type: 'play', moves: 1 })}
        >
          Next event
        </Button>
        <SpeedSlider />
        {hasSlider ? null : (
          <span className="min-w-13 text-dim" data-testid="move-count">
            Move {count(moves.count)}
          </span>
        )}
      </fieldset>
    </>
  );
}

/** The scale is logarithmic, so the normal speed is in the middle. */
function SpeedSlider() {
  const speed = useMotionSpeed();
  const text = `${Number(speed.toFixed(2))}×`;
  return (
    <label className="speed-slider" title={`Speed: ${text}`} data-keeps-motion>
      Speed
      <input
        type="range"
        min={Math.log2(SPEED_MIN)}
        max={Math.log2(SPEED_MAX)}
        step={0.5}
        value={Math.log2(speed)}
        aria-valuetext={text}
        onChange={(event) => setMotionSpeed(2 ** event.target.valueAsNumber)}
      />
    </label>
  );
}

/** Play stops at a reset, when a lesson moves on, and when the sandbox closes. */
function usePauseOnChange(): void {
  const situation = useView(({ clusterId, lesson }) =>
    [clusterId, lesson?.title, lesson?.step, lesson?.waitsFor].join(),
  );
  // biome-ignore lint/correctness/useExhaustiveDependencies: the cleanup must run when `situation` changes.
  useEffect(() => pause, [situation]);
}

function useUndoKeys(canUndo: boolean, canRedo: boolean): void {
  const actions = useActions();
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (!isShortcut(event, 'z')) return;
      if (keepsUndo(event.target)) return;
      event.preventDefault();
      pause();
      if (event.shiftKey ? canRedo : canUndo)
        void actions.perform({ type: event.shiftKey ? 'redo' : 'undo' });
    };
    document.addEventListener('keydown', onKey);
    return () => document.removeEventListener('keydown', onKey);
  }, [actions, canUndo, canRedo]);
}

/** Dialogs and text fields keep the key, except for the empty console prompt. */
function keepsUndo(target: EventTarget | null): boolean {
  if (!(target instanceof Element)) return false;
  if (target instanceof HTMLInputElement && target.id === CONSOLE_INPUT_ID) return target.value !== '';
  return (
    target.closest('input:not([type="range"]), textarea, [role="dialog"], [role="alertdialog"]') !== null
  );
}
