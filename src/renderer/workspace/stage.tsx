// The stage. For third-party nodes, the messages can take the place of the nodes.

import type { ReactNode } from 'react';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { deferred } from '../components/deferred.tsx';
import { Figure } from '../components/figure.tsx';
import { AttachedHead } from '../features/attach/attached-head.tsx';
import { ReplayStrip, ResultStrip } from '../features/results/result-strip.tsx';
import { StepStrip, ViolationStrip } from '../features/step/step-strip.tsx';
import { Topology } from '../features/topology/topology.tsx';
import { useMode, useStateOf, useStoreOf, useView } from '../hooks/panel-context.tsx';
import { useAddonParts } from '../hooks/use-addon-parts.ts';
import { useIsThirdParty } from '../hooks/use-findings.ts';
import { useOpenLesson } from '../hooks/use-open-lesson.ts';
import { useIsPresented } from '../hooks/use-presentation.ts';
import { useStageView } from '../hooks/use-stage-view.ts';
import type { StateDefinition } from '../store/stores.ts';

type StageView = 'nodes' | 'diagram' | 'table';

/** What the stage shows for third-party nodes. */
const STAGE_STATE: StateDefinition<{ stageView: StageView }> = {
  initial: { stageView: 'nodes' },
  perSource: ['stageView'],
};

const CallTable = deferred('CallTable');
const MessagesPanel = deferred('MessagesPanel');

const VIEWS: readonly { id: StageView; label: string }[] = [
  { id: 'nodes', label: 'Nodes' },
  { id: 'diagram', label: 'Diagram' },
  { id: 'table', label: 'Table' },
];

/** In Present, the result spans both columns, because its sentence needs their width. So does the outcome of a lesson's move. */
export function useHasWideHead(): boolean {
  const isPresented = useIsPresented();
  const isStepping = useView(({ step }) => step !== undefined);
  const isThirdParty = useIsThirdParty();
  const hasLesson = useOpenLesson() !== null;
  const { cluster } = useMode();
  if (!isPresented) return false;
  if (isStepping) return hasLesson && cluster !== 'recording';
  return cluster === 'own' || (cluster === 'recording' && !isThirdParty);
}

export function WideHead() {
  const view = useStageView();
  return (
    <section translate="no" className="topology-head wide-head" aria-label="Latest result">
      <HeadStrip view={view} />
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
  const store = useStoreOf(STAGE_STATE);
  const isThirdParty = useIsThirdParty();
  const isRecording = useMode().cluster === 'recording';
  const shown = useStateOf(STAGE_STATE, (state) => state.stageView);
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
              onClick={() => store.setState({ stageView: id })}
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
  const isPast = useMode().time === 'past';
  const renderHead = (view: ClusterView): ReactNode => {
    const { step } = view;
    const hasHeadline = !isPast && step !== undefined && step.holds === undefined;
    return (
      <>
        {hasHead ? (
          <div className="topology-head" data-stepping={hasHeadline}>
            <HeadStrip view={view} />
          </div>
        ) : null}
        {step && !hasHeadline ? <ViolationStrip violations={step.violations} /> : null}
      </>
    );
  };
  return <Topology renderHead={renderHead} />;
}

function HeadStrip({ view }: { view: ClusterView }) {
  const { cluster, time, addon } = useMode();
  const parts = useAddonParts(addon?.profile);
  if (time === 'past') return <ReplayStrip />;
  if (parts === null) return null;
  if (parts.HeadStrip) return <parts.HeadStrip />;
  if (view.step) return <StepStrip step={view.step} nodes={view.nodes} />;
  return cluster === 'own' ? <ResultStrip view={view} /> : <AttachedHead />;
}
