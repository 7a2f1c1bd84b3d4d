// The election in the Overview tab, and its actions in the tab bar.
import { useMemo } from 'react';
import { create } from 'zustand';
import { Button } from '../../components/button.tsx';
import { useCluster, useInterface, usePanel, useView } from '../../store/panel-context.tsx';
import { ElectionDrawing } from './election-drawing.tsx';
import { type RecordedElection, recordedElection } from './election-steps.ts';
import { incidentTerm, latestResult } from './latest-result.ts';

interface ElectionChoice {
  showsAll: boolean;
  /** The election whose replay the user started. A past view does not contain it until it is won. */
  replayed: RecordedElection | null;
}

const useChoice = create<ElectionChoice>(() => ({ showsAll: false, replayed: null }));

const REPLAY_MARGIN_MS_MIN = 100;

/** Returns the election that is being replayed, or else that of the current result, or else the latest. */
function useElection(): RecordedElection | null {
  const dismissed = useInterface((state) => state.dismissedResult);
  const feed = useView((view) => view.feed);
  const term = useView((view) => {
    const result = view.faultResult && latestResult(view);
    return result?.kind === 'fault' && result.key !== dismissed ? incidentTerm(view) : undefined;
  });
  const replayed = useChoice((state) => state.replayed);
  const isReplaying = useCluster(({ pastAt }) => {
    if (pastAt === null || replayed === null) return false;
    const { originAt, endedAt } = replayed;
    const margin = Math.max(REPLAY_MARGIN_MS_MIN, endedAt - originAt);
    return originAt - margin <= pastAt && pastAt <= endedAt + margin;
  });
  const current = useMemo(() => recordedElection(feed, term) ?? recordedElection(feed), [feed, term]);
  return isReplaying ? replayed : current;
}

/** Fills its parent. */
export function ElectionView() {
  const election = useElection();
  const showsAll = useChoice((state) => state.showsAll);
  if (election === null)
    return (
      <p className="election-notice">
        The recent events contain no completed election. The next one appears here.
      </p>
    );
  return <ElectionDrawing election={election} showsAll={showsAll} />;
}

export function ElectionActions() {
  const { tape } = usePanel();
  const election = useElection();
  const showsAll = useChoice((state) => state.showsAll);
  if (election === null) return null;
  const replay = (): void => {
    useChoice.setState({ replayed: election });
    void tape.replaySlowly({ from: election.originAt, to: election.endedAt });
  };
  return (
    <>
      <Button
        kind={showsAll ? 'plain' : 'quiet'}
        size="small"
        aria-pressed={showsAll}
        onClick={() => useChoice.setState({ showsAll: !showsAll })}
      >
        All messages
      </Button>
      <Button kind="quiet" size="small" aria-label="Replay slowly" onClick={replay}>
        Replay
      </Button>
    </>
  );
}
