// The load switch of the top bar, and the button that opens the load settings.
import { Switch } from 'radix-ui';
import { useShallow } from 'zustand/react/shallow';
import { Hint } from '../../components/hint.tsx';
import { useActions, useInterface, useMode, useRefusal, useView } from '../../hooks/panel-context.tsx';
import { startLoadCommand } from '../../model/actions/cluster-actions.ts';
import { LoadPopover } from './load-popover.tsx';

export function LoadControl() {
  const actions = useActions();
  const isPresenting = useInterface((state) => state.isPresenting);
  const isOn = useView(({ workload }) => workload.running || workload.isDemo === true);
  const start = useView(useShallow(({ workload }) => startLoadCommand(workload)));
  const demoHint =
    useMode().addon?.load.hint ?? 'Start the demo load. It deletes its keys when it is switched off.';
  const startHint = start.type === 'load' ? 'Repeat the last load' : demoHint;
  const command = isOn ? ({ type: 'loadStop' } as const) : start;
  const refusal = useRefusal(command);
  if (refusal?.code === 'UNSUPPORTED') return null;
  return (
    <div className="flex items-center">
      <Hint text={refusal?.reason ?? (isOn ? 'Stop the load' : startHint)}>
        <span className="flex">
          <Switch.Root
            className="switch disabled:opacity-55"
            aria-label="Load"
            checked={isOn}
            disabled={refusal !== null}
            onCheckedChange={() => void actions.perform(command)}
          >
            <Switch.Thumb className="switch-thumb" />
          </Switch.Root>
        </span>
      </Hint>
      {isPresenting ? <span className="px-2 text-dim">Load</span> : <LoadPopover />}
    </div>
  );
}
