// Why nothing can be written, however long one waits. The top bar, the stage and every "Why?" say it from here.

import type { ClusterView, NodeView } from '../../../../engine/analysis/model/cluster-view.ts';
import { isCut, isVoterUp, votingSides } from '../../../../engine/analysis/model/membership.ts';
import { type DiskFault, diskFaultCost } from '../../../../engine/protocol/control/faults.ts';
import type { Alarm } from '../../../../engine/protocol/control/node-status.ts';
import { nodeName } from '../text/appearance.ts';
import { listed } from '../text/format.ts';

export interface Standstill {
  cause: 'down' | 'links' | 'memory' | 'diverged' | 'disks';
  /** For the top bar. */
  words: string;
  /** Goes on after a colon. */
  reason: string;
}

/** Null while a majority can work together, also when it has no leader yet. */
export function standstillOf(view: Pick<ClusterView, 'nodes'>): Standstill | null {
  const silent = view.nodes.filter(({ process }) => process.state === 'unreachable').length;
  if (silent > 0 && silent === view.nodes.length)
    return { cause: 'down', words: 'No member is reachable', reason: 'no member responds to this app' };
  const sides = votingSides(view);
  const short = sides.find(({ up, needed }) => up < needed);
  if (short !== undefined) {
    const words = `No quorum: ${short.up} of ${short.voters.length} ${silent > 0 ? 'reachable' : 'up'}`;
    return { cause: 'down', words, reason: 'fewer than a majority of the voters are running and reachable' };
  }
  const isCounted = (id: number) => isVoterUp(view, id) && sides.some(({ voters }) => voters.includes(id));
  const running = view.nodes.filter((node) => node.process.state === 'running' && isCounted(idOf(node)));
  // Of members elsewhere, all voters may be up and none in reach from here.
  if (running.length === 0) return null;
  const hasMajority = (leader: NodeView, without: readonly NodeView[]) => {
    const lost = running.filter((other) => without.includes(other) || isCut(leader, other)).map(idOf);
    return sides.every(
      ({ voters, up, needed }) => up - lost.filter((id) => voters.includes(id)).length >= needed,
    );
  };
  const canDoWithout = (some: readonly NodeView[]) => running.some((leader) => hasMajority(leader, some));
  if (!canDoWithout([])) {
    const reason = 'the network is partitioned, and no running node can reach a majority';
    return { cause: 'links', words: 'No quorum: partitioned', reason };
  }
  // A leader sends them what they have lost, and then they vote again. [E11] [E14]
  const isLed = running.some(({ status }) => status?.raft.role === 'leader');
  const forgetful = isLed ? [] : withAlarm(running, ['refetching']);
  if (!running.some((leader) => !forgetful.includes(leader) && hasMajority(leader, forgetful))) {
    const lost = `${namesOf(forgetful)} lost entries`;
    const reason = `${lost} and cannot vote until a leader restores them`;
    return { cause: 'memory', words: `No leader: ${lost}`, reason };
  }
  const alarmed = withAlarm(running, ['noSpace', 'diskHung']);
  const unable = running.filter((node) => alarmed.includes(node) || node.disk.some(stopsEveryWrite));
  const diverged = withAlarm(running, ['diverged']);
  if (canDoWithout([...forgetful, ...unable, ...diverged])) return null;
  if (canDoWithout([...forgetful, ...unable])) {
    const reason = `the log of ${namesOf(diverged)} has diverged and accepts no entries, and the other nodes are not a majority`;
    return { cause: 'diverged', words: `Writes blocked: ${namesOf(diverged)} diverged`, reason };
  }
  const others = unable.length < running.length ? ', and the other nodes are not a majority' : '';
  const reason = `the disk is full or stalled on ${namesOf(unable)}${others}`;
  return { cause: 'disks', words: `Writes blocked: disk on ${namesOf(unable)}`, reason };
}

/** The alarm comes only with the next write, and in a cluster that was slowed down many seconds after it. */
function stopsEveryWrite(fault: DiskFault): boolean {
  const { operations, pathContains, countMax, probability = 1 } = fault;
  const isAlways = pathContains === undefined && countMax === undefined && probability === 1;
  return (
    isAlways &&
    diskFaultCost(fault) === 'service' &&
    operations.some((call) => call === 'write' || call === 'sync')
  );
}

function withAlarm(nodes: readonly NodeView[], alarms: readonly Alarm[]): readonly NodeView[] {
  return nodes.filter(({ status }) => status?.alarms.some((alarm) => alarms.includes(alarm)));
}

function idOf({ process }: NodeView) {
  return process.nodeId;
}

function namesOf(nodes: readonly NodeView[]): string {
  return listed(nodes.map(idOf).map(nodeName));
}
