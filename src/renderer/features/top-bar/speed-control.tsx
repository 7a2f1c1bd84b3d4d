// Switches the cluster between real time, slow motion and step mode.
import { useState } from 'react';
import { paceOf } from '../../../../engine/analysis/model/cluster-view.ts';
import { Confirm, type Confirmation } from '../../components/confirm.tsx';
import { Hint } from '../../components/hint.tsx';
import { useActions, useRefusal, useView } from '../../store/panel-context.tsx';

const SLOW_FACTOR = 20;

export function SpeedControl() {
  const actions = useActions();
  const pace = useView(paceOf) ?? 1;
  const refusal = useRefusal({ type: 'step', isOn: true });
  const paceRefusal = useRefusal({ type: 'pace', factor: pace });
  // Step mode is no obstacle, because `change` leaves it first.
  const obstacle = paceRefusal?.code === 'STEP_MODE' ? undefined : paceRefusal?.reason;
  const isStepping = useView(({ step }) => step !== undefined);
  const [isChanging, setChanging] = useState(false);
  const [askedFactor, setAskedFactor] = useState<number | null>(null);
  const change = async (factor: number): Promise<void> => {
    if (isChanging) return;
    setChanging(true);
    const isRunning = !isStepping || (await actions.perform({ type: 'step', isOn: false }));
    if (isRunning && factor !== pace) await actions.perform({ type: 'pace', factor });
    setChanging(false);
  };
  const request = (factor: number): void => {
    if (factor === pace) void change(factor);
    else if (!isChanging) setAskedFactor(factor);
  };
  return (
    <fieldset
      className="segments"
      aria-label="Cluster speed"
      disabled={obstacle !== undefined}
      title={obstacle}
      aria-busy={isChanging}
    >
      <button type="button" aria-pressed={!isStepping && pace === 1} onClick={() => request(1)}>
        Real time
      </button>
      <Hint text={`Restarts the nodes with timeouts and message delays that are ${SLOW_FACTOR} times longer`}>
        <button
          type="button"
          aria-pressed={!isStepping && pace > 1}
          onClick={() => request(pace > 1 ? pace : SLOW_FACTOR)}
        >
          {pace > 1 ? <PaceLabel /> : 'Slow'}
        </button>
      </Hint>
      {refusal?.code !== 'UNSUPPORTED' ? (
        <Hint text="Stops Raft time and holds every message until you deliver or drop it">
          <button
            type="button"
            aria-pressed={isStepping}
            disabled={!isStepping && refusal !== null}
            title={refusal?.reason}
            onClick={() => isStepping || isChanging || void actions.perform({ type: 'step', isOn: true })}
          >
            Step
          </button>
        </Hint>
      ) : null}
      {askedFactor === null ? null : (
        <Confirm
          confirmation={restartConfirmation(askedFactor, () => void change(askedFactor))}
          onClose={() => setAskedFactor(null)}
        />
      )}
    </fieldset>
  );
}

function restartConfirmation(factor: number, onConfirm: () => void): Confirmation {
  return {
    title: factor === 1 ? 'Restart all nodes in real time?' : `Restart all nodes ${factor} times slower?`,
    description: 'A node reads its timeouts when it starts, so a change of speed restarts every node.',
    details: [
      'The nodes keep their data, and active faults are cleared. Writes are unavailable until a leader is elected.',
    ],
    confirm: 'Restart nodes',
    onConfirm,
  };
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
