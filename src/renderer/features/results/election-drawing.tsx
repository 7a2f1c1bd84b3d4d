// Draws an election as far as it has progressed, under its title.
import { type MouseEvent, memo, useMemo } from 'react';
import { drawElection } from '../../../analysis/diagram/election-diagram.ts';
import { nearestOf } from '../../../analysis/diagram/message-arrows.ts';
import type { Election } from '../../../analysis/election/election.ts';
import { useCanvas } from '../../components/use-canvas.ts';
import { useSize } from '../../components/use-size.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { useCluster } from '../../store/panel-context.tsx';
import { lineOf, wordsOf } from '../messages/mark-words.ts';
import { paintShapes, textWidth } from '../messages/paint-shapes.ts';
import { electionCaptions, electionTitle, messageLabel } from './election-text.ts';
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
      <p className="election-title">{title}</p>
      <Lanes {...progress} showsAll={showsAll} />
    </fieldset>
  );
}

const Lanes = memo(function Lanes({
  election,
  content,
  isGrowing,
  showsAll,
}: ElectionProgress & ElectionDrawingProps) {
  const { ref, size } = useSize<HTMLDivElement>();
  // A change of the font size also changes `size`, through the height of the title.
  const fontSize = useMemo(
    () => (ref.current && size.width > 0 ? Number.parseFloat(getComputedStyle(ref.current).fontSize) : 0),
    [ref, size],
  );
  const diagram = drawElection({
    ...electionCaptions(election, content, Number.POSITIVE_INFINITY, showsAll),
    ...size,
    content,
    isGrowing,
    fontSize,
    labelOf: messageLabel,
    nameOf: nodeName,
    measure: textWidth,
  });
  const canvas = useCanvas(size, (brush, colour) => paintShapes(brush, colour, diagram.shapes));
  const describeArrow = ({ currentTarget, clientX, clientY }: MouseEvent<HTMLElement>): void => {
    // Present mode zooms the page, so client pixels differ from the drawing's.
    const { left, top, width } = currentTarget.getBoundingClientRect();
    const zoom = width / size.width;
    const arrow = nearestOf(diagram.arrows, (clientX - left) / zoom, (clientY - top) / zoom);
    currentTarget.title =
      arrow === null
        ? 'Time is not to scale'
        : lineOf(wordsOf({ ...arrow, message: arrow.message.recorded }, true));
  };
  return (
    <div ref={ref} className="election-drawing" data-stacked={diagram.isStacked}>
      <canvas ref={canvas} style={size} onMouseMove={describeArrow} />
      {diagram.captions.map(({ label, value, at, box }) => (
        <p key={`${label} ${at}`} style={box}>
          {label} <span>{value}</span>
        </p>
      ))}
    </div>
  );
});
