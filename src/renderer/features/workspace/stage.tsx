// The stage. For third-party nodes, the messages can take the place of the nodes.

import { deferred } from '../../components/deferred.tsx';
import { Figure } from '../../components/figure.tsx';
import { useIsPresented } from '../../components/use-presentation.ts';
import { useIsThirdParty } from '../../store/findings.ts';
import type { StageView } from '../../store/interface-store.ts';
import { useInterface, useMode, usePanel, useView } from '../../store/panel-context.tsx';
import { useStageView } from '../../store/use-stage-view.ts';
import { ReplayStrip, ResultStrip } from '../results/result-strip.tsx';
import { Topology } from '../topology/topology.tsx';

const CallTable = deferred('CallTable');
const MessagesPanel = deferred('MessagesPanel');

const VIEWS: readonly { id: StageView; label: string }[] = [
  { id: 'nodes', label: 'Nodes' },
  { id: 'diagram', label: 'Diagram' },
  { id: 'table', label: 'Table' },
];

/** In Present, the result spans both columns, because its sentence needs their width. */
export function useHasWideHead(): boolean {
  const isPresented = useIsPresented();
  const isStepping = useView(({ step }) => step !== undefined);
  const isThirdParty = useIsThirdParty();
  const { cluster } = useMode();
  return (cluster === 'own' || (cluster === 'recording' && !isThirdParty)) && isPresented && !isStepping;
}

export function WideHead() {
  const view = useStageView();
  const isPast = useMode().time === 'past';
  return (
    <section translate="no" className="topology-head wide-head" aria-label="Latest result">
      {isPast ? <ReplayStrip /> : <ResultStrip view={view} />}
    </section>
  );
}

export function Stage() {
  return (
    <Figure name="Nodes" figureId="nodes" className="h-full">
      <StageContent />
    </Figure>
  );
}

function StageContent() {
  const { ui } = usePanel();
  const isThirdParty = useIsThirdParty();
  const isRecording = useMode().cluster === 'recording';
  const shown = useInterface((state) => state.stageView);
  const hasWideHead = useHasWideHead();
  if (!isThirdParty) return <Topology hasHead={!hasWideHead} />;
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
        {isRecording ? <ReplayStrip /> : null}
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
