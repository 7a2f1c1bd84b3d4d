// The output of the console commands `status` and `member list`.

import { profileOf, reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { ClusterView, NodeView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { counted } from '../../analysis/model/counted.ts';
import { entriesBehind } from '../../analysis/model/lag.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import {
  followedLeader,
  majorityWords,
  membershipOf,
  membersOf,
  votingSides,
} from '../../analysis/model/membership.ts';
import { isResponsive, observedState } from '../../analysis/model/process-state.ts';

export function statusLines(view: ClusterView): ConsoleLine[] {
  const leader = leaderOf(view) ?? followedLeader(view);
  const term = leader?.status?.raft.role === 'leader' ? ` in term ${leader.status.raft.currentTerm}` : '';
  const up = view.nodes.filter(isResponsive).length;
  const running = `${up} of ${counted(view.nodes.length, 'node')} ${up === 1 ? 'is' : 'are'} running`;
  const head =
    leader === null ? `No leader; ${running}` : `${nameOf(leader.process)} is the leader${term}; ${running}`;
  return [{ tone: 'note', text: head }, ...view.nodes.map(statusLine)];
}

/** With what its own cluster calls it: commands take the number. */
function nameOf({ nodeId, name }: ProcessView): string {
  return name === undefined || name === `n${nodeId}` ? `n${nodeId}` : `n${nodeId} (${name})`;
}

function statusLine({ process, status }: NodeView): ConsoleLine {
  const name = nameOf(process);
  if (status === null) {
    const isSilent =
      process.state === 'starting' || process.state === 'running' || process.state === 'paused';
    const why = isSilent ? 'no status reported yet' : (process.exit?.reason ?? 'not started yet');
    return { tone: 'table', text: `${name}  ${process.state}  ${why}` };
  }
  const { role, currentTerm, commitIndex, lastApplied, lastIndex } = status.raft;
  const last = reports(status, 'log') ? `last ${lastIndex}  ` : '';
  const hasVote = !status.alarms.includes('refetching');
  const part = status.raft.configuration.learners.includes(process.nodeId) ? 'learner' : role;
  const state = observedState({ process });
  const shown = state === 'running' ? (hasVote ? part : 'no vote yet') : state;
  const known = `${name}  ${shown.padEnd(12)} term ${currentTerm}  ${last}commit ${commitIndex}`;
  if (profileOf(status).isPartial) return { tone: 'table', text: known };
  const place = process.isSimulated ? 'simulated' : `pid ${process.pid || '–'}  ${process.clientAddress}`;
  const alarms = status.alarms.length === 0 ? '' : `  alarms: ${status.alarms.join(', ')}`;
  return { tone: 'table', text: `${known}  applied ${lastApplied}  ${place}${alarms}` };
}

const MEMBERSHIP_WORDS = {
  voter: 'votes',
  incoming: 'becoming a voter',
  outgoing: 'leaving the voters',
  learner: 'learner, no vote',
  outside: 'not a member',
} as const;

export function memberLines(view: ClusterView): ConsoleLine[] {
  const members = membersOf(view);
  const sides = votingSides(view, members);
  const progress = leaderOf(view)?.status?.raft.progress ?? [];
  const up = sides.map((side) => `${side.up} up`).join(' and ');
  const isJoint = members.votersOutgoing.length > 0 ? '; joint consensus requires both' : '';
  const known = [...members.voters, ...members.votersOutgoing, ...members.learners];
  const ids = new Set([...known, ...view.nodes.map(({ process }) => process.nodeId)]);
  return [
    { tone: 'note', text: `A quorum is ${majorityWords(sides)}, ${up}${isJoint}` },
    ...[...ids]
      .sort((left, right) => left - right)
      .map((nodeId): ConsoleLine => {
        const node = view.nodes.find(({ process }) => process.nodeId === nodeId);
        const follower = progress.find(({ id }) => id === nodeId);
        const behind = follower === undefined ? null : entriesBehind(view, follower);
        const lag =
          behind === null || behind === 0
            ? ''
            : `  ${behind.toLocaleString('en-US')} ${behind === 1 ? 'entry' : 'entries'} behind`;
        const where = node === undefined ? '' : `${node.process.state}  ${node.process.clientAddress}`;
        const words = MEMBERSHIP_WORDS[membershipOf(members, nodeId)];
        return { tone: 'table', text: `n${nodeId}  ${words.padEnd(16)}  ${where}${lag}` };
      }),
  ];
}
