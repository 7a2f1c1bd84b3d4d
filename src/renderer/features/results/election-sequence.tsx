// One line with the recorded steps of an election and their times, because the election itself is too fast to watch.

import { Play } from 'lucide-react';
import { memo, useMemo } from 'react';
import type { ClusterView, FailoverGap } from '../../../../engine/analysis/model/cluster-view.ts';
import type { Episode } from '../../../../engine/analysis/timeline/episodes.ts';
import { briefName, nodeName } from '../../model/text/appearance.ts';
import { spanWords } from '../../model/text/episodes.ts';
import { clockTime, count } from '../../model/text/format.ts';
import { usePanel } from '../../store/panel-context.tsx';
import { useReadItems } from '../messages/use-messages.ts';
import { firstCommitAt, type RecordedElection, recordedElection } from './election-steps.ts';

/** Nodes report the commit times of entries within this time. */
const REPORT_DELAY_MS = 1200;
const LINK = 'flex items-center gap-1 font-medium text-accent hover:underline';

/** Shows the steps of the election that ended `gap`, with links to its explanation and its replay. */
export function ElectionRow({ view, gap }: { view: ClusterView; gap: FailoverGap }) {
  const { tape } = usePanel();
  const election = useMemo(() => recordedElection(view.feed, gap), [view.feed, gap]);
  const { lastAcknowledgedAt: from, firstAcknowledgedAt: to } = gap;
  if (to === null) return null;
  const reportedAt = to + REPORT_DELAY_MS;
  const replay = async (): Promise<void> => {
    await tape.loadOutline();
    const { outline } = tape.store.getState();
    const recorded = outline?.gaps.findLast((each) => each.from < to && (each.to ?? to) > from);
    await (recorded === undefined ? tape.replaySlowly({ from, to }) : tape.replayFailover(recorded));
  };
  return (
    <div className="result-footer">
      <div className="min-w-0 flex-1 overflow-hidden">
        {election && <Sequence election={election} reportedAt={view.at > reportedAt ? reportedAt : null} />}
      </div>
      <div className="result-actions" data-no-image>
        {election && <WhyLink episode={election.episode} label={`Why ${briefName(election.leaderId)}?`} />}
        <button type="button" className={LINK} aria-label="Replay slowly" onClick={() => void replay()}>
          <Play size={9} fill="currentColor" /> Replay <span className="result-spare">slowly</span>
        </button>
      </div>
    </div>
  );
}

export function WhyLink({ episode, label }: { episode: Episode; label: string }) {
  const { ui } = usePanel();
  return (
    <button type="button" className={LINK} onClick={() => ui.setState({ why: { episode, item: null } })}>
      {label}
    </button>
  );
}

interface SequenceProps {
  election: RecordedElection;
  /** The time by which the first commit was reported; null until that time has passed. */
  reportedAt: number | null;
}

const Sequence = memo(function Sequence({ election, reportedAt }: SequenceProps) {
  const items = useReadItems(reportedAt === null ? 0 : election.electedAt, reportedAt ?? 0);
  const committedAt = firstCommitAt(items, election);
  const since = clockTime(election.originAt);
  const time = (at: number): string => spanWords(Math.max(0, at - election.originAt));
  const leader = nodeName(election.leaderId);
  const detail = `${leader} committed entry ${count(election.firstIndex ?? 0)}, the first of its term,`;
  const commit = committedAt === null ? [] : [{ label: 'First commit', detail, at: committedAt }];
  return (
    <ol
      className="election-sequence"
      data-testid="election-sequence"
      aria-label={`Election of ${leader}, with times since ${since}`}
    >
      {[...election.steps, ...commit].map(({ label, detail, at }) => (
        <li key={label} title={`${detail} ${time(at)} after ${since}.`}>
          {label} <b>{time(at)}</b>
        </li>
      ))}
      {committedAt === null ? (
        <li title="The time of the first commit in the new term has not been recorded.">
          First commit <b>{items.length === 0 ? '…' : 'not yet seen'}</b>
        </li>
      ) : null}
    </ol>
  );
});
