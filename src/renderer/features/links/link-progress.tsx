// Loads the sandbox of a link, and shows the progress of its replay with a Cancel button.
import { Dialog } from 'radix-ui';
import { create } from 'zustand';
import { Button } from '../../components/button.tsx';
import { Modal } from '../../components/modal.tsx';
import { count } from '../../model/text/format.ts';
import { type Panel, useActions } from '../../store/panel-context.tsx';
import { useReplayProgress } from '../step/use-replay-progress.ts';

type Actions = Panel['actions'];

/** The pending loads. A successful load never settles, because it replaces the panel and its actions. */
const useLoads = create(() => ({ loads: new WeakMap<Actions, Promise<unknown>>() }));

export async function loadWithProgress(actions: Actions, link: string, position?: number): Promise<void> {
  const load = actions.loadSandbox(link, position);
  useLoads.setState({ loads: new WeakMap([[actions, load]]) });
  await load.finally(() => useLoads.setState({ loads: new WeakMap() }));
}

/** Resolves when no link is being loaded. */
export async function cancelLoad(actions: Actions): Promise<void> {
  const load = useLoads.getState().loads.get(actions);
  if (load !== undefined) await Promise.allSettled([actions.cancelReplay(), load]);
}

export function LinkProgress() {
  const actions = useActions();
  return useLoads(({ loads }) => loads.has(actions)) ? <ProgressDialog /> : null;
}

function ProgressDialog() {
  const actions = useActions();
  const progress = useReplayProgress('always');
  if (progress === null) return null;
  const { done, total } = progress;
  return (
    <Modal onClose={() => void cancelLoad(actions)} onInteractOutside={(event) => event.preventDefault()}>
      <Dialog.Title className="text-figure font-semibold">Opening the sandbox</Dialog.Title>
      <Dialog.Description className="mt-1 text-dim">
        Replayed {count(done)} of {count(total)} moves
      </Dialog.Description>
      <progress className="file-progress mt-3 w-full" aria-label="Replayed moves" max={total} value={done} />
      <div className="mt-4 flex justify-end">
        <Dialog.Close asChild>
          <Button>Cancel</Button>
        </Dialog.Close>
      </div>
    </Modal>
  );
}
