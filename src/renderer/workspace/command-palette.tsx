// Ctrl/⌘ K: every action of the window by name.

import { Command } from 'cmdk';
import { Dialog } from 'radix-ui';
import { useState } from 'react';
import { supports } from '../../../engine/protocol/control/engine-profile.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { type Mode, profileOfMode } from '../../shared/mode.ts';
import { pickFile } from '../actions/files.ts';
import type { Panel } from '../actions/panel.ts';
import { openWhatIf } from '../actions/what-if-actions.ts';
import { focusConsole } from '../browser/focus-console.ts';
import { Modal } from '../components/modal.tsx';
import { useCanOpenWhatIf } from '../features/what-if/what-if-button.tsx';
import { useCluster, useInterface, useMode, usePanel, useView } from '../hooks/panel-context.tsx';
import { allActions } from '../model/actions/cluster-actions.ts';
import { nodeName } from '../model/text/appearance.ts';
import { closeInspector, type Overlay, openTab, showComparison, THEMES } from '../store/interface-store.ts';
import { SHIPPED } from '../transport/shipped-recordings.ts';
import { useTabs } from './use-tabs.ts';

interface PaletteItem {
  group: string;
  label: string;
  hint?: string | undefined;
  run: () => void;
}

export function CommandPalette() {
  const panel = usePanel();
  const open = useInterface((state) => state.overlay === 'palette');
  const hasView = useCluster(({ view }) => view !== null);
  const close = () => panel.ui.setState({ overlay: null });
  if (!open || !hasView) return null;
  return (
    <Modal onClose={close} className="palette" aria-describedby={undefined}>
      <Dialog.Title className="sr-only">Command palette</Dialog.Title>
      <PaletteList close={close} />
    </Modal>
  );
}

function PaletteList({ close }: { close: () => void }) {
  const panel = usePanel();
  const view = useView((current) => current);
  const mode = useMode();
  const tabs = useTabs().map(({ id, paletteLabel }) => ({
    group: 'Window',
    label: paletteLabel,
    run: () => openTab(panel.ui, id),
  }));
  const all: PaletteItem[] = [...clusterItems(panel, mode, view), ...windowItems(panel, mode), ...tabs];
  if (useCanOpenWhatIf())
    all.push({
      group: 'Window',
      label: 'What if?',
      hint: 'edit a rule of Raft and try to break it',
      run: () => void openWhatIf(panel),
    });
  const [typed, setTyped] = useState('');
  const items = found(all, typed);
  const groups = [...new Set(items.map(({ group }) => group))];
  return (
    <Command label="Command palette" loop shouldFilter={false}>
      <Command.Input
        placeholder="Search commands"
        value={typed}
        onValueChange={setTyped}
        maxLength={1000}
        autoFocus
      />
      <Command.List>
        <Command.Empty>No command matches. Type help in the console to list more commands.</Command.Empty>
        {groups.map((group) => (
          <Command.Group key={group} heading={group}>
            {items
              .filter((item) => item.group === group)
              .map((item) => (
                <Command.Item
                  key={item.label}
                  value={item.label}
                  className="menu-item"
                  onSelect={() => {
                    close();
                    item.run();
                  }}
                >
                  {item.label}
                  {item.hint === undefined ? null : <span className="menu-hint">{item.hint}</span>}
                </Command.Item>
              ))}
          </Command.Group>
        ))}
      </Command.List>
    </Command>
  );
}

/**
 * Each typed word must begin a word of the item. Enter runs the first, so what changes the cluster leads only when its own verb
 * is typed: `log` shows the log, and does not corrupt it.
 */
