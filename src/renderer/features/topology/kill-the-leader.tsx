// The window's first button: kills the leader under load and says what was lost. When that would cost the majority,
// it offers what has to come first.
import { Play, Skull, Square } from 'lucide-react';
import { useShallow } from 'zustand/react/shallow';
import { Button } from '../../components/button.tsx';
import { currentLeader } from '../../model/cluster/health.ts';
import type { Actions } from '../../store/actions.ts';
import { useActions, useView } from '../../store/panel-context.tsx';
import { WhyLeader } from '../why/why-leader.tsx';
import { type ExperimentWords, experimentWords } from './experiment-text.ts';

export function KillTheLeader() {
  const actions = useActions();
  const words = useView(useShallow(experimentWords));
  const { headline, detail, tone, label, does } = words;
  const successor = useView((view) =>
    view.experiment?.stage === 'done' && currentLeader(view) !== null ? view.experiment.successor : null,
  );
  const isKill = does === 'kill' || does === 'wait' || does === 'add' || does === 'elsewhere';
  return (
    <div className="experiment" data-testid="experiment" data-tone={tone}>
      <Button
        kind={isKill ? 'primary' : 'plain'}
        disabled={isKill && does !== 'kill'}
        // The second click of a double click would meet the button that has taken this one's place.
        onClick={({ detail: clicks }) => clicks < 2 && press(actions, words)}
      >
        {isKill ? <Skull size={14} /> : does === 'stop' ? <Square size={12} /> : <Play size={13} />}
        {label}
      </Button>
      <div role="status" className="experiment-words">
        <p className="experiment-headline">{headline}</p>
        <p className="text-dim" title={detail}>
          {detail}
        </p>
      </div>
      {tone === 'plain' || successor === null ? null : <WhyLeader nodeId={successor} />}
    </div>
  );
}

function press(actions: Actions, { does, nodeId }: ExperimentWords): void {
  if (does === 'kill') void actions.killTheLeader();
  else if (does === 'stop') void actions.stopExperiment();
  else if (does === 'heal') void actions.healAll();
  else if (nodeId !== null) void (does === 'start' ? actions.restart(nodeId) : actions.resume(nodeId));
}
