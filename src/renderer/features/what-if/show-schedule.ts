// Shows the schedule of a report in place of the user's sandbox, and restores that sandbox.
import { parseFragment } from '../../../shared/link-format.ts';
import type { Panel } from '../../actions/panel.ts';
import { playUndone } from '../../actions/play.ts';
import type { RuleSettings } from '../../model/rule-draft.ts';
import { DIALOG_STATE } from '../../store/dialog-state.ts';
import { motionEnded } from '../../store/motion-store.ts';
import { pause } from '../../store/play-store.ts';
import { type SavedSandbox, useWhatIf, type WhatIfState } from '../../store/what-if-store.ts';

export async function showSchedule(
  panel: Panel,
  target: SavedSandbox,
  base: RuleSettings,
  action: 'show' | 'play',
): Promise<void> {
  pause();
  const { loaded, saved, ownsSandbox } = useWhatIf.getState();
  if (loaded?.link !== target.link)
    return replaceSandbox(panel, target, (current) => ({
      loaded: { link: target.link, base },
      saved: [...saved, ...current],
      ownsSandbox: ownsSandbox && current.length === 0,
      onMount: action,
    }));
  if (!(await panel.actions.perform({ type: 'jump', move: target.position }))) return;
  // On a phone, the stage is above the panel.
  document.querySelector('.workspace')?.scrollTo({ top: 0 });
  await motionEnded();
  if (action === 'play') await playUndone(panel);
}

export async function restoreSandbox(panel: Panel): Promise<void> {
  pause();
  const { saved } = useWhatIf.getState();
  const target = saved.at(-1);
  if (target === undefined) return;
  await replaceSandbox(panel, target, (current) => ({
    loaded: null,
    saved: [...current, ...saved.slice(0, -1)],
    onMount: 'show',
  }));
}

/** Clears `loaded` at the first new move. A jump arrives as a whole view, and a new move as a step. */
export function watchForNewMoves({ cluster }: Panel): void {
  let position = cluster.store.getState().view?.step?.moves?.count;
  cluster.onLiveItems((items) => {
    for (const { item } of items) {
      if (item.type === 'view') position = item.view.step?.moves?.count;
      if (item.type === 'step' && item.step?.moves?.count !== position) useWhatIf.setState({ loaded: null });
    }
  });
}

async function replaceSandbox(
  panel: Panel,
  { link, position }: SavedSandbox,
  changes: (current: SavedSandbox[]) => Partial<WhatIfState>,
): Promise<void> {
  const { actions, stores } = panel;
  const load = async (current: SavedSandbox[]): Promise<void> => {
    if (useWhatIf.getState().afterSwitch !== null) return;
    useWhatIf.setState({ afterSwitch: changes(current) });
    // A successful load never settles.
    await actions
      .loadSandbox(link, position)
      .catch(({ message }: Error) => actions.notify('Could not open the sandbox', message));
    useWhatIf.setState({ afterSwitch: null });
  };
  await saveMoves(panel).then(load, ({ message }: Error) =>
    stores.of(DIALOG_STATE).setState({
      warning: {
        title: 'Discard your moves?',
        description: 'This replaces your sandbox, which could not be saved.',
        details: [message],
        confirm: 'Discard moves',
        onConfirm: () => void load([]),
      },
    }),
  );
}

/** Returns the current sandbox, including its undone moves, or an empty list if the user has made no move in it. */
async function saveMoves({ actions, cluster }: Panel): Promise<SavedSandbox[]> {
  await motionEnded();
  const moves = cluster.store.getState().view?.step?.moves;
  if (useWhatIf.getState().loaded !== null || !moves?.history?.total) return [];
  if (moves.canRedo) await actions.perform({ type: 'jump', move: moves.history.total });
  try {
    const target = parseFragment(await actions.createLink());
    return target?.kind === 'sandbox' ? [{ link: target.link, position: moves.count }] : [];
  } finally {
    if (moves.canRedo) await actions.perform({ type: 'jump', move: moves.count });
  }
}
