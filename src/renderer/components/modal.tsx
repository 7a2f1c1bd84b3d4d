// A modal dialog with a backdrop. It is open while it is mounted.
import { Dialog } from 'radix-ui';
import { type ReactNode, useState } from 'react';
import { mayTakeFocus } from '../browser/host-page.ts';
import { returnFocus } from '../browser/return-focus.ts';

export function Modal({
  onClose,
  className = '',
  ...content
}: Dialog.DialogContentProps & { onClose: () => void }) {
  // A link can open a dialog while the user works in the host page. A focus trap would interrupt that work.
  const [takesFocus] = useState(mayTakeFocus);
  return (
    <Dialog.Root open modal={takesFocus} onOpenChange={() => onClose()}>
      <Dialog.Portal>
        {takesFocus ? <Dialog.Overlay className="backdrop" /> : <div className="backdrop" />}
        <Dialog.Content
          className={`dialog floating ${className}`}
          onOpenAutoFocus={(event) => takesFocus || event.preventDefault()}
          onCloseAutoFocus={returnFocus}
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
