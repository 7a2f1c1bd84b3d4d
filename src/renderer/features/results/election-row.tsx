// The lower part of the result strip: the drawing of the election, and links to its explanation and its replay.

import { Play } from 'lucide-react';
import { useLayoutEffect, useMemo, useRef } from 'react';
import type { ClusterView, FailoverGap } from '../../../analysis/model/cluster-view.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import { deferred } from '../../components/deferred.tsx';
import { briefName } from '../../model/text/appearance.ts';
import { usePanel } from '../../store/panel-context.tsx';
import { useDiskSlot } from '../disk/disk-slot.tsx';
import { useDrawingHeight, useElectionPlace } from './election-place.ts';
import { recordedElection } from './election-steps.ts';

const ElectionDrawing = deferred('ElectionDrawing');
const ElectionLegend = deferred('ElectionLegend');

const LINK = 'flex items-center gap-1 font-medium text-accent hover:underline';

export function ElectionRow({ view, gap }: { view: ClusterView; gap: FailoverGap }) {
  const { tape, ui } = usePanel();
  const election = useMemo(() => recordedElection(view.feed, gap.toTerm ?? undefined), [view.feed, gap]);
  const { lastAcknowledgedAt: from, firstAcknowledgedAt: to } = gap;
  const footer = useRef<HTMLDivElement>(null);
  const height = useDrawingHeight(footer, view.nodes.length);
  const aside = height === 0 ? election : null;
  const isClosed = useElectionPlace(({ closedAt }) => closedAt === aside?.electedAt);
  const isCovered = useDiskSlot(({ slot }) => slot !== null && aside !== null);
  const show = (): void => {
    useElectionPlace.setState({ closedAt: null });
    if (isCovered) ui.setState({ drawer: 'closed' });
  };
  useLayoutEffect(() => {
    useElectionPlace.setState({ aside });
    return () => useElectionPlace.setState({ aside: null });
  }, [aside]);
  const replay = async (): Promise<void> => {
    if (to === null) return;
    useElectionPlace.setState({ replayed: election });
    await tape.loadOutline();
    const { outline } = tape.store.getState();
    const recorded = outline?.gaps.findLast((each) => each.from < to && (each.to ?? to) > from);
    await (recorded === undefined ? tape.replaySlowly({ from, to }) : tape.replayFailover(recorded));
  };
  return (
    <>
      {election && height ? (
        <div className="election-row flex-none border-t border-line bg-surface px-1" style={{ height }}>
          <ElectionDrawing election={election} />
        </div>
      ) : null}
      <div ref={footer} className="result-footer">
        <div className="min-w-0 flex-1 overflow-hidden">
          {election && height ? <ElectionLegend election={election} /> : null}
        </div>
        <div className="result-actions" data-no-image>
          {isClosed || isCovered ? (
            <button type="button" className={LINK} onClick={show}>
              Show the election
            </button>
          ) : null}
          {election && <WhyLink episode={election.episode} label={`Why ${briefName(election.leaderId)}?`} />}
          <button type="button" className={LINK} aria-label="Replay slowly" onClick={() => void replay()}>
            <Play size={9} fill="currentColor" /> Replay <span className="result-spare">slowly</span>
          </button>
        </div>
      </div>
    </>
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
