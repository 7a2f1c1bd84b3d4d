// The entry that is selected in the logs, and the keys that move the selection.
import { type KeyboardEvent, useState } from 'react';
import { type Chosen, endsOf, type Logs } from '../../../drawings/logs/node-logs.ts';

const PAGE_ENTRIES = 50;

interface EntrySelection {
  chosen: Chosen | null;
  /** Whether the entry's details are shown. */
  isOpen: boolean;
  open: (entry: Chosen) => void;
  close: () => void;
  onKeyDown: (event: KeyboardEvent) => void;
}

export function useEntrySelection(logs: Logs): EntrySelection {
  const [chosen, setChosen] = useState<Chosen | null>(null);
  const [isOpen, setOpen] = useState(false);
  const { firstIndex, lastIndex } = endsOf(logs);
  const choose = ({ nodeId, index }: Chosen): void =>
    setChosen({ nodeId, index: Math.min(lastIndex, Math.max(1, index)) });
  const open = (entry: Chosen): void => {
    choose(entry);
    setOpen(true);
  };
  const close = (): void => {
    setChosen(null);
    setOpen(false);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const ids = logs.nodes.map((log) => log.nodeId);
    const nodeId = chosen?.nodeId ?? ids[0];
    if (nodeId === undefined) return;
    const move = (entries: number, rows = 0): void =>
      choose({
        nodeId: ids[ids.indexOf(nodeId) + rows] ?? nodeId,
        index: chosen === null ? lastIndex : chosen.index + entries,
      });
    const actions: Record<string, (() => void) | null> = {
      ArrowLeft: () => move(-1),
      ArrowRight: () => move(1),
      ArrowUp: () => move(0, -1),
      ArrowDown: () => move(0, 1),
      PageUp: () => move(-PAGE_ENTRIES),
      PageDown: () => move(PAGE_ENTRIES),
      Home: () => choose({ nodeId, index: firstIndex }),
      End: close,
      Enter: chosen && (() => open(chosen)),
    };
    const action = actions[event.key];
    if (!action) return;
    event.preventDefault();
    action();
  };
  return { chosen, isOpen, open, close, onKeyDown };
}
