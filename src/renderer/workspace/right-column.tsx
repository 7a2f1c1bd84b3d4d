// The right column, with the panels that `layoutOf` chooses.

import { isChartId } from '../../shared/charts.ts';
import { deferred } from '../components/deferred.tsx';
import { DrawingGuard } from '../components/drawing-guard.tsx';
import { INSPECTOR_SLOT_ID } from '../components/inspector-slot.tsx';
import { useInterface, useIsSandbox, useMode, useTape, useView } from '../hooks/panel-context.tsx';
import { useDiagnosis, useFindings, useSelectedFinding } from '../hooks/use-findings.ts';
import { useOpenLesson } from '../hooks/use-open-lesson.ts';
import { useEnlarged, useIsPresented } from '../hooks/use-presentation.ts';
import { layoutOf } from '../model/layout.ts';
import { useWhatIf } from '../store/what-if-store.ts';

const SideCharts = deferred('SideCharts');
const EventsPanel = deferred('EventsPanel');
const FindingsPanel = deferred('FindingsPanel');
const Inspector = deferred('Inspector');
const LessonPanel = deferred('LessonPanel');
const LessonReport = deferred('LessonReport');
const NodeMetrics = deferred('NodeMetrics');
const SandboxPanel = deferred('SandboxPanel');
const StepPanel = deferred('StepPanel');
const WhatIfPanel = deferred('WhatIfPanel');

/** `hasCharts` is false if Present gives their room to the subject of a lesson's step. */
export function RightColumn({ hasCharts = true }: { hasCharts?: boolean }) {
  const inspected = useInterface(({ detailsId, why, selectedNode }) => {
    if (detailsId !== null) return 'details';
    if (why !== null) return 'why';
    return selectedNode === null ? null : 'node';
  });
  const mode = useMode();
  const liveLesson = useOpenLesson();
  const report = useTape(({ recording }) => recording?.lesson ?? null);
  const isPresented = useIsPresented();
  const enlarged = useEnlarged();
  const isRecording = mode.cluster === 'recording';
  // In Present, the running lesson is a caption below the stage.
  const lesson = isRecording
    ? report && enlarged === null && <LessonReport lesson={report} />
    : liveLesson && !isPresented && <LessonPanel lesson={liveLesson} />;
  const isSandbox = useIsSandbox();
  const hasFindings = useFindings().length > 0;
  const hasChain = useDiagnosis() !== null;
  const hasSelectedFinding = useSelectedFinding() !== undefined;
  const isTest = useTape(({ recording }) => recording?.isTest === true);
  const step = useView((view) => view.step);
  const hasWhatIf = useWhatIf(({ isOpen }) => isOpen) && mode.hasSearch;
  const presented = enlarged === null && hasCharts ? 'all' : isChartId(enlarged) ? 'charts' : 'board';
  const { upper, lower } = layoutOf(mode, {
    inspected,
    isSandbox,
    hasWhatIf,
    hasLesson: (isRecording ? report : liveLesson) !== null,
    isAboutClients: liveLesson?.show?.view === 'clients',
    presented: isPresented ? presented : undefined,
    hasReport: hasFindings || isTest,
    hasSteps: step !== undefined,
  });
  const panels = {
    steps: step && <StepPanel step={step} />,
    findings: <FindingsPanel />,
    charts: <SideCharts />,
    details: null,
    inspector: <Inspector Metrics={NodeMetrics} />,
    sandbox: <SandboxPanel events={<EventsPanel />} />,
    whatIf: <WhatIfPanel />,
    events: <EventsPanel />,
  };
  const partCount = [upper, lower, lesson].filter(Boolean).length;
  const reportKind = hasSelectedFinding || hasChain ? 'finding' : 'outcome';
  return (
    <div
      className="right-column"
      data-upper={upper === 'findings' ? reportKind : 'other'}
      data-explaining={lower === 'details'}
      data-lower={lesson ? 'lesson' : (lower ?? 'none')}
      hidden={partCount === 0}
      style={partCount > 1 ? undefined : { gridTemplateRows: 'minmax(0, 1fr)' }}
    >
      {upper && (
        <div className="column-part min-h-0" translate="no">
          <DrawingGuard key={upper}>{panels[upper]}</DrawingGuard>
        </div>
      )}
      <div
        className={`column-part relative min-h-0 border-line ${upper ? 'border-t' : ''} ${lesson ? 'border-b' : ''}`}
        hidden={lower === null}
        translate="no"
      >
        <div id={INSPECTOR_SLOT_ID} className="h-full" hidden={lower !== 'details'} />
        <DrawingGuard key={lower}>{lower && panels[lower]}</DrawingGuard>
      </div>
      {lesson && (
        <div className="column-part min-h-0">
          <DrawingGuard key={isRecording ? report?.at : liveLesson?.title}>{lesson}</DrawingGuard>
        </div>
      )}
    </div>
  );
}
