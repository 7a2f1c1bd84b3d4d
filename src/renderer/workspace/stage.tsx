// The stage. For third-party nodes, the messages can take the place of the nodes.

import type { ReactNode } from 'react';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { deferred } from '../components/deferred.tsx';
import { Figure } from '../components/figure.tsx';
import { AttachedHead } from '../features/attach/attached-head.tsx';
import { ReplayStrip, ResultStrip } from '../features/results/result-strip.tsx';
import { LabStrip } from '../features/step/lab-controls.tsx';
import { StepStrip, ViolationStrip } from '../features/step/step-strip.tsx';
import { Topology } from '../features/topology/topology.tsx';
import { useCluster, useInterface, useMode, usePanel, useView } from '../hooks/panel-context.tsx';
import { useIsThirdParty } from '../hooks/use-findings.ts';
import { useIsPresented } from '../hooks/use-presentation.ts';
import { useStageView } from '../hooks/use-stage-view.ts';
import type { StageView } from '../store/interface-store.ts';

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
  if (!isThirdParty) return <Nodes hasHead={!hasWideHead} />;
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
          <Nodes hasHead={!isRecording} />
        ) : shown === 'diagram' ? (
          <MessagesPanel />
        ) : (
          <CallTable />
        )}
      </div>
    </div>
  );
}

/** `hasHead` is false if the caller shows the strip above the nodes. */
function Nodes({ hasHead }: { hasHead: boolean }) {
  const { cluster, time } = useMode();
  const isPast = time === 'past';
  const lab = useCluster(({ info }) => info?.lab ?? null);
  const renderHead = (view: ClusterView): ReactNode => {
    const { step } = view;
    const hasHeadline = hasHead && !isPast && step !== undefined && step.holds === undefined;
    return (
      <>
        {hasHead ? (
          <div className="topology-head" data-stepping={hasHeadline}>
            {isPast ? (
              <ReplayStrip />
            ) : step ? (
              <StepStrip step={step} nodes={view.nodes} />
            ) : lab !== null ? (
              <LabStrip command={lab.command} />
            ) : cluster === 'own' ? (
              <ResultStrip view={view} />
            ) : (
              <AttachedHead />
            )}
          </div>
        ) : null}
        {step && !hasHeadline ? <ViolationStrip violations={step.violations} /> : null}
      </>
    );
  };
  return <Topology renderHead={renderHead} />;
}
