// The messages and the operations of clients between two moments: read from the tape where they are past, and taken as they come while it is live.
import { useEffect, useMemo, useReducer, useRef, useState } from 'react';
import type { ClientOperation, ClusterItem } from '../../analysis/model/cluster-view.ts';
import type { TimedItem } from '../../analysis/model/recording-line.ts';
import { operationsIn } from '../../analysis/timeline/client-operations.ts';
import { delayMsMax, linkTroublesIn } from '../../analysis/timeline/link-faults.ts';
import { messagesIn, type TapeMessage } from '../../analysis/timeline/messages.ts';
import type { Edges } from '../model/playback/time-range.ts';
import { useMode, usePanel, useTape } from './panel-context.tsx';

const RECENT_MAX = 3000;
/** Nodes report a message up to so much later. And while the range moves by less, nothing is read again. */
const STEP_MS = 1000;
/** An operation is told when it ends, at its deadline at the latest: the console's is ten seconds. */
const OPERATION_MS_MAX = 11_000;

export interface Told {
  messages: readonly TapeMessage[];
  operations: readonly ClientOperation[];
}

/** Who needs no `operations` has less of the tape read. */
export function useMessages(edges: Edges, { operations = true } = {}): Told {
  const marks = useTape(({ outline }) => outline?.marks);
  const troubles = useMemo(() => linkTroublesIn(marks ?? []), [marks]);
  // The other end of a slow message lies outside.
  const delayMs = delayMsMax(troubles, edges.from, edges.to);
  const from = (Math.floor((edges.from - delayMs) / STEP_MS) - 1) * STEP_MS;
  const to =
    (Math.ceil((edges.to + Math.max(delayMs, operations ? OPERATION_MS_MAX : 0)) / STEP_MS) + 1) * STEP_MS;
  const { items } = useItems(from, to);
  return useMemo(
    () => ({ messages: messagesIn(items, troubles), operations: operationsIn(items) }),
    [items, troubles],
  );
}

interface Items {
  items: readonly TimedItem[];
  /** False while the recording is being read. */
  isRead: boolean;
}

/** Returns the recorded and the live items of a period. The recording is read only up to `readTo`. */
export function useItems(from: number, to: number, readTo = to): Items {
  const { items: read, isRead } = useReadItems(from, readTo);
  const recent = useRecentItems(from, to);
  const items = useMemo(
    () =>
      joined(
        read.filter(({ at }) => at >= from),
        recent,
      ),
    [read, recent, from],
  );
  return { items, isRead };
}

/** Of messages, operations and entries, whose terms begin with elections and which are gone when a log is cut back. */
function isTelling(item: ClusterItem): boolean {
  if (item.type !== 'event') return item.type === 'process' || item.type === 'operations';
  const { type } = item.event.event;
  return type === 'messages' || type === 'logTruncated' || type === 'leaderElected';
}

/** What has arrived from the live cluster since the diagram was opened; nothing while a recording is shown. */
function useRecentItems(from: number, to: number): readonly TimedItem[] {
  const { cluster } = usePanel();
  const isOwn = useMode().cluster !== 'recording';
  const kept = useRef<readonly TimedItem[]>([]);
  const [version, more] = useReducer((count: number) => count + 1, 0);
  const isInside = useRef(({ at }: TimedItem) => from <= at && at <= to);
  isInside.current = ({ at }) => from <= at && at <= to;
  useEffect(
    () =>
      cluster.onLiveItems((items) => {
        const telling = items.filter(({ item }) => isTelling(item));
        if (telling.length === 0) return;
        kept.current = [...kept.current, ...telling].slice(-RECENT_MAX);
        if (telling.some((item) => isInside.current(item))) more();
      }),
    [cluster],
  );
  // biome-ignore lint/correctness/useExhaustiveDependencies: the version stands for what is kept.
  return useMemo(() => (isOwn ? kept.current.filter(isInside.current) : []), [isOwn, from, to, version]);
}

interface ReadPart extends Edges {
  recording: unknown;
  items: readonly TimedItem[];
}

const NOTHING: ReadPart = { from: 0, to: 0, recording: null, items: [] };

/** What the tape has of messages, entries and processes. Reads nothing from 0 to 0. */
export function useReadItems(from: number, to: number): Items {
  const { tape } = usePanel();
  const recording = useTape((state) => state.recording);
  const [part, setPart] = useState(NOTHING);
  const isMissing = to > from && (from < part.from || to > part.to || part.recording !== recording);
  useEffect(() => {
    if (!isMissing) return;
    let isWanted = true;
    tape.itemsBetween(from, to).then(
      (items) => {
        if (isWanted) setPart({ from, to, recording, items: items.filter(({ item }) => isTelling(item)) });
      },
      // That the past cannot be read is told by the cursor, which reads the same.
      () => {},
    );
    return () => {
      isWanted = false;
    };
  }, [tape, from, to, recording, isMissing]);
  return { items: part.recording === recording ? part.items : NOTHING.items, isRead: !isMissing };
}

/** Both lists without duplicates. */
function joined(read: readonly TimedItem[], recent: readonly TimedItem[]): readonly TimedItem[] {
  const known = new Set(read.map(({ item }) => keyOf(item)));
  return [...read, ...recent.filter(({ item }) => !known.has(keyOf(item)))];
}

function keyOf(item: ClusterItem): string {
  if (item.type === 'process') return `${item.process.nodeId} ${item.process.state} ${item.process.at}`;
  if (item.type === 'operations') return `operations ${item.operations[0]?.to}`;
  if (item.type !== 'event' || item.event.event.type !== 'messages') return '';
  return `${item.event.nodeId} ${item.event.event.messages[0]?.at}`;
}
