// Lets any feature show the details of a selection in the right column, in place of the event log.
import { X } from 'lucide-react';
import { type ReactNode, useEffect, useId, useRef } from 'react';
import { createPortal } from 'react-dom';
import { scrollInPage } from '../browser/host-page.ts';
import { useInterface, usePanel } from '../hooks/panel-context.tsx';
import { IconButton } from './button.tsx';
import { ScrollRegion } from './scroll-region.tsx';

export const INSPECTOR_SLOT_ID = 'inspector-slot';

export interface InInspectorProps {
  title: string;
  /** Called when the user closes the details or selects something else. The caller then unmounts this component. */
  onClose: () => void;
  children: ReactNode;
}

export function InInspector({ title, onClose, children }: InInspectorProps) {
  const { ui } = usePanel();
  const id = useId();
  const close = useRef(onClose);
  close.current = onClose;
  useEffect(() => {
    ui.setState({ detailsId: id, selectedNode: null, why: null });
    const unsubscribe = ui.subscribe(({ detailsId, selectedNode, why }) => {
      if (detailsId !== id || selectedNode !== null || why !== null) close.current();
    });
    return () => {
      unsubscribe();
      if (ui.getState().detailsId === id) ui.setState({ detailsId: null });
    };
  }, [ui, id]);
  if (!useInterface(({ detailsId }) => detailsId === id)) return null;
  return createPortal(
    <aside
      // On a phone, the right column is below the screen.
      ref={scrollInPage}
      className="flex h-full flex-col bg-surface"
      aria-label={title}
      data-testid="inspector"
    >
      <header className="flex h-9 shrink-0 items-center justify-between border-b border-line pr-2 pl-4">
        <h2 className="text-title font-semibold">{title}</h2>
        <IconButton name="Close the inspector" icon={<X size={14} />} onClick={onClose} />
      </header>
      <ScrollRegion label={`${title}: details`} className="min-h-0 flex-1 overflow-y-auto px-4 py-3">
        {children}
      </ScrollRegion>
    </aside>,
    document.getElementById(INSPECTOR_SLOT_ID) ?? document.body,
  );
}
