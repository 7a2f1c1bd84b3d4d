// The tabs that the mode has. The tab panel and the palette list them.
import { supports } from '../../../engine/protocol/control/engine-profile.ts';
import { hasDiskFiles, profileOfMode } from '../../shared/mode.ts';
import { useIsSandbox, useMode, useTape } from '../hooks/panel-context.tsx';
import { useHasLogs } from '../hooks/use-logs.ts';
import { useHasRequests } from '../hooks/use-requests.ts';
import type { Tab } from '../store/interface-store.ts';

const TABS: readonly { id: Tab; label: string; paletteLabel: string }[] = [
  { id: 'overview', label: 'Overview', paletteLabel: 'Show the overview' },
  { id: 'disk', label: 'Disk', paletteLabel: 'Show the write-ahead logs on disk' },
  { id: 'keys', label: 'Keys', paletteLabel: 'Show keys' },
  { id: 'console', label: 'Console', paletteLabel: 'Show the console' },
  { id: 'messages', label: 'Messages', paletteLabel: 'Show messages' },
  { id: 'requests', label: 'Requests', paletteLabel: 'Show the requests of clients' },
];

export function useTabs(): typeof TABS {
  const mode = useMode();
  const { cluster } = mode;
  const profile = profileOfMode(mode);
  const hasLive = useTape((state) => state.hasLive);
  const hasRequests = useHasRequests();
  // Time in a sandbox does not pass by itself, so the time axis of messages means nothing there.
  const isSandbox = useIsSandbox();
  const reportsMessages = cluster !== 'attached' && !('messages' in profile.unsupported);
  const isAvailable: Record<Tab, boolean> = {
    overview: true,
    console: hasLive,
    keys: hasLive && supports(profile, 'keys') && !isSandbox,
    disk:
      (useHasLogs() && !isSandbox) ||
      hasDiskFiles(mode) ||
      (!supports(profile, 'entries') && cluster !== 'recording'),
    messages: (reportsMessages && !isSandbox) || cluster === 'recording',
    requests: hasRequests,
  };
  return TABS.filter(({ id }) => isAvailable[id]);
}
