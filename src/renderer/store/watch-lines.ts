// Puts the lines of watches into the console, at the entry that began the watch. They may arrive a moment before its reply.
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import type { ClusterFeed } from './cluster-store.ts';
import { type ConsoleEntry, type InterfaceStore, WATCH_LINES_MAX } from './interface-store.ts';

const MISSED: ConsoleLine = {
  tone: 'error',
  text: '… some changes are missing because the window fell behind. Run watch --from REVISION to replay them.',
};

/** Returns the unsubscribe. */
export function followWatches(cluster: ClusterFeed, ui: InterfaceStore): () => void {
  /** Lines whose entry has no reply yet. */
  const early = new Map<number, readonly ConsoleLine[]>();
  const ended = new Set<number>();
  const add = (watchId: number, lines: readonly ConsoleLine[]) =>
    early.set(watchId, [...(early.get(watchId) ?? []), ...lines]);
  const stopWatches = cluster.onWatched((watched, missed) => {
    const entries = ui.getState().consoleEntries;
    const running = entries.flatMap(({ reply }) => reply?.watchId ?? []).filter((id) => !ended.has(id));
    if (missed) for (const watchId of running) add(watchId, [MISSED]);
    for (const { watchId, lines, ended: isLast } of watched) {
      if (isLast) ended.add(watchId);
      if (lines.length > 0) add(watchId, lines);
    }
    hand(ui, early, ended);
  });
  const stopEntries = ui.subscribe((state, before) => {
    if (state.consoleEntries !== before.consoleEntries && early.size > 0) hand(ui, early, ended);
  });
  return () => {
    stopWatches();
    stopEntries();
  };
}

/** For a watch whose entry is gone: cleared, pushed out by later ones, or left behind by a reload. */
function goingOn(watchId: number): ConsoleEntry {
  const lines = [
    { tone: 'note', text: `Watch ${watchId} was started earlier. Run unwatch ${watchId} to stop it.` },
  ] as const;
  const reply = { ok: true, lines, receipt: null, watchId };
  return { id: -watchId, line: 'watch', reply, watched: [], forgotten: 0 };
}

function hand(
  ui: InterfaceStore,
  early: Map<number, readonly ConsoleLine[]>,
  ended: ReadonlySet<number>,
): void {
  const known = ui.getState().consoleEntries;
  // A reply that is under way may be theirs.
  const unclaimed = [...early.keys()].filter((id) =>
    known.every(({ reply }) => reply !== null && reply.watchId !== id),
  );
  // The result of a request that a lesson or a button sent has no console entry, and there is no watch to stop.
  for (const id of unclaimed) if (ended.has(id)) early.delete(id);
  const entries = [...known, ...unclaimed.filter((id) => !ended.has(id)).map(goingOn)];
  const ready = new Map<number, readonly ConsoleLine[]>();
  for (const { reply } of entries) {
    const lines = reply?.watchId === undefined ? undefined : early.get(reply.watchId);
    if (reply?.watchId === undefined || lines === undefined) continue;
    ready.set(reply.watchId, lines);
    early.delete(reply.watchId);
  }
  if (ready.size === 0) return;
  ui.setState({
    consoleEntries: entries.map((entry) => withLines(entry, ready.get(entry.reply?.watchId ?? 0))),
  });
}

function withLines(entry: ConsoleEntry, lines: readonly ConsoleLine[] | undefined): ConsoleEntry {
  if (lines === undefined) return entry;
  const all = [...entry.watched, ...lines];
  const watched = all.slice(-WATCH_LINES_MAX);
  return { ...entry, watched, forgotten: entry.forgotten + all.length - watched.length };
}
