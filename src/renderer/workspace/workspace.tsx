// The layout of the window: top bar, stage, tab panel, prompt, right column and timeline.

import { useLayoutEffect, useRef } from 'react';
import { Group, Panel, Separator } from 'react-resizable-panels';
import { focusInPage } from '../browser/host-page.ts';
import { deferred } from '../components/deferred.tsx';
import { DrawingGuard } from '../components/drawing-guard.tsx';
import { INSPECTOR_SLOT_ID } from '../components/inspector-slot.tsx';
import { AutoplayBar } from '../features/autoplay/autoplay-bar.tsx';
import { FaultControls } from '../features/faults/fault-controls.tsx';
import { LinkProgress } from '../features/sharing/link-progress.tsx';
import { focusTimeline } from '../features/timeline/focus-timeline.ts';
import { JudgementBadge } from '../features/timeline/judgement-badge.tsx';
import { Timeline } from '../features/timeline/timeline.tsx';
import { useInterface, useIsSimulated, useMode, useTape } from '../hooks/panel-context.tsx';
import { FirstScreenContext, useIsUntouched } from '../hooks/use-first-screen.ts';
import { useLayout } from '../hooks/use-layout.ts';
import { useHiddenParts } from '../hooks/use-open-lesson.ts';
import { useIsPresented } from '../hooks/use-presentation.ts';
import { Board } from './board.tsx';
import { ConnectionNotice } from './connection-states.tsx';
import { Presentation } from './presentation.tsx';
import { rememberedLayout } from './remembered-layout.ts';
import { RightColumn } from './right-column.tsx';
import { useHasWideHead, WideHead } from './stage.tsx';
import { TopBar } from './top-bar/top-bar.tsx';
import { useAutomaticTab } from './use-automatic-tab.ts';

const MessagesPanel = deferred('MessagesPanel');

export function Workspace() {
  return (
    <FirstScreenContext value={useIsUntouched()}>
      <Regions />
    </FirstScreenContext>
  );
}

function Regions() {
  const isPresented = useIsPresented();
  const hasNodes = useTape(({ recording }) => recording === null || recording.all.spans.length > 0);
  const sourceNumber = useTape((state) => state.sourceNumber);
  const { time, isAutoplay } = useMode();
  const layout = useLayout();
  const hasWideHead = useHasWideHead();
  const hidden = useHiddenParts();
  useLayoutEffect(() => {
    document.documentElement.dataset.layout = layout;
  }, [layout]);
  useReplayFocus(time === 'past');
  useAutomaticTab();
  if (!hasNodes) return <ClientHistory key={sourceNumber} />;
  const board = (
    <DrawingGuard>
      <Board />
    </DrawingGuard>
  );
  return (
    <div className="workspace flex h-full flex-col" data-hidden={hidden.join(' ')}>
      <DrawingGuard isBar>
        {isAutoplay ? <AutoplayBar controls={<FaultControls />} /> : <TopBar />}
      </DrawingGuard>
      <SimulationNotice />
      <LinkProgress />
      <ConnectionNotice />
      {hasWideHead ? (
        <DrawingGuard isBar>
          <WideHead />
        </DrawingGuard>
      ) : null}
      <main key={sourceNumber} className="min-h-0 flex-1">
        {isPresented ? (
          <Presentation />
        ) : layout === 'stacked' ? (
          <>
            <div className="board-frame">{board}</div>
            <DrawingGuard>
              <RightColumn />
            </DrawingGuard>
          </>
        ) : (
          <Group {...rememberedLayout('main-columns')}>
            <Panel id="stage-panel" minSize={layout === 'full' ? 520 : 400}>
              {board}{' '}
            </Panel>
            <Separator className="handle" aria-label="Width of the right column" />
            <Panel
              id="inspector-panel"
              defaultSize="26%"
              minSize={layout === 'compact' ? 300 : 320}
              maxSize={640}
            >
              <DrawingGuard>
                <RightColumn />
              </DrawingGuard>
            </Panel>
          </Group>
        )}
      </main>
      <DrawingGuard isBar>
        <Timeline aside={<JudgementBadge />} />
      </DrawingGuard>
    </div>
  );
}

/** Restores the keyboard focus if the control that started or ended a replay has disappeared. */
function useReplayFocus(isPast: boolean): void {
  const wasPast = useRef(isPast);
  useLayoutEffect(() => {
    if (wasPast.current === isPast) return;
    wasPast.current = isPast;
    if (document.activeElement !== document.body) return;
    if (isPast) focusTimeline();
    else focusInPage(document.querySelector<HTMLElement>('.experiment.result'));
  }, [isPast]);
}

function SimulationNotice() {
  const { cluster, host } = useMode();
  const isSimulated = useIsSimulated();
  return (cluster === 'recording' ? isSimulated : host === 'page') ? (
    <section
      aria-label="Simulation"
      className="border-b border-line bg-sunken px-3 text-small text-dim"
      data-testid="simulation-notice"
    >
      Processes, disks and the network are simulated. Timings are not measurements of a real cluster.
    </section>
  ) : null;
}

/** A recording that has only client operations. Their diagram takes the place of the stage. */
function ClientHistory() {
  const hasLive = useTape((state) => state.hasLive);
  const hasDetails = useInterface(({ detailsId }) => detailsId !== null);
  return (
    <div translate="no" className="flex h-full flex-col">
      <DrawingGuard isBar>
        <TopBar />
      </DrawingGuard>
      <main className="flex min-h-0 flex-1 bg-surface">
        <div className="min-w-0 flex-1">
          <DrawingGuard>
            <MessagesPanel />
          </DrawingGuard>
        </div>
        <div id={INSPECTOR_SLOT_ID} className="w-85 border-l border-line" hidden={!hasDetails} />
      </main>
      {hasLive ? (
        <DrawingGuard isBar>
          <Timeline />
        </DrawingGuard>
      ) : null}
    </div>
  );
}
