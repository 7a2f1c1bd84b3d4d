// The dialogs that complete or confirm a command before it is sent.
import { useState } from 'react';
import type { NodeId } from '../../../engine/raft/types.ts';
import { findTarget } from '../../shared/console/node-target.ts';
import { Confirm } from '../components/confirm.tsx';
import { AskFault } from '../features/faults/ask-fault.tsx';
import { AskNumber } from '../features/faults/ask-number.tsx';
import { removalWords } from '../features/topology/member-text.ts';
import {
  useActions,
  useCluster,
  useIsSimulated,
  useStateOf,
  useStoreOf,
  useView,
} from '../hooks/panel-context.tsx';
import { partitionCommand, target } from '../model/actions/action.ts';
import { numberQuestionOf } from '../model/actions/number-question.ts';
import { nodeName } from '../model/text/appearance.ts';
import { DIALOG_STATE } from '../store/dialog-state.ts';

export function WarningDialog() {
  const store = useStoreOf(DIALOG_STATE);
  const warning = useStateOf(DIALOG_STATE, (state) => state.warning);
  const dataDir = useCluster(({ info }) => info?.dataDir);
  const isSimulated = useIsSimulated();
  if (warning === null) return null;
  return (
    <Confirm confirmation={warning} onClose={() => store.setState({ warning: null })}>
      {!dataDir || isSimulated ? null : (
        <p className="selectable mt-3 rounded-md bg-sunken px-2.5 py-1.5 font-mono text-small break-all text-dim">
          {dataDir}
        </p>
      )}
    </Confirm>
  );
}

export function InputDialog() {
  const store = useStoreOf(DIALOG_STATE);
  const asked = useStateOf(DIALOG_STATE, (state) => state.asked);
  const view = useCluster((state) => asked && state.view);
  if (asked === null || view === null) return null;
  const { command, input } = asked;
  const close = () => store.setState({ asked: null });
  const question = input === 'number' ? numberQuestionOf(command, view) : null;
  if (question !== null) return <AskNumber question={question} onClose={close} />;
  if (command.type === 'partition') return <CustomPartition onClose={close} />;
  if (!('target' in command) || command.target?.kind !== 'node') return null;
  const Form = command.type === 'fault' ? AskFault : RemoveNode;
  return <Form nodeId={command.target.nodeId} onClose={close} />;
}

function CustomPartition({ onClose }: { onClose: () => void }) {
  const { perform } = useActions();
  const ids = useView(({ nodes }) => nodes).map(({ process }) => process.nodeId);
  const [side, setSide] = useState(ids.slice(0, 1));
  const others = ids.filter((id) => !side.includes(id));
  const toggle = (toggled: NodeId) => setSide(ids.filter((id) => side.includes(id) !== (id === toggled)));
  const confirmation = {
    title: 'Custom partition',
    description: 'Select the nodes on one side. Their links to all other nodes are cut.',
    confirm: 'Partition',
    onConfirm: () => void perform(partitionCommand(side)),
  };
  const refusal = side.length > 0 && others.length > 0 ? null : 'Each side needs at least one node.';
  return (
    <Confirm confirmation={confirmation} refusal={refusal} onClose={onClose}>
      <div className="mt-4 flex flex-wrap gap-x-4 gap-y-2">
        {ids.map((id) => (
          <label key={id} className="flex items-center gap-1.5">
            <input type="checkbox" checked={side.includes(id)} onChange={() => toggle(id)} />
            {nodeName(id)}
          </label>
        ))}
      </div>
      <p className="mt-3 text-figure font-semibold">
        {[side, others].map((each) => each.map(nodeName).join(' ')).join(' | ')}
      </p>
    </Confirm>
  );
}

function RemoveNode({ nodeId, onClose }: { nodeId: NodeId; onClose: () => void }) {
  const { perform } = useActions();
  const [deletes, setDeletes] = useState(false);
  const view = useView((current) => current);
  const isManaged = !findTarget(view, target(nodeId))?.process.isElsewhere;
  const name = nodeName(nodeId);
  const { refusal, details } = removalWords(view, nodeId);
  const folder = deletes ? 'delete' : 'setAside';
  const confirmation = {
    title: `Remove ${name} from the cluster?`,
    description: `${name} leaves the cluster configuration${isManaged ? ', and its process stops' : ''}. No keys are lost.`,
    details,
    confirm: `Remove ${name}`,
    onConfirm: () => void perform({ type: 'memberRemove', target: target(nodeId), folder }),
  };
  return (
    <Confirm confirmation={confirmation} refusal={refusal} onClose={onClose}>
      {isManaged && refusal === null ? (
        <label className="mt-4 flex items-center gap-2">
          <input type="checkbox" checked={deletes} onChange={(event) => setDeletes(event.target.checked)} />
          <span>Delete its data directory instead of moving it to “removed”</span>
        </label>
      ) : null}
    </Confirm>
  );
}
