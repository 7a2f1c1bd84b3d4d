// The top bar's controls that break the cluster.
import { Button } from '../../components/button.tsx';
import { useActions } from '../../store/panel-context.tsx';

export function FaultControls() {
  const actions = useActions();
  return (
    <Button kind="primary" onClick={() => void actions.killTheLeader()}>
      Kill leader
    </Button>
  );
}
