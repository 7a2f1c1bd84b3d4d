// Finds the entries that a merge discards although no leader can have replaced them. One leader writes all entries of a
// term, so two logs that differ and both continue in that term belong to different histories. [W19]
import type { DiscardedHistory } from '../../protocol/control/control.ts';
import type { Evidence } from './log-evidence.ts';
import { firstDifference, type History, lastIndexOf, sharedIndex } from './log-history.ts';
import type { Position } from './salvage-log.ts';

/** Returns the ranges of `nodes` that prove a fork from the merged log `proved`, whether or not they are committed. */
export function findForkedTails(nodes: readonly Evidence[], proved: readonly Position[]): DiscardedHistory[] {
  const kept = withSnapshots(
    proved,
    nodes.map(({ history }) => history),
  );
  const termEnds = new Map(kept.positions.map(({ index, term }) => [term, index]));
  return nodes.flatMap((node) =>
    historiesOf(node).flatMap((own) => {
      const difference = firstDifference(own, kept);
      const reusesTerm = ({ index, term }: Position): boolean =>
        Math.min(index, termEnds.get(term) ?? 0) >= difference;
      if (!own.positions.some(reusesTerm)) return [];
      const { folder, divergedFrom } = node.log;
      const from = Math.max(sharedIndex(own, kept) + 1, own.positions[0]?.index ?? 0);
      return { folder, divergedFrom, from, to: lastIndexOf(own) };
    }),
  );
}

/** Completes the merged log with the terms and checksums that the snapshots of `histories` record. */
function withSnapshots(proved: readonly Position[], histories: readonly History[]): History {
  const compacted = histories.flatMap(({ positions, snapshotIndex }) =>
    positions.filter(({ index }) => index <= snapshotIndex),
  );
  const byIndex = new Map([...compacted, ...proved].map((each) => [each.index, each]));
  return {
    positions: [...byIndex.values()].sort((a, b) => a.index - b.index),
    snapshotIndex: Math.max(...histories.map(({ snapshotIndex }) => snapshotIndex)),
    checksumAt: (index) =>
      histories
        .map((each) => (index <= each.snapshotIndex ? each.checksumAt(index) : null))
        .find((checksum) => checksum !== null) ?? null,
  };
}

/** The fragments that were salvaged from a damaged log have no checksums. */
function historiesOf({ history, prefix, fragments }: Evidence): History[] {
  const salvaged = fragments.filter((each) => each !== prefix);
  return [
    history,
    ...salvaged.map(({ positions }) => ({ positions, snapshotIndex: 0, checksumAt: () => null })),
  ];
}
