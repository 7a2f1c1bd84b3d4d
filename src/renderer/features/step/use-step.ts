// Access to the commands of step mode.
import type { StepCommand } from '../../../../engine/protocol/control/stepping.ts';
import { useActions, useCan, useCluster } from '../../store/panel-context.tsx';

/** `disabled` is true in a replay and in a recording. */
export function useStepControls(): { disabled: boolean; perform: (command: StepCommand) => void } {
  const actions = useActions();
  const isLive = useCluster(({ pastAt }) => pastAt === null);
  const canStep = useCan('steps');
  return { disabled: !isLive || !canStep, perform: (command) => void actions.step(command) };
}
