// The load switch of the top bar, and the button that opens the load settings.
import { Switch } from 'radix-ui';
import { Hint } from '../../components/hint.tsx';
import { useActions, useView } from '../../store/panel-context.tsx';
import { useLab } from '../step/use-lab.ts';
import { LoadPopover } from './load-popover.tsx';

export function LoadControl() {
  const actions = useActions();
  const isOn = useView(({ workload }) => workload.running || workload.isDemo === true);
  const startHint =
    useLab() === null
      ? 'Start the demo load. It deletes its keys when it is switched off.'
      : 'Start clients that send read, write and cas requests';
  return (
    <div className="flex items-center">
      <Hint text={isOn ? 'Stop the load' : startHint}>
        <span className="flex">
          <Switch.Root
            className="switch"
            aria-label="Load"
            checked={isOn}
            onCheckedChange={(next) => void (next ? actions.startDemoLoad() : actions.stopLoad())}
          >
            <Switch.Thumb className="switch-thumb" />
          </Switch.Root>
        </span>
      </Hint>
      <LoadPopover />
    </div>
  );
}
