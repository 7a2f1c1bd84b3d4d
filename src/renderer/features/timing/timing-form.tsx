// Edits the speed and the election settings, and applies them with one restart. Step mode needs no restart.
import { useState } from 'react';
import { describeEffectiveTimeout } from '../../../../engine/protocol/control/durations.ts';
import {
  DEFAULT_TIMING,
  type ElectionTiming,
  GRACE_PERIOD_MS,
  isSameTiming,
  timingError,
  timingWarning,
} from '../../../../engine/protocol/control/election-timing.ts';
import { paceOf, timingOf } from '../../../analysis/model/cluster-view.ts';
import type { ConsoleCommand } from '../../../shared/console/command.ts';
import { Button } from '../../components/button.tsx';
import { useActions, useRefusal, useView } from '../../hooks/panel-context.tsx';
import { ElectionFields } from './election-fields.tsx';

const SLOW_FACTOR = 20;

export function TimingForm({ onDone }: { onDone: () => void }) {
  const { perform } = useActions();
  const activePace = useView(paceOf) ?? 1;
  const activeTiming = useView(timingOf);
  const isStepping = useView(({ step }) => step !== undefined);
  const [pace, setPace] = useState(activePace);
  const [timing, setTiming] = useState(activeTiming);
  const differs = (settings: ElectionTiming, factor: number): boolean =>
    factor !== activePace || !isSameTiming(settings, activeTiming);
  const commandOf = (settings: ElectionTiming, factor: number): ConsoleCommand =>
    isSameTiming(settings, activeTiming)
      ? { type: 'pace', factor }
      : { type: 'timing', settings, pace: factor };
  const support = useRefusal({ type: 'timingShow' });
  const stepRefusal = useRefusal({ type: 'step', isOn: !isStepping });
  const error = useObstacle(commandOf(timing, pace)) ?? timingError(timing, pace);
  const defaultObstacle = useObstacle(commandOf(DEFAULT_TIMING, 1));
  const slowFactor = activePace > 1 ? activePace : SLOW_FACTOR;
  const showsStep = isStepping && !differs(timing, pace);
  const activeTimeout = useView(({ nodes }) => describeEffectiveTimeout(nodes[0]?.process));
  const isLesson = useView(({ lesson }) => lesson?.ended === null);
  const effectiveTimeout = differs(timing, pace)
    ? describeEffectiveTimeout({ pace, timing, ...(!isLesson && { gracePeriodMs: GRACE_PERIOD_MS }) })
    : activeTimeout;

  const apply = async (settings: ElectionTiming, factor: number): Promise<void> => {
    onDone();
    const isRunning = !isStepping || (await perform({ type: 'step', isOn: false }));
    if (isRunning && differs(settings, factor)) await perform(commandOf(settings, factor));
  };
  const choosePace = (factor: number): void => {
    if (isStepping && !differs(timing, factor)) void apply(timing, factor);
    else setPace(factor);
  };
  const enterStepMode = (): void => {
    onDone();
    if (!isStepping) void perform({ type: 'step', isOn: true });
  };
  return (
    <form
      noValidate
      onSubmit={(event) => {
        event.preventDefault();
        void apply(timing, pace);
      }}
    >
      <h2>Speed</h2>
      <fieldset className="segments" aria-label="Cluster speed">
        {[1, slowFactor].map((factor) => (
          <button
            key={factor}
            type="button"
            aria-pressed={!showsStep && pace === factor}
            onClick={() => choosePace(factor)}
          >
            {factor === 1 ? 'Real time' : 'Slow'}
          </button>
        ))}
        {stepRefusal?.code === 'UNSUPPORTED' ? null : (
          <button
            type="button"
            aria-pressed={showsStep}
            disabled={stepRefusal !== null}
            title={stepRefusal?.reason}
            onClick={enterStepMode}
          >
            Step
          </button>
        )}
      </fieldset>
      <p>{speedText(showsStep, pace)}</p>
      <h2>Elections</h2>
      {support?.code === 'UNSUPPORTED' ? (
        <p>{support.reason}.</p>
      ) : (
        <>
          <ElectionFields timing={timing} onChange={setTiming} />
          {effectiveTimeout && !showsStep && !timingError(timing, pace) ? <p>{effectiveTimeout}</p> : null}
        </>
      )}
      <footer>
        <p>A change restarts all nodes and clears faults.{error === null && ' Data is kept.'}</p>
        <output className={error === null ? 'text-warn' : 'text-bad'}>
          {error ?? timingWarning(timing, pace)}
        </output>
        <div className="flex flex-wrap gap-2">
          <Button
            className="ml-auto"
            disabled={
              defaultObstacle !== null || !(isStepping || differs(DEFAULT_TIMING, 1) || differs(timing, pace))
            }
            onClick={() => void apply(DEFAULT_TIMING, 1)}
          >
            Restore default
          </Button>
          <Button type="submit" kind="primary" disabled={error !== null || !differs(timing, pace)}>
            Restart nodes
          </Button>
        </div>
      </footer>
    </form>
  );
}

/** Returns why the command cannot run. Step mode is no obstacle, because the form leaves it first. */
function useObstacle(command: ConsoleCommand): string | null {
  const refusal = useRefusal(command);
  return refusal === null || refusal.code === 'STEP_MODE' ? null : refusal.reason;
}

function speedText(isStepping: boolean, pace: number): string {
  if (isStepping) return 'Timers are stopped. You deliver or drop each message.';
  return pace === 1
    ? 'Timers and messages run at full speed.'
    : `Timers take ${pace} times longer, and messages are delayed.`;
}
