// What is known of an entry: from the nodes, and in the past also from the tape.
import { useEffect, useState } from 'react';
import type { NodeId } from '../../../engine/raft/types.ts';
import { entryLives } from '../../analysis/timeline/entry-timings.ts';
import type { OutlineSpan } from '../../analysis/timeline/outline.ts';
import { type Logs, termAt } from '../../drawings/logs/node-logs.ts';
import {
  type EntryHistory,
  historyAt,
  historyOf,
  type KnownEntry,
  knownEntry,
  withoutGuesses,
} from '../../drawings/write/entry-life.ts';
import { useActions, useCluster, useTape, useView } from './panel-context.tsx';
import { useReadItems } from './use-messages.ts';

const AGAIN_MS = 400;
/** At least so far back an entry is looked for on the tape. */
const BACK_MS = 20_000;
/** Nodes tell of an entry within this time. */
const LATE_MS = 1000;

interface EntryReports {
  entry: KnownEntry | null | undefined;
  /** The history that has times, if any has. */
  history: EntryHistory | null;
  /** The history that is most accurate about which steps have happened. */
  latest: EntryHistory | null;
  holders: readonly NodeId[];
  /** The leader of the entry's term. */
  author: NodeId | undefined;
}

/** `keepsTimes`: a finished entry is not read again when its holders change, for example after a compaction. */
export function useEntryHistory(logs: Logs, index: number, term: number, keepsTimes = false): EntryReports {
  const holders = logs.nodes.filter((other) => termAt(other, index) === term).map((other) => other.nodeId);
  const keepers = [...holders, ...logs.nodes.flatMap((each) => (index < each.firstIndex ? each.nodeId : []))];
  const at = useCluster(({ pastAt }) => pastAt);
  // The nodes that held the entry in the past may have compacted it since, so all nodes are queried.
  const entry = useEntry((at === null && !keepsTimes ? holders : logs.nodeIds).join(' '), index, term);
  const past = usePastHistory(holders, index);
  const live = entry ? withoutGuesses(at === null ? entry : historyAt(entry, at), keepers) : null;
  // A term can be won again later, after a lying fsync.
  const isAuthor = (span: OutlineSpan): boolean =>
    span.role === 'leader' && span.term === term && span.at <= (at ?? span.at);
  const author = useTape(({ outline }) => outline?.spans.findLast(isAuthor)?.nodeId);
  const history = past === null || past.firstAt === null ? (live ?? past) : past;
  return { entry, history, latest: past ?? live, holders, author };
}

/** Up to the moment that is shown. Null while the window is live: then the nodes know as much. */
function usePastHistory(holders: readonly NodeId[], index: number): EntryHistory | null {
  const at = useCluster(({ pastAt }) => pastAt);
  const nodes = useView((view) => (at === null ? null : view.nodes));
  // In steps, so that not every frame reads the tape.
  const from = at === null ? 0 : (Math.floor(at / BACK_MS) - 1) * BACK_MS;
  const to = at === null ? 0 : (Math.floor(at / LATE_MS) + 2) * LATE_MS;
  const { items } = useReadItems(from, to);
  if (at === null || nodes === null) return null;
  return historyOf(entryLives(nodes, items, { index, holders, at }));
}

/**
 * Asks the nodes, again and again as long as something is going to happen to the entry. `holders`: node ids, separated by
 * blanks. Undefined before the answer; null when no node has the entry any more.
 */
function useEntry(holders: string, index: number, term: number): KnownEntry | null | undefined {
  const { readEntries } = useActions();
  const [known, setKnown] = useState<KnownEntry | null>();
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isWanted = true;
    const ask = async () => {
      const ids: NodeId[] = holders.split(' ').map(Number);
      const answers = await Promise.allSettled(
        ids.map(async (nodeId) => ({ nodeId, read: await readEntries(nodeId, { from: index, count: 1 }) })),
      );
      if (!isWanted) return;
      const entry = knownEntry(
        answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : [])),
        { index, term },
      );
      setKnown(entry);
      if (entry?.isUnderWay) timer = setTimeout(() => void ask(), AGAIN_MS);
    };
    void ask();
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [readEntries, holders, index, term]);
  return known;
}
