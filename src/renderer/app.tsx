// The whole window: top bar, topology, inspector, tabs and timeline, and what it shows without a connection.
import { LoaderCircle, Unplug } from 'lucide-react';
import { Tooltip } from 'radix-ui';
import { useEffect } from 'react';
import { Group, type Layout, Panel, Separator } from 'react-resizable-panels';
import { Toaster } from 'sonner';
import { BottomTabs } from './bottom-tabs.tsx';
import { Button } from './components/button.tsx';
import { DrawingGuard } from './components/drawing-guard.tsx';
import { EmptyState } from './components/empty-state.tsx';
import { useTheme } from './components/theme.ts';
import { useWallTime } from './components/use-now.ts';
import { AttachDialog } from './features/attach/attach-dialog.tsx';
import { PermissionDialog } from './features/attach/permission-dialog.tsx';
import { Inspector } from './features/inspector/inspector.tsx';
import { LessonList } from './features/lessons/lesson-list.tsx';
import { LessonPanel } from './features/lessons/lesson-panel.tsx';
import { LessonReport } from './features/lessons/lesson-report.tsx';
import { LogCells } from './features/log/log-cells.tsx';
import { MessagesPanel } from './features/messages/messages-panel.tsx';
import { DropArea } from './features/recordings/drop-area.tsx';
import { Timeline } from './features/timeline/timeline.tsx';
import { CommandPalette } from './features/top-bar/command-palette.tsx';
import { ResetDialog, ShortcutsDialog } from './features/top-bar/dialogs.tsx';
import { useShortcuts } from './features/top-bar/shortcuts.ts';
import { TopBar } from './features/top-bar/top-bar.tsx';
import { Topology } from './features/topology/topology.tsx';
import { duration } from './model/text/format.ts';
import { pickFile } from './store/files.ts';
import { useActions, useCluster, useInterface, usePanel, useTape, useView } from './store/panel-context.tsx';
import { recall, remember } from './store/remember.ts';
import { followWatches } from './store/watch-lines.ts';

export function App() {
  const theme = useTheme();
  const ready = useCluster(({ view }) => view !== null);
  // A page that carries its recording: there is nothing else to show.
  const isOpening = useTape(({ hasLive, recording }) => !hasLive && recording === null);
  useShortcuts();
  const { cluster, ui, tape } = usePanel();
  useEffect(() => followWatches(cluster, ui), [cluster, ui]);
  // An answer is about what was shown when it was asked for.
  useEffect(
    () =>
      tape.store.subscribe(({ recording }, before) => {
        if (recording !== before.recording) ui.setState({ why: null });
      }),
    [tape, ui],
  );
  const clusterId = useCluster(() => cluster.clusterId);
  useEffect(() => {
    if (clusterId !== null) ui.setState({ why: null });
  }, [clusterId, ui]);
  const isPresenting = useInterface((state) => state.isPresenting);
  useEffect(() => {
    document.documentElement.dataset.presenting = String(isPresenting);
  }, [isPresenting]);
  // A lesson that begins takes the place of an older answer. One of the past does not.
  const running = useCluster(() => (cluster.lesson?.ended === null ? cluster.lesson.title : null));
  useEffect(() => {
    if (running !== null) ui.setState({ why: null });
  }, [running, ui]);
  // A reset ends a lesson too, and so does another window.
  const hasLesson = useCluster(({ view, pastAt }) => pastAt !== null || view?.lesson != null);
  useEffect(() => {
    if (!hasLesson) ui.setState({ isPresenting: false });
  }, [hasLesson, ui]);
  return (
    <Tooltip.Provider delayDuration={350} skipDelayDuration={150}>
      <DrawingGuard>{isOpening ? <Opening /> : ready ? <Workspace /> : <Connecting />}</DrawingGuard>
      <DropArea />
      <ResetDialog />
      <ShortcutsDialog />
      <CommandPalette />
      <LessonList />
      <AttachDialog />
      <PermissionDialog />
      <Toaster
        theme={theme}
        position="bottom-right"
        offset={{ bottom: 124, right: 16 }}
        visibleToasts={4}
        // Below menus, which open in the same corner, and above the backdrop of a dialog.
        style={{ zIndex: 45 }}
        toastOptions={{ unstyled: true, classNames: { toast: 'toast' }, duration: 7000 }}
      />
    </Tooltip.Provider>
  );
}

