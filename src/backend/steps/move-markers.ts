// Finds the elections, commits and violations among the moves of a sandbox.

import type { MoveMarker } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';

/** The markers are sent and recorded with every move, and a slider cannot show more. */
const MARKERS_PER_KIND_MAX = 100;

/** Returns the markers of the move with the number `move`, from the states around it. */
export function markersOf(
  move: number,
  before: Pick<ClusterView, 'nodes' | 'step'>,
  after: Pick<ClusterView, 'nodes' | 'step'>,
): MoveMarker[] {
  const markers: MoveMarker[] = [];
  for (const { status } of after.nodes) {
    if (status?.raft.role !== 'leader') continue;
    const { nodeId, raft } = status;
    const earlier = before.nodes.find(({ process }) => process.nodeId === nodeId)?.status?.raft;
    if (earlier?.role !== 'leader' || earlier.currentTerm !== raft.currentTerm)
      markers.push({ move, kind: 'election', nodeId, term: raft.currentTerm });
  }
  const index = highestCommitIndex(after);
  if (index > highestCommitIndex(before)) markers.push({ move, kind: 'commit', index });
  if ((after.step?.violations.length ?? 0) > (before.step?.violations.length ?? 0))
    markers.push({ move, kind: 'violation' });
  return markers;
}

/** Lists the markers of all moves. A kind that has too many keeps its first marker in each 1% of the moves. */
export function listMarkers(moves: readonly { markers: readonly MoveMarker[] }[]): MoveMarker[] {
  const all: MoveMarker[] = [];
  for (const { markers } of moves) all.push(...markers);
  const counts = { election: 0, commit: 0, violation: 0 };
  for (const { kind } of all) counts[kind] += 1;
  const lastBuckets = { election: -1, commit: -1, violation: -1 };
  return all.filter(({ kind, move }) => {
    const previous = lastBuckets[kind];
    lastBuckets[kind] = Math.floor(((move - 1) * MARKERS_PER_KIND_MAX) / moves.length);
    return counts[kind] <= MARKERS_PER_KIND_MAX || lastBuckets[kind] !== previous;
  });
}

function highestCommitIndex({ nodes }: Pick<ClusterView, 'nodes' | 'step'>): number {
  return Math.max(0, ...nodes.map(({ status, lastWords }) => (status ?? lastWords)?.raft.commitIndex ?? 0));
}
