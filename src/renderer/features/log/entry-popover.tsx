// What the chosen entry is.
import { Popover } from 'radix-ui';
import { count } from '../../model/text/format.ts';
import { EntryCard } from './entry-card.tsx';
import type { CellGrid, LogWindow } from './log-window.ts';
import type { Logs } from './node-logs.ts';
import { type Chosen, xOfEntry } from './paint-log.ts';

export interface EntryPopoverProps {
  logs: Logs;
  chosen: Chosen;
  window: LogWindow;
  grid: CellGrid;
  isOpen: boolean;
  onClose: () => void;
}

export function EntryPopover({ logs, chosen, window, grid, isOpen, onClose }: EntryPopoverProps) {
  // It stands above all rows, which are what its entry is compared with.
  const x = xOfEntry(chosen.index, window, grid);
  // An entry far outside would make the stage wider.
  const place = { left: `clamp(0px, ${x}px, 100% - ${grid.pitch}px)`, width: grid.pitch };
  return (
    <Popover.Root open={isOpen} onOpenChange={(open) => (open ? undefined : onClose())}>
      <Popover.Anchor className="pointer-events-none absolute inset-y-0" style={place} />
      <EntryPopoverContent logs={logs} chosen={chosen} staysFor=".log-cells" />
    </Popover.Root>
  );
}

/** `staysFor`: a selector of where a click chooses another entry, and does not close it. */
export function EntryPopoverContent({
  logs,
  chosen,
  staysFor,
}: {
  logs: Logs;
  chosen: Chosen;
  staysFor?: string;
}) {
  return (
    <Popover.Portal>
      <Popover.Content
        className="floating max-h-(--radix-popover-content-available-height) w-96 overflow-y-auto p-4"
        side="top"
        sideOffset={6}
        collisionPadding={8}
        aria-label={`Entry ${count(chosen.index)}`}
        onInteractOutside={(event) => {
          if (staysFor && event.target instanceof Element && event.target.closest(staysFor))
            event.preventDefault();
        }}
        data-only-tells
        data-testid="entry"
      >
        <EntryCard logs={logs} chosen={chosen} />
      </Popover.Content>
    </Popover.Portal>
  );
}
