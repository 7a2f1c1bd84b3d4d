// The election in the Overview tab, and its actions in the tab bar.
import { useEffect } from 'react';
import { create } from 'zustand';
import { Button } from '../../components/button.tsx';
import { usePanel, useTape } from '../../store/panel-context.tsx';
import { ElectionDrawing } from './election-drawing.tsx';
import { useElection } from './use-election.ts';

/** `replayedTerm` is the term of the election that is being replayed, or 0. */
const useChoice = create(() => ({ showsAll: false, replayedTerm: 0 }));

/** Fills its parent. */
export function ElectionView() {
  const election = useElection();
  const { showsAll, replayedTerm } = useChoice();
  const plays = useTape((state) => state.plays);
  useEffect(() => {
    if (!plays) useChoice.setState({ replayedTerm: 0 });
  }, [plays]);
  // A replay starts shortly before its election, when the latest election is still the previous one.
  if (plays && election?.state.kind === 'won' && election.term < replayedTerm)
    return <p className="election-notice">Replaying from just before the election…</p>;
  if (election === null)
    return (
      <p className="election-notice">The recent events contain no election. The next one appears here.</p>
    );
  return <ElectionDrawing election={election} showsAll={showsAll} />;
}

export function ElectionActions() {
  const { tape, ui } = usePanel();
  const election = useElection();
  const showsAll = useChoice((state) => state.showsAll);
  if (election === null) return null;
  const replay = (): void => {
    ui.setState({ chosenSubject: 'election' });
    void tape
      .replaySlowly({ from: election.originAt, to: election.endedAt ?? tape.edges().to })
      .then(() => useChoice.setState({ replayedTerm: election.term }));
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
