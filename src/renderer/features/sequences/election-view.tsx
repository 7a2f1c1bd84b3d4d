// The election in the Overview tab, and its actions in the tab bar.
import type { KeyboardEvent } from 'react';
import { create } from 'zustand';
import type { Election } from '../../../drawings/election/election.ts';
import { togglePlay } from '../../actions/toggle-play.ts';
import { Button } from '../../components/button.tsx';
import { usePanel, useTape } from '../../hooks/panel-context.tsx';
import type { Edges } from '../../model/playback/time-range.ts';
import { ElectionDrawing } from './election-drawing.tsx';
import { useElection } from './use-election.ts';

/** `lastReplay` holds the election of the last click on Replay, and the range that the click began to play. */
const useChoice = create(() => ({
  showsAll: false,
  lastReplay: null as { election: Election; range: Edges | null } | null,
}));

/** Whether `election` was won before `other`. Terms can repeat, so they do not show that. */
function precedes({ state }: Election, other: Election): boolean {
  // A recording stores times less precisely than the live view.
  const otherAt = other.state.kind === 'won' ? other.state.at : other.originAt;
  return state.kind === 'won' && state.at < otherAt - 1;
}

/** Returns the election whose replay is playing or paused, unless the Overview already draws a later one. */
function useReplayed(latest: Election | null): Election | null {
  const last = useChoice((state) => state.lastReplay);
  const isCurrent = useTape(({ replay }) => replay !== null && replay === last?.range);
  return last !== null && isCurrent && !(latest && precedes(last.election, latest)) ? last.election : null;
}

/** Fills its parent. */
export function ElectionView() {
  const election = useElection();
  const { showsAll } = useChoice();
  const replayed = useReplayed(election);
  const isReplaying = useTape(({ replay }) => replay !== null);
  // A replay starts shortly before its election, when the latest election is still the previous one.
  const isEarlier =
    election === null || (election.state.kind === 'won' && replayed !== null && precedes(election, replayed));
  if (isReplaying && isEarlier)
    return <p className="election-notice">Replaying from just before the election…</p>;
  if (election === null)
    return (
      <p className="election-notice">The recent events contain no election. The next one appears here.</p>
    );
  return <ElectionDrawing election={election} showsAll={showsAll} />;
}

export function ElectionActions() {
  const { tape, ui } = usePanel();
  const latest = useElection();
  const { showsAll } = useChoice();
  // The start of a replay may have no election. The button must remain, because it has the focus.
  const election = useReplayed(latest) ?? latest;
  if (election === null) return null;
  const replay = (): void => {
    ui.setState({ chosenSubject: 'election' });
    void tape.replaySlowly({ from: election.originAt, to: election.endedAt ?? tape.edges().to });
    useChoice.setState({ lastReplay: { election, range: tape.store.getState().replay } });
  };
  /** Pauses or resumes a replay on Space, which would otherwise press the button again. */
  const onKey = (event: KeyboardEvent): void => {
    if (event.key !== ' ' || tape.store.getState().replay === null) return;
    event.preventDefault();
    if (event.type === 'keydown' && !event.repeat) togglePlay(tape);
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
      <Button
        kind="quiet"
        size="small"
        aria-label="Replay slowly"
        onClick={replay}
        onKeyDown={onKey}
        onKeyUp={onKey}
      >
        Replay
      </Button>
    </>
  );
}
