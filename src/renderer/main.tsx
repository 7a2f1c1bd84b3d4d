// Starts the window: the bridge to the host, the stores, and React.
import { createRoot } from 'react-dom/client';
import { toast } from 'sonner';
import { App } from './app.tsx';
import { playPageTape } from './features/recordings/play-page-tape.ts';
import { createActions } from './store/actions.ts';
import { createActivityStore } from './store/activity-store.ts';
import { ClusterFeed } from './store/cluster-store.ts';
import { createInterfaceStore } from './store/interface-store.ts';
import { keepPresentMode } from './store/keep-present-mode.ts';
import type { Notify } from './store/notify.ts';
import { PanelProvider } from './store/panel-context.tsx';
import { hostTape, TapeCursor } from './store/tape-cursor.ts';
import { reportVisibility } from './store/visibility.ts';
import { findPageTape } from './transport/page-tape.ts';
import { resolveBridge } from './transport/resolve-bridge.ts';
import './styles/index.css';

const root = document.getElementById('root');
if (root === null) {
  // It comes last in a saved page.
  document.body.textContent = 'This page is truncated. Download it again.';
  throw new Error('the page has no #root');
}

const pageTape = findPageTape();
const bridge = pageTape?.bridge ?? resolveBridge();
const ui = createInterfaceStore();
keepPresentMode(ui);
const cluster = new ClusterFeed(bridge);
bridge.on('cluster:switched', () => window.location.reload());
const tape = new TapeCursor(hostTape(bridge), cluster);
/** The same trouble twice is one notice. */
const notify: Notify = (title, description, way) =>
  toast.error(title, { description, id: description, action: way && { label: way.label, onClick: way.go } });
// The button of a notice leads into what was shown when it came.
tape.store.subscribe(({ recording }, before) => {
  if (recording === before.recording) return;
  for (const notice of toast.getToasts()) if ('action' in notice && notice.action) toast.dismiss(notice.id);
});
const panel = {
  ...{ cluster, ui, tape },
  activity: createActivityStore(cluster),
  actions: createActions({
    ...{ bridge, ui, tape, notify },
    attached: () => cluster.store.getState().info?.attached ?? null,
    clusterId: () => cluster.clusterId,
  }),
};

bridge.on('file:opened', async ({ name, url }) => {
  const response = await fetch(url);
  if (response.ok) await panel.actions.openFile(new File([await response.blob()], name));
  else notify(`${name} cannot be opened`, 'The file does not exist or is not readable.');
});
if (pageTape === null) reportVisibility(bridge, cluster);
else void playPageTape(pageTape, panel);

createRoot(root).render(
  <PanelProvider panel={panel}>
    <App />
  </PanelProvider>,
);
