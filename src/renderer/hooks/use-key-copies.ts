// Keeps each node's copy of a key current. It reads only while the window is visible and a copy may have changed.
import { useEffect, useState } from 'react';
import type { ByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { WriteOutcome } from '../../analysis/model/typed-write.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import type { Panel } from '../actions/panel.ts';
import { type ComparedCopies, CopyComparison } from '../model/cluster/key-copies.ts';
import { usePanel, useView } from './panel-context.tsx';

const READ_INTERVAL_MS = 1000;
/** The interval while the user's write spreads, or a copy is about to be marked stale or to expire. */
const SETTLING_INTERVAL_MS = 300;

/** A `key` of null selects the last key that the user wrote. Returns null if there is none, and before the first reply. */
export function useKeyCopies(key: ByteString | null, isEnabled = true): ComparedCopies | null {
  const panel = usePanel();
  const clusterId = useView((view) => view.clusterId);
  const [shown, setShown] = useState<ComparedCopies | null>(null);
  // biome-ignore lint/correctness/useExhaustiveDependencies: another cluster has other copies.
  useEffect(() => {
    if (!isEnabled) return;
    const stop = followCopies(panel, key, setShown);
    return () => {
      stop();
      setShown(null);
    };
  }, [panel, key, isEnabled, clusterId]);
  return isEnabled ? shown : null;
}

/** Calls `show` when the copies change. Returns the function that stops the reads. */
function followCopies(
  { cluster, ui, actions }: Panel,
  key: ByteString | null,
  show: (copies: ComparedCopies | null) => void,
): () => void {
  const comparison = new CopyComparison();
  let shown: ComparedCopies | null = null;
  /** The nodes' states at the last complete read. Null if another read is due in any case. */
  let readState: string | null = null;
  let isReading = false;
  let isStopped = false;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const read = async (view: ClusterView): Promise<void> => {
    readState = stateOf(view);
    const reply = await actions.readCopies({ key });
    // A healthy follower learns of a commit within this time.
    const { contactMs, roundTripMs } = durationsOf(view.nodes[0]?.process);
    const next = reply && comparison.compare(reply, performance.now(), contactMs + roundTripMs);
    if (!isStopped && !sameJson(next, shown)) show(next);
    shown = next;
    const running = view.nodes.filter(({ process }) => process.state === 'running');
    const isIncomplete = next !== null && next.copies.length < running.length;
    const canExpire = next?.copies.some(({ record }) => typeof record?.expiresAt === 'number');
    if (comparison.hasDifference || isIncomplete || canExpire) readState = null;
  };
  const poll = async (): Promise<void> => {
    const { view } = cluster.store.getState();
    if (view !== null && !document.hidden && (readState === null || (shown && readState !== stateOf(view)))) {
      isReading = true;
      await read(view).catch(() => {
        readState = null;
        shown &&= { ...shown, copies: [] };
        if (!isStopped) show(shown);
      });
      isReading = false;
    }
    const isSettling = comparison.hasDifference && !shown?.copies.some(({ isStale }) => isStale);
    const isExpiring = shown?.copies.some(
      ({ record }) => Math.abs((record?.expiresAt ?? 0) - Date.now() - cluster.aheadMs) < READ_INTERVAL_MS,
    );
    if (!isStopped)
      timer = setTimeout(poll, isSettling || isExpiring ? SETTLING_INTERVAL_MS : READ_INTERVAL_MS);
  };
  const readSoon = (): void => {
    readState = null;
    if (isReading) return;
    clearTimeout(timer);
    void poll();
  };
  const subscriptions = [
    cluster.store.subscribe(({ view }, before) => {
      if (latestOutcome(view) !== latestOutcome(before.view)) readSoon();
    }),
    ui.subscribe(({ keyLooks }, before) => {
      if (keyLooks !== before.keyLooks) readSoon();
    }),
  ];
  void poll();
  return () => {
    isStopped = true;
    clearTimeout(timer);
    for (const unsubscribe of subscriptions) unsubscribe();
  };
}

/** Skips writes that are still pending, such as another client's held one. */
function latestOutcome(view: ClusterView | null): WriteOutcome | null | undefined {
  return view?.writes?.findLast(({ outcome }) => outcome !== null)?.outcome;
}

function stateOf({ nodes }: ClusterView): string {
  return nodes.map(({ process, status }) => `${process.state} ${status?.keyspace.revision}`).join();
}
