// Describes why no write can commit, for the header, the result strip and Why?.

import { PROFILES } from '../../../../engine/protocol/control/engine-profile.ts';
import { assess } from '../../../analysis/model/assessment.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { isUnresponsive } from '../../../analysis/model/process-state.ts';
import type { Obstacle } from '../../../analysis/model/quorum.ts';
import { profilesIn } from '../../../analysis/model/reported.ts';
import { nodeName } from './appearance.ts';
import { listed } from './format.ts';

export interface ObstacleText {
  cause: Obstacle['kind'];
  /** The text of the header. */
  words: string;
  /** A clause that can follow a colon. */
  reason: string;
}

export function describeObstacle(view: ClusterView): ObstacleText | null {
  const { obstacle } = assess(view);
  if (obstacle === null) return null;
  const text = (words: string, reason: string): ObstacleText => ({ cause: obstacle.kind, words, reason });
  if (obstacle.kind === 'links')
    return text(
      'No quorum: partitioned',
      'the network is partitioned, and no running node can reach a majority',
    );
  const names = listed(obstacle.nodeIds.map(nodeName));
  const countOf = (state: string): number =>
    view.nodes.filter(({ process }) => process.state === state).length;
  const others =
    obstacle.nodeIds.length < countOf('running') ? ', and the other nodes are not a majority' : '';
  const silent = view.nodes.filter(isUnresponsive).map(({ process }) => nodeName(process.nodeId));
  switch (obstacle.kind) {
    case 'down':
      if (countOf('unreachable') === view.nodes.length)
        return text('No member is reachable', 'no member responds to this app');
      return text(
        `No quorum: ${obstacle.side.up} of ${obstacle.side.voters.length} ${countOf('unreachable') > 0 ? 'reachable' : 'up'}`,
        silent.length > 0
          ? `${listed(silent)} ${silent.length === 1 ? 'is' : 'are'} unresponsive, so fewer than a majority of the voters are up`
          : 'fewer than a majority of the voters are running and reachable',
      );
    case 'lostEntries':
      return text(
        `No leader: ${names} lost entries`,
        `${names} lost entries and cannot vote until a leader restores them`,
      );
    case 'diverged':
      return text(
        `Writes blocked: ${names} diverged`,
        `the log of ${names} has diverged and accepts no entries${others}`,
      );
    case 'disks':
      return text(`Writes blocked: disk on ${names}`, `the disk is full or stalled on ${names}${others}`);
  }
}

/** Points to `quorumlab recover` while an attached Quorumlab cluster has a survivor but no quorum. */
export function recoveryHint(view: ClusterView): string | null {
  const hasSurvivor = view.nodes.some(({ status }) => status !== null);
  const isQuorumlab = profilesIn(view).every((profile) => profile === PROFILES.quorumlab);
  return hasSurvivor && isQuorumlab && assess(view).obstacle?.kind === 'down'
    ? 'Only if the loss is permanent, use "quorumlab recover".'
    : null;
}
