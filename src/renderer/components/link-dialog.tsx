// Shows a link, or the reason why one was not opened. It has its own React root, so it outlives a switch of clusters.
import { Dialog } from 'radix-ui';
import { createRoot } from 'react-dom/client';
import { Button } from './button.tsx';
import { Modal } from './modal.tsx';

interface LinkMessage {
  title: string;
  text: string;
  /** Shown selected, for copying by hand. */
  link?: string;
  /** The same link without the reader's work. */
  plainLink?: string | undefined;
}

let closeShown: (() => void) | null = null;

export function closeLinkDialog(): void {
  closeShown?.();
  closeShown = null;
}

function LinkField({ label, link }: { label: string; link: string }) {
  return (
    <label className="mt-3 block">
      <span className="text-dim">{label}</span>
      <input className="field mt-1 w-full" readOnly value={link} onFocus={(event) => event.target.select()} />
    </label>
  );
}

export function showLinkDialog({ title, text, link, plainLink }: LinkMessage): void {
  closeLinkDialog();
  const root = createRoot(document.createElement('div'));
  closeShown = () => root.unmount();
  root.render(
    <Modal onClose={closeLinkDialog}>
      <Dialog.Title className="text-figure font-semibold">{title}</Dialog.Title>
      <Dialog.Description className="mt-1 wrap-anywhere text-text">{text}</Dialog.Description>
      {link ? <LinkField label={plainLink ? 'Link with your work' : 'Link'} link={link} /> : null}
      {plainLink ? <LinkField label="Plain link to this step" link={plainLink} /> : null}
      <div className="mt-5 flex justify-end">
        <Dialog.Close asChild>
          <Button>Close</Button>
        </Dialog.Close>
      </div>
    </Modal>,
  );
}
