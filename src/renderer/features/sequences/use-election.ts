// Provides the election that the Overview shows, and follows its messages until it is settled.
import { useEffect, useMemo, useRef, useState } from 'react';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { currentElection, electionContext } from '../../../drawings/election/current-election.ts';
import type { Election, ElectionContent } from '../../../drawings/election/election.ts';
import { electionContent } from '../../../drawings/election/election-content.ts';
import { useCluster, usePanel, useTape, useView } from '../../hooks/panel-context.tsx';
import { useItems } from '../../hooks/use-messages.ts';
import { episodesIn } from '../../model/playback/feed-episodes.ts';

/** Nodes report their messages and commit times within this time. */
const REPORT_DELAY_MS = 1200;
const OPEN = Number.POSITIVE_INFINITY;
/** The position of the live view: after every report so far, with more to come. */
const LIVE = Number.MAX_VALUE;

export interface ElectionProgress {
  election: Election;
  content: ElectionContent;
  /** Whether the win or the first commit is still expected. */
  isGrowing: boolean;
  /** Whether all reports have arrived and have been read. */
  isComplete: boolean;
}

export function useElection(): Election | null {
  const feed = useView((view) => view.feed);
  const context = useView((view) => JSON.stringify(electionContext(view)));
  return useMemo(() => currentElection(episodesIn(feed), JSON.parse(context)), [feed, context]);
}

/** Once all reports of an election have arrived, later events do not change the returned object. */
export function useElectionProgress(election: Election, showsAll: boolean): ElectionProgress {
  const { cluster } = usePanel();
  // The live items are complete from this time on. A window that was hidden or busy skips some.
  const [liveSince, setLiveSince] = useState(() => cluster.hostTime());
  useEffect(() => cluster.onMissed(() => setLiveSince(cluster.hostTime())), [cluster]);
  const to = useReportsEnd(election);
  const isSettled = useCluster(({ view, pastAt }) => (pastAt ?? view?.at ?? 0) > to);
  const now = useCluster(({ pastAt }) => (isSettled ? OPEN : (pastAt ?? LIVE)));
  // Reading the recording would compete with a live failover, whose items arrive anyway.
  const neededAt = now === LIVE ? liveSince : Math.ceil(now / REPORT_DELAY_MS) * REPORT_DELAY_MS;
  const { items, isRead } = useItems(
    election.range.from - REPORT_DELAY_MS,
    to,
    isSettled ? to : neededAt + REPORT_DELAY_MS,
  );
  const spans = useTape(({ outline }) => outline?.spans);
  const ids = useView(({ nodes }) => nodes.map(({ process }) => process.nodeId).join(' '));
  // A silence is detected after the election that it caused, and then adds an earlier origin and span.
  const silence = spans && (spans.findLast(({ isUnresponsive, at }) => isUnresponsive && at <= to)?.at ?? 0);
  const inputs = isSettled ? [`${election.originAt} ${to}`, silence] : [election, spans];
  // biome-ignore lint/correctness/useExhaustiveDependencies: `inputs` omits the changes after a settled election.
  const progress = useMemo(() => {
    const nodeIds = ids.split(' ').map(Number);
    const content = electionContent(election, { items, spans: spans ?? [], nodeIds, now, showsAll });
    const isGrowing = !isSettled && !content.steps.some(({ kind }) => kind === 'firstCommit');
    return { election, content, isGrowing, isComplete: isSettled && isRead };
  }, [inputs[0], inputs[1], items, isRead, ids, now, showsAll]);
  const shown = useRef(progress);
  if (!awaitsReport(progress, shown.current)) shown.current = progress;
  return shown.current;
}

/** A repeated round is reported before its messages. Drawing it without them would flicker several times a second. */
function awaitsReport({ election, content }: ElectionProgress, shown: ElectionProgress): boolean {
  if (election.state.kind !== 'blocked' || shown.election.state.kind !== 'blocked') return false;
  const laterMs = election.range.from - shown.election.range.from;
  return content.messages.length === 0 && laterMs > 0 && laterMs < REPORT_DELAY_MS;
}

/** Returns the time by which all messages of the election are reported. Step mode or a slow disk delays the first commit. */
function useReportsEnd(election: Election): number {
  const { originAt, endedAt, range } = election;
  const pendingAt = useView((view) => (isCommitPending(view, election) ? view.at : null));
  const pending = useRef({ originAt, at: 0 });
  if (pendingAt !== null || pending.current.originAt !== originAt)
    pending.current = { originAt, at: pendingAt ?? 0 };
  if (endedAt === null || pendingAt !== null) return OPEN;
  return Math.max(range.to ?? endedAt, pending.current.at) + REPORT_DELAY_MS;
}

function isCommitPending({ nodes }: ClusterView, { state }: Election): boolean {
  if (state.kind !== 'won') return false;
  const status = nodes.find(
    ({ process }) => process.nodeId === state.leaderId && process.state === 'running',
  )?.status;
  return status?.raft.role === 'leader' && status.raft.commitIndex < (state.firstIndex ?? 0);
}
