// The line above the topology: the experiment "Kill the leader", the majority that every write needs, and the button that adds a
// node.

import { Plus } from 'lucide-react';
import { NODES_MAX } from '../../../../engine/analysis/model/membership.ts';
import { reports } from '../../../../engine/protocol/control/engine-profile.ts';
import { Button } from '../../components/button.tsx';
import { Hint } from '../../components/hint.tsx';
import { useActions, useCan, useCluster, useTape, useView } from '../../store/panel-context.tsx';
import { showsOwnCluster } from '../../store/tape-cursor.ts';
import { AttachedHead } from './attached-head.tsx';
import { GapFigure, LeaderFigure } from './cluster-figures.tsx';
import { KillTheLeader } from './kill-the-leader.tsx';
import { quorumSentence } from './member-text.ts';
import { PastHead } from './past-head.tsx';

export function TopologyHead() {
  const isPast = useCluster(({ pastAt }) => pastAt !== null);
  const isOwn = useTape(showsOwnCluster);
  const canKill = useCan('processes');
  const canAdd = useCan('members');
  return (
    <div className="topology-head" data-past={isPast} data-roomy={!canKill}>
      {isPast ? <PastHead /> : canKill ? <KillTheLeader /> : <AttachedHead />}
      <LeaderFigure />
      <GapFigure />
      <Quorum />
      {isOwn && canAdd ? <AddNode /> : null}
    </div>
  );
}

function Quorum() {
  const majority = useView((view) => quorumSentence(view).majority);
  const up = useView((view) => quorumSentence(view).up);
  const why = useView((view) => quorumSentence(view).why);
  // Tapes of other programs do not tell who reaches whom.
  const spare = useView((view) =>
    view.nodes.some(({ status }) => status !== null && !reports(status, 'links'))
      ? ''
      : quorumSentence(view).spare,
  );
  const isJoint = useView((view) => quorumSentence(view).isJoint);
  const holds = useView((view) => quorumSentence(view).holds);
  return (
    <Hint text={why}>
      <p className="quorum" data-testid="quorum" data-joint={isJoint} data-holds={holds}>
        {isJoint ? <span className="quorum-joint">Joint</span> : null}
        <span>
          <span className="quorum-name text-dim">Majority</span> {majority}
        </span>
        <span className={holds ? 'text-faint' : 'font-semibold text-bad'}>
          {up}
          {spare === '' ? null : <span className="font-normal text-faint">, {spare}</span>}
        </span>
      </p>
    </Hint>
  );
}

function AddNode() {
  const actions = useActions();
  const count = useView((view) => view.nodes.length);
  const busy = useView((view) => view.changes.some(({ failure }) => failure === null));
  const full = count >= NODES_MAX;
  const hint = full
    ? `${NODES_MAX} nodes are the most that one panel runs`
    : busy
      ? 'One change of the members at a time'
      : 'Start one more node: it joins as a learner, catches up, and then votes';
  return (
    <Hint text={hint}>
      <Button size="small" disabled={full || busy} onClick={() => void actions.addNode()}>
        <Plus size={13} /> Add node
      </Button>
    </Hint>
  );
}
