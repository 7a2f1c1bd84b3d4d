// The stage. For third-party nodes, the messages can take the place of the nodes.

import { deferred } from '../../components/deferred.tsx';
import { useIsThirdParty } from '../../store/findings.ts';
import type { StageView } from '../../store/interface-store.ts';
import { useInterface, useMode, usePanel } from '../../store/panel-context.tsx';
import { PastHead } from '../topology/past-head.tsx';
import { Topology } from '../topology/topology.tsx';

const CallTable = deferred('CallTable');
const MessagesPanel = deferred('MessagesPanel');

const VIEWS: readonly { id: StageView; label: string }[] = [
  { id: 'nodes', label: 'Nodes' },
  { id: 'diagram', label: 'Diagram' },
  { id: 'table', label: 'Table' },
];

export function Stage() {
  const { ui } = usePanel();
  const isThirdParty = useIsThirdParty();
  const isRecording = useMode().cluster === 'recording';
  const shown = useInterface((state) => state.stageView);
  if (!isThirdParty) return <Topology />;
  return (
    <div className="flex h-full flex-col">
      <div className="stage-bar" data-tall={isRecording}>
        <fieldset className="segments" aria-label="View of the stage">
          {VIEWS.map(({ id, label }) => (
            <button
              key={id}
              type="button"
              aria-pressed={id === shown}
              onClick={() => ui.setState({ stageView: id })}
            >
              {label}
            </button>
          ))}
        </fieldset>
        {isRecording ? <PastHead /> : null}
      </div>
      <div className="relative min-h-0 flex-1 bg-surface">
        {shown === 'nodes' ? (
          <Topology hasHead={!isRecording} />
        ) : shown === 'diagram' ? (
          <MessagesPanel />
        ) : (
          <CallTable />
        )}
      </div>
    </div>
  );
}
