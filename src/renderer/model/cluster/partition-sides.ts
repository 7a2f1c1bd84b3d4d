// Arranges and describes the sides of a network partition.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { isVoterUp, membersOf } from '../../../analysis/model/membership.ts';
import type { Sides } from '../../../analysis/model/partition.ts';
import { quorumState } from '../../../analysis/model/quorum.ts';

/** Puts all isolated nodes on one side, so that a test that disconnects many nodes needs only one wall for them. */
export function withIsolatedTogether(sides: Sides): Sides {
  const isolated = sides.filter(({ length }) => length === 1).flat();
  const groups = sides.filter(({ length }) => length > 1);
  return isolated.length < 2 || groups.length === 0 ? sides : [isolated, ...groups];
}

export interface SideQuorum {
  name: 'Majority' | 'Minority' | 'Half';
  /** The voters on this side that are up. */
  up: number;
  voters: number;
  hasQuorum: boolean;
}

export function quorumOf(view: Pick<ClusterView, 'nodes'>, side: readonly NodeId[]): SideQuorum {
  const { voters, votersOutgoing } = membersOf(view);
  const others = [...new Set([...voters, ...votersOutgoing])].filter((id) => !side.includes(id));
  const up = voters.filter((id) => side.includes(id) && isVoterUp(view, id)).length;
  const excess = 2 * up - voters.length;
  return {
    name: excess > 0 ? 'Majority' : excess < 0 ? 'Minority' : 'Half',
    up,
    voters: voters.length,
    hasQuorum: quorumState(view, others).obstacle === null,
  };
}
