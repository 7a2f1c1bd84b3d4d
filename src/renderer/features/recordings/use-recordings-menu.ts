// The submenu that opens and saves recordings.
import { pickFile } from '../../actions/files.ts';
import type { MenuEntry } from '../../components/menu.tsx';
import { useCluster, useMode, usePanel, useTape } from '../../hooks/panel-context.tsx';
import { SHIPPED } from '../../transport/shipped-recordings.ts';

const RANGES: readonly (readonly [label: string, lastMs: number | null])[] = [
  ['Visible range', null],
  ['Last minute', 60_000],
  ['Last 10 minutes', 600_000],
  ['Entire history', Number.MAX_SAFE_INTEGER],
];

export function useRecordingsMenu(): MenuEntry {
  const { tape, actions, cluster: feed } = usePanel();
  const { cluster, host } = useMode();
  const hasLive = useTape((state) => state.hasLive);
  const hasProgramRequests = useTape((state) => state.hasLiveRequests);
  const hasRequests = useCluster(() => feed.hasNamedRequests) || hasProgramRequests;
  const ranges = (as: 'recording' | 'page', withRequests: boolean): MenuEntry[] =>
    RANGES.map(([label, lastMs]) => ({
      kind: 'item',
      label,
      onSelect: () => {
        const { to } = tape.edges();
        const range = lastMs === null ? tape.visibleEdges() : { from: to - lastMs, to };
        void actions.saveRecording(range, as, { withRequests });
      },
    }));
  const saves = (as: 'recording' | 'page'): MenuEntry[] => {
    if (!hasRequests) return ranges(as, false);
    const label = 'With the keys and values of all requests';
    return [
      ...ranges(as, false),
      { kind: 'separator', id: 'requests' },
      { kind: 'sub', label, entries: ranges(as, true) },
    ];
  };
  const entries: MenuEntry[] = [
    {
      kind: 'item',
      label: 'Open a recording…',
      hint: 'or drop a file on the window',
      onSelect: () => pickFile((file) => void actions.openRecording(file)),
    },
  ];
  for (const shipped of hasLive ? SHIPPED : [])
    entries.push({ kind: 'item', label: shipped.title, onSelect: () => void actions.openShipped(shipped) });
  if (cluster !== 'recording') {
    entries.push({ kind: 'separator', id: 'save' });
    entries.push({ kind: 'label', label: 'Saves values typed in step mode' });
    entries.push({ kind: 'sub', label: 'Save as a recording', entries: saves('recording') });
    // The template of a web page is a file that the playground page cannot load.
    if (host !== 'page')
      entries.push({ kind: 'sub', label: 'Save as a standalone web page', entries: saves('page') });
  }
  return { kind: 'sub', label: 'Recordings', entries };
}
