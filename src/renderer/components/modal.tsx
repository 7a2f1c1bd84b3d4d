// A modal dialog with a backdrop. It is open while it is mounted.
import { Dialog } from 'radix-ui';
import { useState } from 'react';

export function Modal({
  onClose,
  className = '',
  ...content
}: Dialog.DialogContentProps & { onClose: () => void }) {
  const [opener] = useState(() => document.activeElement);
  // The dialog's action may already have moved the focus elsewhere.
  const restoreFocus = (): void => {
    if (document.activeElement === document.body && opener instanceof HTMLElement)
      opener.focus({ preventScroll: true });
  };
  return (
    <Dialog.Root open onOpenChange={() => onClose()}>
      <Dialog.Portal>
        <Dialog.Overlay className="backdrop" />
        <Dialog.Content
          className={`dialog floating ${className}`}
          onCloseAutoFocus={restoreFocus}
          {...content}
        />
      </Dialog.Portal>
    </Dialog.Root>
  );
}
