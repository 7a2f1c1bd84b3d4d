// The top bar's menu of less frequent actions.
import { Ellipsis } from 'lucide-react';
import { supports } from '../../../../engine/protocol/control/engine-profile.ts';
import { profileOfMode } from '../../../shared/mode.ts';
import { openWhatIf } from '../../actions/what-if-actions.ts';
import { Button } from '../../components/button.tsx';
import { copyImage, type ImageSource, imageSources, saveImage } from '../../components/images.ts';
import { MenuButton, type MenuEntry } from '../../components/menu.tsx';
import { useActionMenu } from '../../components/use-action-menu.tsx';
import { useRecordingsMenu } from '../../features/recordings/use-recordings-menu.ts';
import { useCanOpenWhatIf } from '../../features/what-if/what-if-button.tsx';
import { useInterface, useMode, usePanel } from '../../hooks/panel-context.tsx';
import { RESET, setupActions } from '../../model/actions/cluster-actions.ts';
import type { Overlay, Theme } from '../../store/interface-store.ts';

const THEMES: readonly (readonly [Theme, string])[] = [
  ['system', 'System'],
  ['light', 'Light'],
  ['dark', 'Dark'],
];

export function MoreMenu() {
  const panel = usePanel();
  const { ui } = panel;
  const isPresenting = useInterface((state) => state.isPresenting);
  const canOpenWhatIf = useCanOpenWhatIf();
  const theme = useInterface((state) => state.theme);
  const mode = useMode();
  const { cluster, host } = mode;
  const canAttach =
    cluster !== 'recording' && supports(profileOfMode(mode), 'otherClusters') && host !== 'page';
  const hasLessons = cluster === 'own' || cluster === 'sandbox';
  const setup = useActionMenu(setupActions);
  const reset = useActionMenu(() => [RESET]);
  const recordings = useRecordingsMenu();
  const open = (overlay: Overlay) => () => ui.setState({ overlay });
  const entries: (MenuEntry | false)[] = [
    isPresenting && hasLessons && { kind: 'item', label: 'Lessons', onSelect: open('lessons') },
    isPresenting &&
      canOpenWhatIf && { kind: 'item', label: 'What if?', onSelect: () => void openWhatIf(panel) },
    ...setup,
    recordings,
    imageMenu('Copy image', copyImage),
    imageMenu('Save image…', saveImage),
    canAttach && { kind: 'item', label: 'Attach to a cluster…', onSelect: open('attach') },
    {
      kind: 'sub',
      label: 'Theme',
      entries: THEMES.map(([value, label]) => ({
        kind: 'item',
        label,
        hint: value === theme ? '✓' : '',
        onSelect: () => ui.setState({ theme: value }),
      })),
    },
    { kind: 'item', label: 'Command palette', hint: 'Ctrl K', onSelect: open('palette') },
    { kind: 'item', label: 'Keyboard shortcuts', hint: '?', onSelect: open('shortcuts') },
    reset.length > 0 && { kind: 'separator', id: 'reset' },
    ...reset,
  ];
  return (
    <MenuButton label="More actions" align="end" entries={entries.filter((entry) => entry !== false)}>
      <Button aria-label="More actions" data-shape="icon">
        <Ellipsis size={15} />
      </Button>
    </MenuButton>
  );
}

function imageMenu(label: string, act: (source: ImageSource) => Promise<void>): MenuEntry {
  return {
    kind: 'sub',
    label,
    // The figures are read when the menu opens, because they change without a render of this component.
    get entries(): MenuEntry[] {
      return imageSources().map((source) => ({
        kind: 'item',
        label: source.name,
        onSelect: () => void act(source),
      }));
    },
  };
}
