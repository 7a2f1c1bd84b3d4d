// The election in the Overview tab, and its actions in the tab bar.
import { create } from 'zustand';
import { Button } from '../../components/button.tsx';
import { usePanel } from '../../store/panel-context.tsx';
import { ElectionDrawing } from './election-drawing.tsx';
import { useElection } from './use-election.ts';

const useChoice = create(() => ({ showsAll: false }));

/** Fills its parent. */
export function ElectionView() {
  const election = useElection();
  const showsAll = useChoice((state) => state.showsAll);
  if (election === null)
    return (
      <p className="election-notice">The recent events contain no election. The next one appears here.</p>
    );
  return <ElectionDrawing election={election} showsAll={showsAll} />;
}

export function ElectionActions() {
  const { tape } = usePanel();
  const election = useElection();
  const showsAll = useChoice((state) => state.showsAll);
  if (election === null) return null;
  const replay = async (): Promise<void> => {
    await tape.replaySlowly({ from: election.originAt, to: election.endedAt ?? tape.edges().to });
    // Skips the lead-in, which would show the previous election.
    if (tape.store.getState().plays) await tape.goTo(election.originAt);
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
