// Draws an election as far as it has progressed, under its title.
import { memo } from 'react';
import { drawElection } from '../../../drawings/diagram/election-diagram.ts';
import type { Election } from '../../../drawings/election/election.ts';
import { Explained } from '../../components/term.tsx';
import { useCluster } from '../../hooks/panel-context.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { lineOf, wordsOf } from '../../model/text/mark-words.ts';
import { electionCaptions, electionTitle, messageLabel } from './election-text.ts';
import { electionTimers } from './election-timers.ts';
import { LaneCanvas } from './lane-canvas.tsx';
import { type ElectionProgress, useElectionProgress } from './use-election.ts';

interface ElectionDrawingProps {
  election: Election;
  /** Whether to draw more than the winner's path. */
  showsAll: boolean;
}

/** Fills its parent. */
export function ElectionDrawing({ election, showsAll }: ElectionDrawingProps) {
  const progress = useElectionProgress(election, showsAll);
  const title = useCluster(({ view, pastAt }) =>
    electionTitle(election, progress.content, pastAt ?? view?.at ?? 0),
  );
  const { state } = election;
  return (
    <fieldset
      className="election"
      data-testid="election-sequence"
      data-state={state.kind}
      aria-label={state.kind === 'won' ? `Election of ${nodeName(state.leaderId)}` : 'Election'}
    >
      <p className="election-title">
        <Explained text={title} />
      </p>
      <Lanes {...progress} showsAll={showsAll} />
    </fieldset>
  );
}

const Lanes = memo(function Lanes({
  election,
  content,
  isGrowing,
  isComplete,
  showsAll,
}: ElectionProgress & ElectionDrawingProps) {
  const timers = useCluster(({ view, pastAt }) =>
    JSON.stringify(view ? electionTimers(election, view, pastAt ?? view.at) : []),
  );
  return (
    <LaneCanvas
      draw={(frame) =>
        drawElection({
          ...electionCaptions(election, content, Number.POSITIVE_INFINITY, showsAll, isComplete),
          ...frame,
          content,
          isGrowing,
          timers: JSON.parse(timers),
          labelOf: messageLabel,
        })
      }
      describe={(arrow) => lineOf(wordsOf({ ...arrow, message: arrow.message.recorded }, true))}
    />
  );
});
