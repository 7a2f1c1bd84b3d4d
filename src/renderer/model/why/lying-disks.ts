// Raft's promises rest on disks that keep what they call synced. Where one did not, a card must not promise anything.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import { nodeName } from '../text/appearance.ts';
import { listed } from '../text/format.ts';
import type { Context } from './explanation.ts';

/** The nodes whose disks lied in these episodes. */
export function liarsIn(episodes: readonly Episode[]): readonly NodeId[] {
  const ids = episodes
    .flatMap(({ faults }) => faults)
    .flatMap(({ nodeId, disk }) => (disk.some(({ effect }) => effect.kind === 'lyingSync') ? nodeId : []));
  return [...new Set(ids)].sort((left, right) => left - right);
}

/** Why acknowledged writes may be gone, if disks had lied by then: `fsync had succeeded without writing on n1`. */
export function liesBefore(at: number, { episodes }: Context): string | null {
  // What older lies did has shown in the election that followed on them.
  const since = episodes.findLast(({ after, to }) => after !== null && (to ?? at) < at)?.to ?? 0;
  const liars = liarsIn(
    episodes.filter(({ kind, from, to }) => kind === 'fault' && from <= at && (to ?? at) >= since),
  );
  if (liars.length === 0) return null;
  return `fsync had succeeded without writing on ${listed(liars.map(nodeName))}`;
}
