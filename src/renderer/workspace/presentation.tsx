// The layout of Present: the nodes, one drawing and the charts, above the prompt and the caption of a lesson.
import { isChartId } from '../../shared/charts.ts';
import { deferred } from '../components/deferred.tsx';
import { DrawingGuard } from '../components/drawing-guard.tsx';
import { useIsSandbox, useMode } from '../hooks/panel-context.tsx';
import { useOpenLesson } from '../hooks/use-open-lesson.ts';
import { useEnlarged } from '../hooks/use-presentation.ts';
import { PromptBar, useHasTabs } from './board.tsx';
import { RightColumn } from './right-column.tsx';
import { Stage } from './stage.tsx';
import { TabPanel } from './tab-panel.tsx';

const LessonPanel = deferred('LessonPanel');

export function Presentation() {
  const openLesson = useOpenLesson();
  const lesson = useMode().cluster === 'recording' ? null : openLesson;
  const isSandbox = useIsSandbox();
  const enlarged = useEnlarged();
  const hasTabs = useHasTabs();
  const hasNodes = enlarged === null || enlarged === 'nodes';
  const hasDrawing = enlarged === 'drawing' || (enlarged === null && hasTabs);
  return (
    <div
      className="presentation"
      data-testid="presentation"
      data-chart-enlarged={isChartId(enlarged)}
      data-captioned={lesson !== null}
      data-sandbox={isSandbox}
    >
      <div className="presentation-board" translate="no" hidden={!hasNodes && !hasDrawing}>
        <DrawingGuard>{hasNodes ? <Stage /> : null}</DrawingGuard>
        {hasDrawing ? <TabPanel /> : null}
      </div>
      <DrawingGuard>
        <RightColumn />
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
