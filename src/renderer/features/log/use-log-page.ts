// What the entries of some rows say, as the running nodes tell it.
import { useEffect, useRef, useState } from 'react';
import type { EntryView } from '../../../../engine/protocol/control/entry-view.ts';
import { type Logs, termAt } from '../../../drawings/logs/node-logs.ts';
import type { Actions } from '../../actions/actions.ts';
import { useActions } from '../../hooks/panel-context.tsx';

export interface LogPage {
  from: number;
  count: number;
  /** Several for an index at which logs differ; none where no running node has the entry. */
  entries: readonly EntryView[];
}

/** The page that was read last; null before the first. One is read at a time, and those that were passed meanwhile are not. */
export function useLogPage(logs: Logs, from: number, count: number): LogPage | null {
  const { readEntries } = useActions();
  const [page, setPage] = useState<LogPage | null>(null);
  const reading = useRef(Promise.resolve<LogPage | null>(null));
  useEffect(() => {
    let isWanted = true;
    reading.current = reading.current.then(async (before) => {
      if (!isWanted) return before;
      const next = await completed({ from, count, entries: before?.entries ?? [] }, logs, readEntries);
      setPage(next);
      return next;
    });
    return () => {
      isWanted = false;
    };
  }, [readEntries, logs, from, count]);
  return page;
}

/** Index and term name an entry on every node [L2]. Term 0, one that is not told, fits any. */
export function findEntry(entries: readonly EntryView[], index: number, term: number): EntryView | undefined {
  return entries.find((entry) => entry.index === index && (term === 0 || entry.term === term));
}

/** Asks only nodes that hold something that is not known yet: as a rule one, or none. */
async function completed(page: LogPage, logs: Logs, read: Actions['readEntries']): Promise<LogPage> {
  const { from, count } = page;
  const indexes = Array.from({ length: count }, (_, row) => from + row);
  // An entry that all logs have lost is read again, because another write can take both its index and its term.
  const isHeld = ({ index, term }: EntryView): boolean =>
    logs.nodes.some((log) => index < log.firstIndex || [0, term].includes(termAt(log, index) ?? -1));
  const entries = page.entries.filter((entry) => indexes.includes(entry.index) && isHeld(entry));
  for (const log of logs.nodes) {
    const first = indexes.find((index) => {
      const term = termAt(log, index);
      return term !== null && findEntry(entries, index, term) === undefined;
    });
    if (first === undefined) continue;
    // A node that does not run leaves it to the next.
    const answer = await read(log.nodeId, { from: first, count: from + count - first }).catch(() => null);
    entries.push(...(answer?.entries ?? []).filter(({ index, term }) => !findEntry(entries, index, term)));
  }
  return { from, count, entries };
}
