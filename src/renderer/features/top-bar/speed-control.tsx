// Switches the cluster between real time, slow motion and step mode.
import { useState } from 'react';
import { paceOf } from '../../../../engine/analysis/model/cluster-view.ts';
import { Hint } from '../../components/hint.tsx';
import { useActions, useCan, useIsSandbox, useView } from '../../store/panel-context.tsx';

const SLOW_FACTOR = 20;

export function SpeedControl() {
  const actions = useActions();
  const pace = useView(paceOf) ?? 1;
  const canStep = useCan('steps');
  const isStepping = useView(({ step }) => step !== undefined);
  const isSandbox = useIsSandbox();
  const [isChanging, setChanging] = useState(false);
  const change = async (factor: number): Promise<void> => {
    if (isChanging) return;
    setChanging(true);
    const isRunning = !isStepping || (await actions.step({ type: 'step', isOn: false }));
    if (isRunning && factor !== pace) await actions.setPace(factor);
    setChanging(false);
  };
  return (
    <fieldset className="segments" aria-label="Cluster speed" aria-busy={isChanging}>
      <button
        type="button"
        disabled={isSandbox}
        aria-pressed={!isStepping && pace === 1}
        onClick={() => void change(1)}
      >
        Real time
      </button>
      <Hint text={`Restarts the nodes with timeouts and message delays that are ${SLOW_FACTOR} times longer`}>
        <button
          type="button"
          disabled={isSandbox}
          aria-pressed={!isStepping && pace > 1}
          onClick={() => void change(SLOW_FACTOR)}
        >
          {pace > 1 ? <PaceLabel /> : 'Slow'}
        </button>
      </Hint>
      {canStep ? (
        <Hint text="Stops Raft time and holds every message until you deliver or drop it">
          <button
            type="button"
            aria-pressed={isStepping}
            onClick={() => isStepping || isChanging || void actions.step({ type: 'step', isOn: true })}
          >
            Step
          </button>
        </Hint>
      ) : null}
    </fieldset>
  );
}

/** Shows the slowdown factor, so that a failover of several seconds is not taken for Raft's real speed. */
export function PaceLabel() {
  const pace = useView(paceOf);
  return pace === undefined ? null : (
    <span data-testid="pace" className="whitespace-nowrap">
      {pace}× slower
    </span>
  );
}
