// The tabs of the drawer that the mode has. The drawer and the palette list them.
import { PROFILES } from '../../../../engine/protocol/control/engine-profile.ts';
import { hasDiskFiles } from '../../../shared/mode.ts';
import type { Tab } from '../../store/interface-store.ts';
import { useIsSandbox, useMode, useTape } from '../../store/panel-context.tsx';
import { useHasLogs } from '../log/use-logs.ts';

const TABS: readonly { id: Tab; label: string; paletteLabel: string }[] = [
  { id: 'console', label: 'Console', paletteLabel: 'Show the console' },
  { id: 'keys', label: 'Keys', paletteLabel: 'Show keys' },
  { id: 'log', label: 'Log', paletteLabel: 'Show the log' },
  { id: 'disk', label: 'Disk', paletteLabel: 'Show the write-ahead logs on disk' },
  { id: 'messages', label: 'Messages', paletteLabel: 'Show messages' },
  { id: 'members', label: 'Members', paletteLabel: 'Show members' },
  { id: 'charts', label: 'Metrics', paletteLabel: 'Show metrics' },
];

export function useTabs(): typeof TABS {
  const mode = useMode();
  const { cluster, engine } = mode;
  const hasLive = useTape((state) => state.hasLive);
  const isTest = useTape(({ recording }) => recording?.isTest === true);
  // Time in a sandbox does not pass by itself, so rates, latencies and the time axis of messages mean nothing there.
  const isSandbox = useIsSandbox();
  const reportsMessages = cluster !== 'attached' && !('messages' in PROFILES[engine].unsupported);
  const isAvailable: Record<Tab, boolean> = {
    console: hasLive,
    keys: hasLive && cluster !== 'lab' && !isSandbox,
    log: useHasLogs() && !isSandbox,
    disk: hasDiskFiles(mode),
    messages: (reportsMessages && !isSandbox) || cluster === 'recording',
    members: cluster !== 'lab',
    charts: cluster !== 'lab' && !isTest && !isSandbox,
  };
  return TABS.filter(({ id }) => isAvailable[id]);
}
