// Recordings in and out: the last minutes as a file for others, and theirs in this window.
import { Download, FolderOpen, Globe, Play } from 'lucide-react';
import { Button } from '../../components/button.tsx';
import { MenuButton, type MenuEntry } from '../../components/menu.tsx';
import { edgesOf } from '../../model/playback/time-range.ts';
import { pickFile } from '../../store/files.ts';
import { useActions, useMode, usePanel, useTape } from '../../store/panel-context.tsx';
import { SHIPPED } from '../../store/shipped-recordings.ts';

const MINUTE_MS = 60_000;

export function RecordingsMenu() {
  const { tape } = usePanel();
  const actions = useActions();
  const canSave = useMode().cluster !== 'recording';
  // The template of a web page is a file that the playground page cannot load.
  const isPage = useMode().host === 'page';
  const hasFiles = useTape(({ hasLive }) => hasLive);
  const saves = (as: 'recording' | 'page'): readonly MenuEntry[] => {
    const save = (label: string, lastMs: number | null): MenuEntry => ({
      ...({ kind: 'item', label } as const),
      onSelect: () => {
        const all = tape.edges();
        const seen = edgesOf(tape.store.getState().range, all);
        void actions.saveRecording(lastMs === null ? seen : { from: all.to - lastMs, to: all.to }, as);
      },
    });
    return [
      save('Visible range', null),
      save('Last minute', MINUTE_MS),
      save('Last 10 minutes', 10 * MINUTE_MS),
      save('Entire history', Number.MAX_SAFE_INTEGER),
    ];
  };
  const entries: readonly MenuEntry[] = [
    {
      ...({ kind: 'item', label: 'Open a recording…', hint: 'or drop a file on the window' } as const),
      icon: <FolderOpen size={14} />,
      onSelect: () => pickFile((file) => void actions.openRecording(file)),
    },
    ...(hasFiles
      ? SHIPPED.map((shipped) => ({
          ...({ kind: 'item', label: shipped.title, icon: <Play size={14} /> } as const),
          onSelect: () => void actions.openShipped(shipped),
        }))
      : []),
    ...(canSave
      ? ([
          { kind: 'separator', id: 'save' },
          {
            ...({ kind: 'sub', label: 'Save as a recording' } as const),
            entries: saves('recording'),
            icon: <Download size={14} />,
          },
        ] as const)
      : []),
    ...(canSave && !isPage
      ? ([
          {
            kind: 'sub',
            label: 'Save as a standalone web page',
            entries: saves('page'),
            icon: <Globe size={14} />,
          },
        ] as const)
      : []),
  ];
  return (
    <MenuButton label="Recordings" entries={entries} align="end">
      <Button>Recordings</Button>
    </MenuButton>
  );
}
