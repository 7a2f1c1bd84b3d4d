// The layout of Present: the nodes, one drawing and the charts, above the prompt and the caption of a lesson.
import type { LessonView } from '../../analysis/model/lesson-view.ts';
import { isChartId } from '../../shared/charts.ts';
import { deferred } from '../components/deferred.tsx';
import { DrawingGuard } from '../components/drawing-guard.tsx';
import { useInterface, useIsSandbox, useMode, useView } from '../hooks/panel-context.tsx';
import { useOpenLesson } from '../hooks/use-open-lesson.ts';
import { useEnlarged } from '../hooks/use-presentation.ts';
import { useHasRequests } from '../hooks/use-requests.ts';
import { useSize } from '../hooks/use-size.ts';
import { ALL_PARTS, type PresentedParts, presentedParts } from '../model/presented-parts.ts';
import { PromptBar, useHasTabs } from './board.tsx';
import { RightColumn } from './right-column.tsx';
import { Stage } from './stage.tsx';
import { TabPanel } from './tab-panel.tsx';
import { useClicker } from './use-clicker.ts';

const LessonPanel = deferred('LessonPanel');

export function Presentation() {
  const openLesson = useOpenLesson();
  const lesson = useMode().cluster === 'recording' ? null : openLesson;
  const isSandbox = useIsSandbox();
  const enlarged = useEnlarged();
  const hasTabs = useHasTabs();
  const { ref, size } = useSize<HTMLDivElement>();
  const parts = useParts(lesson, size.height);
  const hasNodes = enlarged === null ? parts.hasNodes : enlarged === 'nodes';
  const hasDrawing = enlarged === null ? hasTabs && parts.drawing !== null : enlarged === 'drawing';
  useClicker(lesson !== null);
  return (
    <div
      className="presentation"
      data-testid="presentation"
      data-chart-enlarged={isChartId(enlarged)}
      data-captioned={lesson !== null}
      data-sandbox={isSandbox}
      data-drawing={parts.drawing}
      data-charts={parts.charts}
    >
      <div ref={ref} className="presentation-room" />
      <div className="presentation-board" translate="no" hidden={!hasNodes && !hasDrawing}>
        <DrawingGuard>{hasNodes ? <Stage /> : null}</DrawingGuard>
        {hasDrawing ? <TabPanel /> : null}
      </div>
      <DrawingGuard>
        <RightColumn hasCharts={parts.charts !== null} />
      </DrawingGuard>
      <div className="presentation-prompt" translate="no">
        <DrawingGuard isBar>
          <PromptBar />
        </DrawingGuard>
      </div>
      {lesson === null ? null : (
        <div className="presentation-caption">
          <DrawingGuard key={lesson.title}>
            <LessonPanel lesson={lesson} />
          </DrawingGuard>
        </div>
      )}
    </div>
  );
}

function useParts(lesson: LessonView | null, heightPx: number): PresentedParts {
  const isSandbox = useIsSandbox();
  const isOverview = useInterface(({ tab }) => tab === 'overview');
  const isInspecting = useInterface(
    ({ selectedNode, why, detailsId }) => (selectedNode ?? why ?? detailsId) !== null,
  );
  const hasLanes = useHasRequests();
  const nodeCount = useView(({ nodes }) => nodes.length);
  if (lesson === null) return ALL_PARTS;
  return presentedParts({
    view: lesson.show?.view,
    isOverview,
    isSandbox,
    isInspecting,
    hasLanes,
    nodeCount,
    heightPx,
  });
}
