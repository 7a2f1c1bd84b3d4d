// Computes the path of a moving message's label.
import type { NodeId } from '../../../../engine/raft/types.ts';
import {
  coversCard,
  type LinkPath,
  type Point,
  pointAt,
  type Size,
  type TopologyLayout,
} from './topology-layout.ts';

export interface MessagePath {
  path: LinkPath;
  /** False if the label would cover a card anywhere on the link. The message is then drawn as a dot. */
  fitsLabel: boolean;
  isOnMainSide: boolean;
}

/** Returns the part of a link on which a message's label covers no card, or null if the link is not drawn. */
export function messagePath(
  layout: TopologyLayout,
  { from, to }: { from: NodeId; to: NodeId },
  label: Size,
): MessagePath | null {
  const link = layout.links.find(({ a, b }) => (a === from && b === to) || (a === to && b === from));
  if (link === undefined || link.crossesWall) return null;
  const path = link.a === from ? link.path : { ...link.path, start: link.path.end, end: link.path.start };
  const isFree = (share: number) => !coversCard(layout, { ...pointAt(path, share), ...label });
  const { isOnMainSide } = link;
  if (!isFree(0.5)) return { path, fitsLabel: false, isOnMainSide };
  const lastFree = (step: number): Point => {
    let share = 0.5;
    while (Math.abs(share - 0.5) < 0.48 && isFree(share + step)) share += step;
    return pointAt(path, share);
  };
  return { path: { ...path, start: lastFree(-0.02), end: lastFree(0.02) }, fitsLabel: true, isOnMainSide };
}
