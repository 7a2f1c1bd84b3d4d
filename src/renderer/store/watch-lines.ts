// Puts the lines of watches into the console, below the latest command. They may arrive a moment before the watch's reply.
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import type { ActiveWatch } from '../../shared/contract.ts';
import type { ClusterFeed } from './cluster-store.ts';
import { type ConsoleEntry, type ConsoleStore, WATCH_LINES_MAX } from './console-state.ts';
import { recallPositions, rememberPosition } from './watch-positions.ts';

/** `revision` is that of the last event that arrived. Further events of that revision may be among the missing ones. */
function missedLine(revision: number | undefined): ConsoleLine {
  const from = revision === undefined ? 'from the revision at which it started' : `with --from ${revision}`;
  const text = `… some changes are missing because the window fell behind. To replay them, run the watch again ${from}.`;
  return { tone: 'error', text };
}

/** Returns the unsubscribe. */
export function followWatches(cluster: ClusterFeed, store: ConsoleStore): () => void {
  /** Lines whose entry has no reply yet. */
  const early = new Map<number, readonly ConsoleLine[]>();
  const ended = new Set<number>();
  const lastRevisions = new Map<number, number>();
  const add = (watchId: number, lines: readonly ConsoleLine[]) =>
    early.set(watchId, [...(early.get(watchId) ?? []), ...lines]);
  const stopWatches = cluster.onWatched((watched, missed) => {
    const entries = store.getState().consoleEntries;
    const running = entries.flatMap(({ reply }) => reply?.watchId ?? []).filter((id) => !ended.has(id));
    if (missed)
      for (const watchId of new Set(running)) add(watchId, [missedLine(lastRevisions.get(watchId))]);
    for (const { watchId, lines, ended: isLast } of watched) {
      if (isLast) ended.add(watchId);
      for (const { revision } of lines) if (revision !== undefined) lastRevisions.set(watchId, revision);
      if (lines.length > 0) add(watchId, lines);
      const { revision, more } = lines.at(-1) ?? {};
      if (revision !== undefined && cluster.clusterId !== null)
        rememberPosition({ clusterId: cluster.clusterId, watchId, next: more ? revision : revision + 1 });
    }
    hand(store, early, ended);
  });
  const stopEntries = store.subscribe((state, before) => {
    if (state.consoleEntries !== before.consoleEntries && early.size > 0) hand(store, early, ended);
  });
  return () => {
    stopWatches();
    stopEntries();
  };
}

/** Shows the watches that an earlier page has started, whenever the window shows another cluster. Returns the unsubscribe. */
export function showEarlierWatches(
  cluster: ClusterFeed,
  store: ConsoleStore,
  listWatches: () => Promise<readonly ActiveWatch[]>,
): () => void {
  let clusterId: string | null = null;
  const show = async (): Promise<void> => {
    if (cluster.clusterId === clusterId) return;
    clusterId = cluster.clusterId;
    // Lines that arrive before the list advance the positions.
    const positions = recallPositions(clusterId);
    // A lab has no watches, and rejects the call.
    for (const watch of await listWatches().catch(() => []))
      store.setState(({ consoleEntries }) => ({
        consoleEntries: withEarlierWatch(consoleEntries, watch, positions.get(watch.watchId)),
      }));
  };
  void show();
  return cluster.store.subscribe(() => void show());
}

/** Introduces a watch that no command of this console started, and names its changes from revision `next` on that were not shown. */
function withEarlierWatch(
  entries: readonly ConsoleEntry[],
  { watchId, subject, sent }: ActiveWatch,
  next = 0,
): readonly ConsoleEntry[] {
  // The watch's next lines may have arrived before the list did.
  const first = entries.find(({ reply }) => reply?.watchId === watchId);
  const resumedAt = first?.watched[0]?.revision ?? Infinity;
  const missed = sent && { from: Math.max(sent.from, next), to: Math.min(sent.to, resumedAt - 1) };
  const notes = missed !== null && missed.from <= missed.to ? [earlierChangesLine(missed)] : [];
  const introduction = continuation(watchId, subject, notes);
  if (first === undefined) return [...entries, introduction];
  if (isCommand(first)) return entries;
  return entries.with(entries.indexOf(first), { ...first, reply: introduction.reply });
}

function earlierChangesLine({ from, to }: { from: number; to: number }): ConsoleLine {
  const revisions = from === to ? `revision ${from}` : `revisions ${from} to ${to}`;
  const text = `This console missed the changes at ${revisions}. To replay them, run the watch again with --from ${from}.`;
  return { tone: 'error', text };
}

/** The IDs of commands are positive. */
let continuationId = 0;

/** Returns an entry for a watch whose own entry is above later commands, or is gone. */
function continuation(watchId: number, subject?: string, notes: readonly ConsoleLine[] = []): ConsoleEntry {
  const text = `Watch ${watchId} continues${subject === undefined ? '' : `: ${subject}`}. Run unwatch ${watchId} to stop it.`;
  const lines: ConsoleLine[] = [{ tone: 'note', text }, ...notes];
  const reply = { ok: true, lines, receipt: null, watchId };
  return { id: --continuationId, line: 'watch', reply, watched: [], forgotten: 0, isQuiet: true };
}

export function isCommand({ id }: ConsoleEntry): boolean {
  return id > 0;
}

function hand(
  store: ConsoleStore,
  early: Map<number, readonly ConsoleLine[]>,
  ended: ReadonlySet<number>,
): void {
  const known = store.getState().consoleEntries;
  let entries = known;
  for (const [watchId, lines] of early) {
    const position = entries.findLastIndex(({ reply }) => reply?.watchId === watchId);
    const entry = entries[position];
    // A pending reply may be that of this watch.
    if (entry === undefined && entries.some(({ reply }) => reply === null)) continue;
    early.delete(watchId);
    // The result of a request belongs to its entry. A request that a lesson or a button sent has none.
    if (entry && (ended.has(watchId) || position >= entries.findLastIndex(isCommand)))
      entries = entries.with(position, withLines(entry, lines));
    else if (!ended.has(watchId)) entries = [...entries, withLines(continuation(watchId), lines)];
  }
  if (entries !== known) store.setState({ consoleEntries: entries });
}

function withLines(entry: ConsoleEntry, lines: readonly ConsoleLine[]): ConsoleEntry {
  const all = [...entry.watched, ...lines];
  const watched = all.slice(-WATCH_LINES_MAX);
  return { ...entry, watched, forgotten: entry.forgotten + all.length - watched.length };
}
