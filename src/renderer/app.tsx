import { Tooltip } from 'radix-ui';
import { useEffect } from 'react';
import { Toaster } from 'sonner';
import { deferred } from './components/deferred.tsx';
import { DialogGuard, DrawingGuard } from './components/drawing-guard.tsx';
import { PermissionDialog } from './features/attach/permission-dialog.tsx';
import { AutoplayEnded } from './features/autoplay/autoplay-ended.tsx';
import { DropArea } from './features/recordings/drop-area.tsx';
import { useCluster, useInterface, usePanel, useTape } from './hooks/panel-context.tsx';
import { useTheme } from './hooks/theme.ts';
import { useHasAutoplayEnded } from './store/autoplay.ts';
import { CONSOLE_STATE } from './store/console-state.ts';
import { closeInspector } from './store/interface-store.ts';
import { followWatches, showEarlierWatches } from './store/watch-lines.ts';
import { InputDialog, WarningDialog } from './workspace/action-dialogs.tsx';
import { BlankScreen } from './workspace/blank-screen.tsx';
import { Connecting, Opening } from './workspace/connection-states.tsx';
import { useDeferredLoading } from './workspace/deferred.tsx';
import { useShortcuts } from './workspace/shortcuts.ts';
import { ShortcutsDialog } from './workspace/shortcuts-dialog.tsx';
import { useFramedForms } from './workspace/use-framed-forms.ts';
import { useFullScreen } from './workspace/use-full-screen.ts';
import { Workspace } from './workspace/workspace.tsx';

const AttachDialog = deferred('AttachDialog');
const LessonList = deferred('LessonList');
const CommandPalette = deferred('CommandPalette');

export function App() {
  const theme = useTheme();
  const ready = useCluster(({ view }) => view !== null);
  // A page that carries its recording: there is nothing else to show.
  const isOpening = useTape(({ hasLive, recording }) => !hasLive && recording === null);
  useShortcuts();
  useFramedForms();
  useFullScreen();
  useDeferredLoading();
  const { cluster, stores, ui, tape, actions } = usePanel();
  const consoleStore = stores.of(CONSOLE_STATE);
  useEffect(() => followWatches(cluster, consoleStore), [cluster, consoleStore]);
  useEffect(
    () => showEarlierWatches(cluster, consoleStore, actions.listWatches),
    [cluster, consoleStore, actions],
  );
  useEffect(
    () =>
      tape.store.subscribe(({ recording }, before) => {
        if (recording !== before.recording) stores.resetPerSource();
      }),
    [tape, stores],
  );
  const clusterId = useCluster(() => cluster.clusterId);
  useEffect(() => {
    // A recording keeps its selection when the live cluster connects behind it.
    if (clusterId !== null && tape.store.getState().recording === null) closeInspector(ui);
  }, [clusterId, ui, tape]);
  const isPresenting = useInterface((state) => state.isPresenting);
  useEffect(() => {
    document.documentElement.dataset.presenting = String(isPresenting);
  }, [isPresenting]);
  // A lesson that begins takes the place of an older answer. One of the past does not.
  const running = useCluster(() => (cluster.lesson?.ended === null ? cluster.lesson.title : null));
  useEffect(() => {
    if (running === null) return;
    closeInspector(ui);
    // A lesson's text can refer to the lag without a `show`.
    ui.setState({ secondChart: 'lag' });
  }, [running, ui]);
  if (useHasAutoplayEnded()) return <AutoplayEnded />;
  return (
    <Tooltip.Provider delayDuration={350} skipDelayDuration={150}>
      <DrawingGuard>{isOpening ? <Opening /> : ready ? <Workspace /> : <Connecting />}</DrawingGuard>
      <div translate="no">
        <DropArea />
        <InputDialog />
        <WarningDialog />
        <DialogGuard>
          <ShortcutsDialog />
          <CommandPalette />
          <LessonList />
          <AttachDialog />
        </DialogGuard>
        <PermissionDialog />
        <BlankScreen />
        <Toaster
          theme={theme}
          position="bottom-right"
          offset={{ bottom: 124, right: 16 }}
          visibleToasts={4}
          // Below menus, which open in the same corner, and above dialogs.
          style={{ zIndex: 45 }}
          toastOptions={{ unstyled: true, classNames: { toast: 'toast' }, duration: 7000 }}
        />
      </div>
    </Tooltip.Provider>
  );
}
