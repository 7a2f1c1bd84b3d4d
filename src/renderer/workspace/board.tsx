// The left column: the stage, the tab panel and the prompt. No action moves their boundaries.
import { Group, Panel, Separator } from 'react-resizable-panels';
import { DrawingGuard } from '../components/drawing-guard.tsx';
import { ConsolePrompt } from '../features/console/console-prompt.tsx';
import { MoveControls } from '../features/step/move-controls.tsx';
import { ReplayControls } from '../features/timeline/timeline.tsx';
import { useIsSandbox, useMode, useTape, useView } from '../hooks/panel-context.tsx';
import { useIsThirdParty } from '../hooks/use-findings.ts';
import { useLayout } from '../hooks/use-layout.ts';
import { useHiddenParts } from '../hooks/use-open-lesson.ts';
import { rememberedLayout } from './remembered-layout.ts';
import { Stage } from './stage.tsx';
import { TabPanel } from './tab-panel.tsx';

/** Two rows of cards keep their buttons at these heights, which exclude the head of the stage. */
const CARDS_HEIGHT_MIN = { wide: 217, narrow: 243 };
const HEAD_HEIGHT = 64;
const SMALL_STAGE_HEIGHT_MIN = 220;

/** Whether a lesson has introduced the tabs. `controls` shows them even without the logs, whereas `details` does not. */
export function useHasTabs(): boolean {
  const hidden = useHiddenParts();
  return !hidden.includes('logs') || (hidden.includes('details') && !hidden.includes('controls'));
}

export function Board() {
  const isSandbox = useIsSandbox();
  const isThirdParty = useIsThirdParty();
  const isFull = useLayout() === 'full';
  const cards = useView(({ nodes, step }) => (nodes.length > 3 || step ? 'narrow' : 'wide'));
  const stageHeightMin = CARDS_HEIGHT_MIN[cards] + HEAD_HEIGHT;
  const [name, height] = isSandbox
    ? ['sandbox-rows', '42%']
    : isThirdParty
      ? ['lab-rows', '34%']
      : ['rows', '46%'];
  const hasTabs = useHasTabs();
  const key = hasTabs ? name : 'stage-only';
  return (
    <div translate="no" className="board flex h-full flex-col">
      <Group key={key} orientation="vertical" className="min-h-0 flex-1" {...rememberedLayout(key)}>
        <Panel id="topology-panel" minSize={isFull ? stageHeightMin : SMALL_STAGE_HEIGHT_MIN}>
          <DrawingGuard>
            <Stage />
          </DrawingGuard>
        </Panel>
        {hasTabs ? (
          <>
            <Separator className="handle" aria-label="Height of the panel" />
            <Panel id="tabs-panel" defaultSize={isFull ? height : '44%'} minSize={100}>
              <TabPanel />
            </Panel>
          </>
        ) : null}
      </Group>
      <PromptBar />
    </div>
  );
}

/** The prompt and its latest reply. In a sandbox, the bar also has the controls of the moves. */
export function PromptBar() {
  const moves = useView(({ step }) => step?.moves);
  const isSandbox = useIsSandbox();
  const hasLive = useTape((state) => state.hasLive);
  const { cluster } = useMode();
  return (
    <div className="prompt-bar" data-testid="prompt-bar" data-sandbox={isSandbox}>
      {cluster !== 'recording' && moves !== undefined ? <MoveControls moves={moves} /> : null}
      <div className="prompt-field">{hasLive ? <ConsolePrompt /> : null}</div>
      <ReplayControls />
    </div>
  );
}