function found(items: readonly PaletteItem[], typed: string): readonly PaletteItem[] {
  const wordsOf = (text: string): string[] => text.toLowerCase().match(/[\p{L}\d?]+/gu) ?? [];
  if (typed.trim() === '') return items;
  const wanted = wordsOf(typed);
  const fits = (text: string) =>
    wanted.length > 0 && wanted.every((begin) => wordsOf(text).some((word) => word.startsWith(begin)));
  const rank = ({ group, label }: PaletteItem) => {
    if (wordsOf(label)[0] === wanted[0]) return 0;
    return group === 'Window' ? 1 : fits(label) ? 2 : 3;
  };
  return items
    .filter(({ label, hint = '' }) => fits(`${label} ${hint}`))
    .toSorted((left, right) => rank(left) - rank(right));
}

/** Lists only the actions that are enabled. */
function clusterItems({ actions, ui, cluster }: Panel, mode: Mode, view: ClusterView): PaletteItem[] {
  const commands = allActions(mode, view, cluster.store.getState().info?.platform).flatMap((action) => {
    const { paletteLabel: label, hint, command, obstacle } = action;
    if (label === undefined || obstacle !== undefined) return [];
    const target = 'target' in command ? command.target : null;
    const group = target?.kind === 'node' ? `Node ${nodeName(target.nodeId)}` : 'Cluster';
    return { group, label, hint, run: () => void actions.perform(command) };
  });
  const inspections = view.nodes.map(({ process: { nodeId } }) => ({
    group: `Node ${nodeName(nodeId)}`,
    label: `Inspect ${nodeName(nodeId)}`,
    run: () => ui.setState({ selectedNode: nodeId, why: null }),
  }));
  // Inspect is the first item of a node, so that Enter after a node's name changes nothing.
  const isOfCluster = ({ group }: PaletteItem): boolean => group === 'Cluster';
  return [...commands.filter(isOfCluster), ...inspections, ...commands.filter((each) => !isOfCluster(each))];
}

function windowItems({ actions, ui, tape }: Panel, mode: Mode): PaletteItem[] {
  const { cluster, time, host, isAutoplay } = mode;
  if (isAutoplay) return [];
  const { outline, hasLive } = tape.store.getState();
  const gap = outline?.gaps.findLast(({ to }) => to !== null);
  const hasLessons = (cluster === 'own' || cluster === 'sandbox') && time !== 'past';
  const canSwitch = hasLive && supports(profileOfMode(mode), 'otherClusters');
  const canSave = cluster !== 'recording';
  const saveHint = 'may contain typed values';
  const item = (label: string, run: () => void, hint?: string) => ({ group: 'Window', label, run, hint });
  const open = (overlay: Overlay) => () => ui.setState({ overlay });
  const save = (format: 'recording' | 'page') => () => {
    const { to } = tape.edges();
    void actions.saveRecording({ from: to - 10 * 60_000, to }, format);
  };
  return [
    hasLive && time === 'past' && item('Back to live', () => tape.live(), 'Esc'),
    hasLessons && item('Lessons…', open('lessons'), 'guided experiments'),
    hasLessons && item('Save as lesson', () => void actions.saveLesson(), 'from recent console commands'),
    cluster === 'own' && item('Compare results', () => showComparison(ui), 'with their timing'),
    gap !== undefined && item('Replay the last failover slowly', () => void tape.replayFailover(gap)),
    item('Open a recording…', () => pickFile((file) => void actions.openRecording(file))),
    canSave && item('Save the last 10 minutes as a recording', save('recording'), saveHint),
    canSave && host !== 'page' && item('Save the last 10 minutes as a web page', save('page'), saveHint),
    ...SHIPPED.map(
      (each) => canSwitch && item(`Recording: ${each.title}`, () => void actions.openShipped(each)),
    ),
    canSwitch && host !== 'page' && item('Attach to a cluster…', open('attach'), 'Quorumlab or etcd'),
    hasLive && item('Focus the console', focusConsole),
    hasLive && item('Clear the console', actions.clearConsole),
    item('Present', () => ui.setState({ isPresenting: true })),
    ...THEMES.map((theme) => item(`Theme: ${theme}`, () => ui.setState({ theme }))),
    item('Keyboard shortcuts', open('shortcuts'), '?'),
    item('Show events', () => closeInspector(ui)),
  ].filter((each) => each !== false);
}
