// The drawer below the stage. Closed, it is one line with the console prompt and the tabs.
// In a sandbox, that line also has the controls of the moves.

import { ChevronDown, ChevronUp, Maximize2, Minimize2 } from 'lucide-react';
import { Tabs } from 'radix-ui';
import { type ComponentType, createElement, type ReactNode, useEffect } from 'react';
import { Group, Panel, Separator } from 'react-resizable-panels';
import { Button, IconButton } from '../../components/button.tsx';
import { deferred } from '../../components/deferred.tsx';
import { DrawingGuard } from '../../components/drawing-guard.tsx';
import { useOpenLesson } from '../../components/use-open-lesson.ts';
import { type DrawerState, openTab, type Tab } from '../../store/interface-store.ts';
import {
  useInterface,
  useIsSandbox,
  useMode,
  usePanel,
  useTape,
  useView,
} from '../../store/panel-context.tsx';
import { ConsolePrompt } from '../console/console-prompt.tsx';
import { MoveControls } from '../step/move-controls.tsx';
import { PlaybackState } from '../timeline/timeline-head.tsx';
import { useTabs } from '../top-bar/use-tabs.ts';
import { rememberedLayout } from './remembered-layout.ts';

const RulesPopover = deferred('RulesPopover');
const BODIES: Record<Tab, ComponentType> = {
  console: deferred('ConsolePanel'),
  keys: deferred('KeysPanel'),
  log: deferred('LogPanel'),
  disk: deferred('DiskPanel'),
  messages: deferred('MessagesPanel'),
  members: deferred('MembersPanel'),
  charts: deferred('ChartsPanel'),
};

const DEFAULT_SIZE = { id: 'tabs-panel', layout: 'drawer-rows', height: '32%' };
/** The Disk tab also takes the place of the log strip, so it has its own height. */
const DISK_SIZE = { id: 'disk-panel', layout: 'disk-rows', height: '54%' };
/** Two rows of cards keep their buttons at this height. */
const STEP_STAGE_HEIGHT_MIN = 294;

/** `children` is the stage, which the drawer shrinks or covers. */
export function Drawer({ children }: { children: ReactNode }) {
  const { ui, actions } = usePanel();
  const moves = useView(({ step }) => step?.moves);
  const isSandbox = useIsSandbox();
  const hasLesson = useOpenLesson() !== null;
  const isPresenting = useInterface((state) => state.isPresenting);
  const hasLive = useTape((state) => state.hasLive);
  const tabs = useTabs();
  const tab = useInterface((state) => tabs.find(({ id }) => id === state.tab) ?? tabs[0]);
  const { cluster, time } = useMode();
  const hasMoves = cluster !== 'recording' && moves !== undefined;
  // A sandbox shows its logs on the board, so a request for the Log tab leaves the drawer closed.
  const drawer = useInterface((state) => (isSandbox && state.tab === 'log' ? 'closed' : state.drawer));
  useEffect(() => {
    if (hasMoves) ui.setState({ drawer: 'closed' });
  }, [ui, hasMoves]);
  const shown = drawer === 'closed' ? undefined : tab;
  const size = shown?.id === 'disk' ? DISK_SIZE : DEFAULT_SIZE;
  return (
    <Tabs.Root
      value={shown?.id ?? ''}
      onValueChange={(value) => openTab(ui, value as Tab)}
      translate="no"
      activationMode="manual"
      className="flex h-full flex-col"
    >
      <Group
        orientation="vertical"
        className="min-h-0 flex-1"
        {...(drawer === 'open' && rememberedLayout(size.layout))}
      >
        {drawer === 'maximized' ? null : (
          <Panel id="topology-panel" minSize={isSandbox && size === DISK_SIZE ? STEP_STAGE_HEIGHT_MIN : 240}>
            {children}
          </Panel>
        )}
        {drawer === 'open' ? <Separator className="handle" aria-label="Height of the drawer" /> : null}
        {shown === undefined ? null : (
          <Panel
            key={size.id}
            id={size.id}
            defaultSize={drawer === 'open' ? size.height : '100%'}
            minSize={120}
          >
            <Tabs.Content value={shown.id} className="relative h-full bg-surface" tabIndex={-1}>
              <DrawingGuard key={shown.id}>{createElement(BODIES[shown.id])}</DrawingGuard>
            </Tabs.Content>
          </Panel>
        )}
      </Group>
      <div className="drawer-bar" data-testid="drawer" data-state={drawer} data-sandbox={isSandbox}>
        {hasMoves ? <MoveControls moves={moves} /> : null}
        <div className="drawer-prompt">{hasLive ? <ConsolePrompt /> : null}</div>
        {isPresenting && !isSandbox && time !== 'past' ? (
          <div className="flex h-9 px-2">
            <PlaybackState isCompact />
          </div>
        ) : null}
        <Tabs.List aria-label="Panels" className="flex h-9" hidden={isPresenting && drawer === 'closed'}>
          {tabs.map(({ id, label }) => (
            <Tabs.Trigger
              key={id}
              value={id}
              className="tab"
              hidden={hasMoves && id !== 'console' && id !== 'disk' && id !== shown?.id}
              {...(id !== shown?.id && { 'aria-controls': undefined })}
            >
              {label}
            </Tabs.Trigger>
          ))}
        </Tabs.List>
        {hasMoves && hasLesson && drawer === 'closed' ? <RulesPopover /> : null}
        {hasMoves && !hasLesson && drawer === 'closed' ? (
          <Button
            className="ml-1 self-center"
            disabled={moves.count === 0}
            onClick={() => void actions.saveLesson()}
          >
            Save as lesson
          </Button>
        ) : null}
        {hasMoves && drawer === 'closed' ? null : (
          <DrawerButtons drawer={drawer} tab={tab?.id ?? 'console'} />
        )}
      </div>
    </Tabs.Root>
  );
}

function DrawerButtons({ drawer, tab }: { drawer: DrawerState; tab: Tab }) {
  const { ui } = usePanel();
  const isClosed = drawer === 'closed';
  const isMaximized = drawer === 'maximized';
  return (
    <div className="flex h-9 items-center">
      <IconButton
        name={isMaximized ? 'Restore the drawer' : 'Maximize the drawer'}
        icon={isMaximized ? <Minimize2 size={13} /> : <Maximize2 size={13} />}
        onClick={() => ui.setState({ drawer: isMaximized ? 'open' : 'maximized' })}
      />
      <IconButton
        name={isClosed ? 'Open the drawer' : 'Close the drawer'}
        icon={isClosed ? <ChevronUp size={15} /> : <ChevronDown size={15} />}
        onClick={() => (isClosed ? openTab(ui, tab) : ui.setState({ drawer: 'closed' }))}
      />
    </div>
  );
}