function Workspace() {
  const isPresenting = useInterface((state) => state.isPresenting);
  const hasLive = useTape((state) => state.hasLive);
  // A recording of clients alone: the drawing has the whole window.
  const hasNodes = useTape(({ recording }) => recording === null || recording.all.spans.length > 0);
  if (!hasNodes) {
    return (
      <div className="flex h-full flex-col">
        <TopBar />
        <main className="min-h-0 flex-1 bg-surface">
          <MessagesPanel />
        </main>
        {hasLive ? <Timeline /> : null}
      </div>
    );
  }
  return (
    <div className="flex h-full flex-col">
      <TopBar />
      <LostNotice />
      <main className="min-h-0 flex-1">
        {/* Presenter mode has its own widths. */}
        <Group key={String(isPresenting)} {...remembered(isPresenting ? 'columns-presenting' : 'columns')}>
          <Panel id="stage-panel" minSize={520}>
            <Group orientation="vertical" {...remembered('rows')}>
              <Panel id="topology-panel" defaultSize="66%" minSize={360}>
                <div className="flex h-full flex-col">
                  <div className="min-h-0 flex-1">
                    <Topology />
                  </div>
                  <LogCells />
                </div>
              </Panel>
              {isPresenting ? null : (
                <>
                  <Separator className="handle" aria-label="Height of the topology" />
                  <Panel id="tabs-panel" defaultSize="34%" minSize={150}>
                    <BottomTabs />
                  </Panel>
                </>
              )}
            </Group>
          </Panel>
          <Separator className="handle" aria-label="Width of the inspector" />
          <Panel
            id="inspector-panel"
            defaultSize={isPresenting ? 500 : 348}
            minSize={300}
            maxSize={560}
            groupResizeBehavior="preserve-pixel-size"
          >
            <SidePanel />
          </Panel>
        </Group>
      </main>
      <Timeline />
    </div>
  );
}

/** The running lesson, or else the selected node. The answer to a "Why?" takes the place of both. */
function SidePanel() {
  const { cluster } = usePanel();
  // One that was closed since is no more than a part of the past.
  const openTitle = useCluster(() => cluster.lesson?.title);
  const lesson = useView((view) => (view.lesson?.title === openTitle ? view.lesson : null));
  const why = useInterface((state) => state.why);
  const isRecording = useTape(({ recording }) => recording !== null);
  const rehearsed = useTape(({ recording }) => recording?.lesson ?? null);
  if (why !== null) return <Inspector />;
  if (isRecording) return rehearsed === null ? <Inspector /> : <LessonReport lesson={rehearsed} />;
  return lesson === null ? <Inspector /> : <LessonPanel lesson={lesson} />;
}

function remembered(name: string) {
  const saved = recall<Layout | undefined>(`layout-${name}`, layoutIn, undefined);
  return {
    id: name,
    ...(saved === undefined ? {} : { defaultLayout: saved }),
    onLayoutChanged: (layout: Layout, { isUserInteraction }: { isUserInteraction: boolean }) => {
      if (isUserInteraction) remember(`layout-${name}`, layout);
    },
  };
}

function layoutIn(value: unknown): Layout | null {
  if (typeof value !== 'object' || value === null) return null;
  const sizes = Object.entries(value).filter(
    (entry): entry is [string, number] => typeof entry[1] === 'number',
  );
  return sizes.length === 0 ? null : Object.fromEntries(sizes);
}

function Opening() {
  const failure = useTape((state) => state.failure);
  const isRead = useInterface((state) => state.fileWork !== null);
  if (failure !== null) {
    return (
      <EmptyState icon={<Unplug size={24} />} title="The recording cannot be read">
        {failure}
      </EmptyState>
    );
  }
  // How far it is stands in its place.
  if (isRead) return null;
  return (
    <EmptyState icon={<LoaderCircle size={24} className="animate-spin" />} title="Opening the recording" />
  );
}

function Connecting() {
  const actions = useActions();
  const connection = useCluster((state) => state.connection);
  if (connection.state === 'lost') {
    return (
      <EmptyState
        icon={<Unplug size={24} />}
        title="The panel cannot be reached"
        action={
          <Button onClick={() => pickFile((file) => void actions.openRecording(file))}>
            Open a recording
          </Button>
        }
      >
        {connection.message} It is tried again every second. If the program has ended, start it again.
      </EmptyState>
    );
  }
  return (
    <EmptyState icon={<LoaderCircle size={24} className="animate-spin" />} title="Starting the cluster">
      The nodes open their logs and elect a leader.
    </EmptyState>
  );
}

/** Says that the connection is lost, and how old the shown state is. */
function LostNotice() {
  const connection = useCluster((state) => state.connection);
  const lost = connection.state === 'lost';
  const isPast = useCluster(({ pastAt }) => pastAt !== null);
  const now = useWallTime(1000, lost);
  if (!lost) return null;
  const age = isPast ? '' : `What you see is ${duration(now - connection.since)} old. `;
  return (
    <div
      role="alert"
      className="flex items-center gap-2 border-b border-line bg-bad/15 px-4 py-1.5 font-medium text-bad"
    >
      <Unplug size={14} aria-hidden="true" />
      The connection to the panel is lost. {age}It is tried again every second.
    </div>
  );
}
