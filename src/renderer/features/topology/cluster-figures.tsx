// The line below the nodes: the leader, the quorum and the duration of the last failover.

import {
  type ClusterView,
  type FailoverGap,
  paceOf,
} from '../../../../engine/analysis/model/cluster-view.ts';
import { currentLeader, followedLeader } from '../../../../engine/analysis/model/membership.ts';
import { reports } from '../../../../engine/protocol/control/engine-profile.ts';
import {
  DEFAULT_RULES,
  EXTENSIONS,
  SAFETY_RULES,
  type SandboxRules,
} from '../../../../engine/protocol/control/stepping.ts';
import { useNow } from '../../components/use-now.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { atPace, count, listed, milliseconds, UNKNOWN } from '../../model/text/format.ts';
import { RULE_TEXTS } from '../../model/text/sandbox-rules.ts';
import { useIsThirdParty } from '../../store/findings.ts';
import { useIsSimulated, useMode } from '../../store/panel-context.tsx';
import { quorumSentence } from './member-text.ts';

export function ClusterFigures({ view }: { view: ClusterView }) {
  const { majority, up, spare, why, isJoint, holds } = quorumSentence(view);
  // Recordings of other implementations do not show which nodes reach each other.
  const knowsLinks = view.nodes.every(({ status }) => status === null || reports(status, 'links'));
  const isThirdParty = useIsThirdParty();
  const failover = useIsSimulated() ? 'Last simulated failover' : 'Last failover';
  const gap = view.failovers.at(-1);
  // The result strip already counts the time of an outage during an incident.
  const isInStrip = useMode().time === 'running' && gap?.gapMs === null && view.faultResult?.endedAt === null;
  const pace = gap === undefined || gap.pace === paceOf(view) ? '' : atPace({ pace: gap.pace ?? 1 });
  return (
    <>
      <Leaders view={view} />
      {view.step ? (
        <ChangedRules rules={view.step.rules} />
      ) : isInStrip || (isThirdParty && gap === undefined) ? null : (
        <p title={gapTitle(gap)}>
          {gap?.gapMs === null ? 'Writes unavailable for' : `${failover}${pace}`}{' '}
          <b data-testid="failover-gap">{gap === undefined ? UNKNOWN : <GapDuration gap={gap} />}</b>
        </p>
      )}
      <p className="quorum" data-testid="quorum" data-joint={isJoint} data-holds={holds} title={why}>
        {isJoint ? 'Joint quorum' : 'Quorum'} <b>{majority}</b>{' '}
        <span className={holds ? '' : 'font-semibold text-bad'}>· {up}</span>
        {spare === '' || !knowsLinks ? null : <span className="quorum-spare">, {spare}</span>}
      </p>
    </>
  );
}

/** Names the switches of a sandbox that differ from their defaults, because a lesson hides the switches. */
function ChangedRules({ rules }: { rules: SandboxRules | null }) {
  if (rules === null) return null;
  const text = [...SAFETY_RULES, ...EXTENSIONS]
    .filter((rule) => rules[rule] !== DEFAULT_RULES[rule])
    .map((rule) => `${RULE_TEXTS[rule].label}: ${rules[rule] ? 'on' : 'off'}`)
    .join(', ');
  return text === '' ? null : (
    <p className="max-w-1/2 truncate font-semibold text-warn" title={text} data-testid="changed-rules">
      {text}
    </p>
  );
}

/** Counts up while writes are still unavailable. */
function GapDuration({ gap }: { gap: FailoverGap }) {
  const now = useNow(250, gap.gapMs === null);
  if (gap.gapMs !== null) return milliseconds(gap.gapMs);
  return <span className="text-bad">{milliseconds(Math.max(0, now - gap.lastAcknowledgedAt))}</span>;
}

/** Names every running node that reports the leader role. Leaders of one term are a safety violation; an older one is stale. */
function Leaders({ view }: { view: ClusterView }) {
  const leaders = view.nodes
    .flatMap(({ process, status }) =>
      process.state === 'running' && status?.raft.role === 'leader'
        ? { name: nodeName(process.nodeId), term: status.raft.currentTerm }
        : [],
    )
    .sort((left, right) => right.term - left.term);
  const terms = [...new Set(leaders.map(({ term }) => term))];
  const groups = terms.map((term) => {
    const names = leaders.flatMap((leader) => (leader.term === term ? leader.name : []));
    return `${listed(names)}, term ${count(term)}`;
  });
  return (
    <p>
      {leaders.length > 1 ? 'Leaders' : 'Leader'}{' '}
      <b data-testid="leader">
        <span className={terms.length < leaders.length ? 'text-bad' : undefined}>
          {leaders.length > 1 ? groups.join('; ') : leaderText(view)}
        </span>
      </b>
    </p>
  );
}

function leaderText(view: ClusterView): string {
  const leader = currentLeader(view);
  if (leader?.status)
    return `${nodeName(leader.process.nodeId)}, term ${count(leader.status.raft.currentTerm)}`;
  // The leader may be unreachable from this machine.
  const followed = followedLeader(view);
  return followed === null ? UNKNOWN : nodeName(followed.process.nodeId);
}

function gapTitle(gap: FailoverGap | undefined): string {
  const method =
    gap?.measuredFrom === 'loss'
      ? 'No client was writing, so the time is measured from the loss of the leader.'
      : 'The time between the last acknowledged write before a failover and the first one after it.';
  if (gap === undefined) return method;
  const to = gap.toLeader === null ? '' : ` to ${nodeName(gap.toLeader)}, term ${gap.toTerm}`;
  return `From ${nodeName(gap.fromLeader)}, term ${gap.fromTerm}${to}: ${gap.cause}. ${method}`;
}
