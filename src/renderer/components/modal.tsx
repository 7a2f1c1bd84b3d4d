// A modal dialog with a backdrop. It is open while it is mounted.
import { Dialog } from 'radix-ui';
import { type ReactNode, useState } from 'react';
import { focusInPage, mayTakeFocus } from '../browser/host-page.ts';

export function Modal({
  onClose,
  className = '',
  ...content
}: Dialog.DialogContentProps & { onClose: () => void }) {
  const [opener] = useState(() => document.activeElement);
  // A link can open a dialog while the user works in the host page. A focus trap would interrupt that work.
  const [takesFocus] = useState(mayTakeFocus);
  // The dialog's action may already have moved the focus elsewhere.
  const restoreFocus = (): void => {
    if (document.activeElement === document.body && opener instanceof HTMLElement) focusInPage(opener);
  };
  return (
    <Dialog.Root open modal={takesFocus} onOpenChange={() => onClose()}>
      <Dialog.Portal>
        {takesFocus ? <Dialog.Overlay className="backdrop" /> : <div className="backdrop" />}
        <Dialog.Content
          className={`dialog floating ${className}`}
          onOpenAutoFocus={(event) => takesFocus || event.preventDefault()}
          onCloseAutoFocus={restoreFocus}
          {...content}
        />
      </Dialog.Portal>
    </Dialog.Root>
  );
}

export function ModalHeading({ title, children }: { title: string; children: ReactNode }) {
  return (
    <>
      <Dialog.Title className="text-figure font-semibold">{title}</Dialog.Title>
      <Dialog.Description className="mt-1 text-dim">{children}</Dialog.Description>
    </>
  );
}
