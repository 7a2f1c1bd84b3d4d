// A modal dialog with a backdrop. It is open while it is mounted.
import { Dialog } from 'radix-ui';

export function Modal({
  onClose,
  className = '',
  ...content
}: Dialog.DialogContentProps & { onClose: () => void }) {
  return (
    <Dialog.Root open onOpenChange={() => onClose()}>
      <Dialog.Portal>
        <Dialog.Overlay className="backdrop" />
        <Dialog.Content className={`dialog floating ${className}`} {...content} />
      </Dialog.Portal>
    </Dialog.Root>
  );
}
