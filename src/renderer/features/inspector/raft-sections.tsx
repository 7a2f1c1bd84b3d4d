// The Raft state of a node, grouped as in Figure 2 of the paper.

import { durationsOf } from '../../../../engine/protocol/control/durations.ts';
import { profileOf } from '../../../../engine/protocol/control/engine-profile.ts';
import type {
  FollowerProgress,
  NodeStatus,
  RaftStatus,
} from '../../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { entriesBehind } from '../../../analysis/model/lag.ts';
import { reportedFigures } from '../../../analysis/model/reported.ts';
import { NodeTag } from '../../components/node-tag.tsx';
import { TableHead } from '../../components/table-head.tsx';
import { useView } from '../../hooks/panel-context.tsx';
import { briefName, nodeName } from '../../model/text/appearance.ts';
import {
  bytes,
  count,
  listed,
  milliseconds,
  shortCount,
  toldCount,
  UNKNOWN,
} from '../../model/text/format.ts';
import { Progress } from './disk-sections.tsx';
import { Facts, Section } from './section.tsx';
import { WhyLeader } from './why-leader.tsx';

/** Under load a follower is always some entries behind; only staying behind is worth a colour. */
export const LATE_MS = 250;

export function MembershipSection({ raft: { configuration } }: { raft: RaftStatus }) {
  const names = (ids: readonly NodeId[]): string => ids.map(briefName).join(' ') || 'none';
  return (
    <Section title="Membership">
      <Facts
        facts={[
          ['Voters', names(configuration.voters)],
          ['Learners', names(configuration.learners)],
        ]}
      />
      {configuration.votersOutgoing.length === 0 ? null : (
        <Facts facts={[['Outgoing voters', names(configuration.votersOutgoing)]]} />
      )}
    </Section>
  );
}

export function PersistentStateSection({ status }: { status: NodeStatus }) {
  const { raft } = status;
  const { votedFor, lastIndex, lastLogTerm } = reportedFigures(status);
  return (
    <Section
      title="Persistent state"
      aside={profileOf(status).isPartial ? 'reported or inferred' : hardStateWords(raft.hardStateSynced)}
    >
      <Facts
        facts={[
          ['Current term', count(raft.currentTerm)],
          ['Voted for', votedFor === undefined ? UNKNOWN : votedFor === 0 ? 'none' : briefName(votedFor)],
          ['Last index', toldCount(lastIndex)],
          ['Last log term', toldCount(lastLogTerm)],
          ['First index', count(raft.firstIndex)],
        ]}
      />
    </Section>
  );
}

export function VolatileStateSection({ status }: { status: NodeStatus }) {
  const { raft } = status;
  const { commitIndex, lastApplied } = reportedFigures(status);
  const granted = raft.votes.filter((vote) => vote.granted).map((vote) => nodeName(vote.id));
  const campaigns = raft.role === 'candidate' || raft.role === 'preCandidate';
  return (
    <Section title="Volatile state" aside="in memory">
      <Facts
        facts={[
          ['Commit index', toldCount(commitIndex)],
          ['Last applied', toldCount(lastApplied)],
          ['Leader', raft.leaderId === 0 ? 'unknown' : <LeaderOf key="leader" nodeId={raft.leaderId} />],
          ['Timeout', raft.electionTimeoutMs === 0 ? UNKNOWN : milliseconds(raft.electionTimeoutMs)],
          ...(campaigns ? [['Votes', granted.length === 0 ? 'none yet' : listed(granted)] as const] : []),
          ...(raft.leadTransferee === 0 ? [] : [['Transfer to', nodeName(raft.leadTransferee)] as const]),
        ]}
      />
    </Section>
  );
}

function LeaderOf({ nodeId }: { nodeId: NodeId }) {
  return (
    <>
      {briefName(nodeId)} <WhyLeader nodeId={nodeId} />
    </>
  );
}

export function ProgressSection({ raft }: { raft: RaftStatus }) {
  if (raft.role !== 'leader') return null;
  return (
    <Section title="Followers" aside="as tracked by this leader">
      <table className="w-full text-right [&_:is(td,th):not(:first-child)]:pl-1">
        <TableHead columns={['Node', 'State', 'Match', 'Next', 'In flight', 'Lag']} textColumns={2} />
        <tbody>
          {raft.progress.map((follower) => (
            <FollowerRow key={follower.id} follower={follower} />
          ))}
        </tbody>
      </table>
    </Section>
  );
}

/** A row has room for one figure of this length. */
const LONG = 100_000;

function nextWords({ matchIndex, nextIndex }: FollowerProgress): string {
  return matchIndex < LONG || nextIndex < matchIndex
    ? count(nextIndex)
    : `+${shortCount(nextIndex - matchIndex)}`;
}

function FollowerRow({ follower }: { follower: FollowerProgress }) {
  const silent = !follower.recentActive;
  const isKnown = follower.matchIndex > 0;
  const lag = useView((view) => entriesBehind(view, follower));
  const lateMs = useView(({ nodes }) => LATE_MS + durationsOf(nodes[0]?.process).roundTripMs);
  const behind = follower.lagMs > 0 ? ` · ${milliseconds(follower.lagMs)}` : '';
  return (
    <>
      <tr className="align-baseline" title={`${bytes(follower.inflightBytes)} in flight${behind}`}>
        <td className="text-left">
          <NodeTag nodeId={follower.id} />
        </td>
        <td className={`text-left ${silent ? 'text-bad' : 'text-dim'}`}>
          {silent ? 'inactive' : follower.state}
        </td>
        <td className="font-medium">{isKnown ? count(follower.matchIndex) : UNKNOWN}</td>
        <td title={count(follower.nextIndex)}>{nextWords(follower)}</td>
        <td>{follower.inflightMessages === 0 ? UNKNOWN : count(follower.inflightMessages)}</td>
        <td className={follower.lagMs > lateMs ? 'font-medium text-warn' : 'text-dim'}>
          {lag === null ? UNKNOWN : (lag < LONG ? count : shortCount)(lag)}
        </td>
      </tr>
      {follower.snapshot === null ? null : <SnapshotRow id={follower.id} {...follower.snapshot} />}
    </>
  );
}

/** What it needs is no longer in the leader's log: it gets a snapshot, and this is how far that is. */
function SnapshotRow({ id, sentBytes, totalBytes }: { id: number; sentBytes: number; totalBytes: number }) {
  return (
    <tr>
      <td />
      <td colSpan={5} className="pb-1 text-left">
        <span className="flex justify-between text-small text-dim">
          <span>Sending snapshot</span>
          <span>
            {bytes(sentBytes)} of {bytes(totalBytes)}
          </span>
        </span>
        <Progress label={`Snapshot to ${nodeName(id)}`} done={sentBytes} total={totalBytes} />
      </td>
    </tr>
  );
}

function hardStateWords(isSynced: boolean | null): string {
  return isSynced === null
    ? 'term or vote just changed'
    : isSynced
      ? 'term and vote on disk'
      : 'waiting for fsync';
}
