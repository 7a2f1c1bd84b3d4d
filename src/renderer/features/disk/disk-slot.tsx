// The place in the right column for a node's recovery and files. Without it, the Disk tab shows them itself.
import { create } from 'zustand';
import { hasDiskFiles } from '../../../shared/mode.ts';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { useInterface, useMode } from '../../store/panel-context.tsx';

export const useDiskSlot = create<{ slot: HTMLElement | null }>(() => ({ slot: null }));

function setSlot(slot: HTMLElement | null): void {
  useDiskSlot.setState({ slot });
}

export function DiskSlot() {
  return (
    <ScrollRegion ref={setSlot} label="Recovery and files" className="h-full overflow-y-auto px-4 py-3" />
  );
}

export function useIsDiskOpen(): boolean {
  const isOpen = useInterface(({ tab, drawer }) => tab === 'disk' && drawer !== 'closed');
  return hasDiskFiles(useMode()) && isOpen;
}
