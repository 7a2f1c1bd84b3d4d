// The dialog before a node leaves: what it does to the majority, why it cannot be done now, what becomes of its folder.
import { useState } from 'react';
import { Confirm } from '../../components/confirm.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { useActions, useCanOn, useCluster } from '../../store/panel-context.tsx';
import { removalWords } from './member-text.ts';

export function RemoveNode({ nodeId, onClose }: { nodeId: number; onClose: () => void }) {
  const actions = useActions();
  const [deletes, setDeletes] = useState(false);
  const view = useCluster((state) => state.view);
  const isOwn = useCanOn(nodeId, 'processes');
  const name = nodeName(nodeId);
  const { refusal, details } = view === null ? { refusal: null, details: [] } : removalWords(view, nodeId);
  const confirmation = {
    title: `Remove ${name} from the cluster?`,
    description: `${name} leaves the cluster configuration${isOwn ? ', and its process stops' : ''}. No keys are lost.`,
    details,
    confirm: `Remove ${name}`,
    cancel: 'Cancel',
    onConfirm: () => void actions.removeNode(nodeId, deletes ? 'delete' : 'setAside'),
  };
  return (
    <Confirm confirmation={confirmation} refusal={refusal} onClose={onClose}>
      {isOwn ? (
        <label className="mt-4 flex items-center gap-2">
          <input type="checkbox" checked={deletes} onChange={(event) => setDeletes(event.target.checked)} />
          <span>Delete its data directory instead of moving it to “removed”</span>
        </label>
      ) : null}
    </Confirm>
  );
}
