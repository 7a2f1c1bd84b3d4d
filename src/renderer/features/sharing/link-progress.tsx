// Shows the progress of the replay that opens a link or resumes a lesson, with a Cancel button.
import { Dialog } from 'radix-ui';
import { useStore } from 'zustand';
import { Button } from '../../components/button.tsx';
import { Modal, ModalHeading } from '../../components/modal.tsx';
import { useActions } from '../../hooks/panel-context.tsx';
import { useReplayProgress } from '../../hooks/use-replay-progress.ts';
import { count } from '../../model/text/format.ts';

export function LinkProgress() {
  const actions = useActions();
  return useStore(actions.loading, ({ load }) => load !== null) ? <ProgressDialog /> : null;
}

function ProgressDialog() {
  const actions = useActions();
  const progress = useReplayProgress('always');
  if (progress === null) return null;
  const { done, total } = progress;
  return (
    <Modal onClose={() => void actions.cancelLoad()} onInteractOutside={(event) => event.preventDefault()}>
      <ModalHeading title="Opening the sandbox">
        Replayed {count(done)} of {count(total)} moves
      </ModalHeading>
      <progress className="file-progress mt-3 w-full" aria-label="Replayed moves" max={total} value={done} />
      <div className="mt-4 flex justify-end">
        <Dialog.Close asChild>
          <Button>Cancel</Button>
        </Dialog.Close>
      </div>
    </Modal>
  );
}
