// Shows a link, or the reason why one was not opened. It has its own React root, so it outlives a switch of clusters.
import { Dialog } from 'radix-ui';
import { createRoot } from 'react-dom/client';
import { Button } from '../../components/button.tsx';
import { Modal } from '../../components/modal.tsx';

interface LinkMessage {
  title: string;
  text: string;
  /** Shown selected, for copying by hand. */
  link?: string;
}

let closeShown: (() => void) | null = null;

export function closeLinkDialog(): void {
  closeShown?.();
  closeShown = null;
}

export function showLinkDialog({ title, text, link }: LinkMessage): void {
  closeLinkDialog();
  const root = createRoot(document.createElement('div'));
  closeShown = () => root.unmount();
  root.render(
    <Modal onClose={closeLinkDialog}>
      <Dialog.Title className="text-figure font-semibold">{title}</Dialog.Title>
      <Dialog.Description className="mt-1 wrap-anywhere text-text">{text}</Dialog.Description>
      {link === undefined ? null : (
        <input
          className="field mt-3 w-full"
          aria-label="Link"
          readOnly
          value={link}
          onFocus={(event) => event.target.select()}
        />
      )}
      <div className="mt-5 flex justify-end">
        <Dialog.Close asChild>
          <Button>Close</Button>
        </Dialog.Close>
      </div>
    </Modal>,
  );
}
