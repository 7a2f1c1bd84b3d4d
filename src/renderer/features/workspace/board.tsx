// The left column: the stage, the tab panel and the prompt. No action moves their boundaries.
import { Group, Panel, Separator } from 'react-resizable-panels';
import { DrawingGuard } from '../../components/drawing-guard.tsx';
import { useLayout } from '../../components/use-layout.ts';
import { useHiddenParts } from '../../components/use-open-lesson.ts';
import { useIsThirdParty } from '../../store/findings.ts';
import { useInterface, useIsSandbox, useMode, useTape, useView } from '../../store/panel-context.tsx';
import { ConsolePrompt } from '../console/console-prompt.tsx';
import { MoveControls } from '../step/move-controls.tsx';
import { PlaybackState } from '../timeline/timeline-head.tsx';
import { rememberedLayout } from './remembered-layout.ts';
import { Stage } from './stage.tsx';
import { TabPanel } from './tab-panel.tsx';

/** Two rows of cards below the result keep their buttons at this height. */
const STAGE_HEIGHT_MIN = 280;
const SMALL_STAGE_HEIGHT_MIN = 220;

export function Board() {
  const isSandbox = useIsSandbox();
  const isThirdParty = useIsThirdParty();
  const isFull = useLayout() === 'full';
  const isPresenting = useInterface((state) => state.isPresenting);
  const [name, height] = isSandbox
    ? ['sandbox-rows', '42%']
    : isThirdParty
      ? ['lab-rows', '34%']
      : [isPresenting ? 'present-rows' : 'rows', '46%'];
  const hasTabs = !useHiddenParts().includes('logs');
  const key = hasTabs ? name : 'stage-only';
  return (
    <div translate="no" className="flex h-full flex-col">
      <Group key={key} orientation="vertical" className="min-h-0 flex-1" {...rememberedLayout(key)}>
        <Panel
          id="topology-panel"
          minSize={isFull && !isPresenting ? STAGE_HEIGHT_MIN : SMALL_STAGE_HEIGHT_MIN}
        >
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
function PromptBar() {
  const moves = useView(({ step }) => step?.moves);
  const isSandbox = useIsSandbox();
  const isPresenting = useInterface((state) => state.isPresenting);
  const hasLive = useTape((state) => state.hasLive);
  const { cluster, time } = useMode();
  return (
    <div className="prompt-bar" data-testid="prompt-bar" data-sandbox={isSandbox}>
      {cluster !== 'recording' && moves !== undefined ? <MoveControls moves={moves} /> : null}
      <div className="prompt-field">{hasLive ? <ConsolePrompt /> : null}</div>
      {isPresenting && !isSandbox && time !== 'past' ? (
        <div className="flex h-9 px-2">
          <PlaybackState isCompact />
        </div>
      ) : null}
    </div>
  );
}
