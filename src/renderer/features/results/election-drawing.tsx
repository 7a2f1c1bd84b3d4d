// Draws an election from its recorded messages, because the election itself is too fast to watch.
import { type MouseEvent, memo, useEffect, useMemo, useState } from 'react';
import { drawElection, type ElectionDiagram } from '../../../analysis/diagram/election-diagram.ts';
import { nearestOf } from '../../../analysis/diagram/message-arrows.ts';
import { messagesIn } from '../../../analysis/timeline/messages.ts';
import { useCanvas } from '../../components/use-canvas.ts';
import { useSize } from '../../components/use-size.ts';
import type { Size } from '../../model/cluster/topology-layout.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { count } from '../../model/text/format.ts';
import { useCluster, usePanel, useTape, useView } from '../../store/panel-context.tsx';
import { lineOf, wordsOf } from '../messages/mark-words.ts';
import { paintShapes, textWidth } from '../messages/paint-shapes.ts';
import { useReadItems } from '../messages/use-messages.ts';
import { nodesWithin, spansByNode } from '../timeline/strip-places.ts';
import { electionContent } from './election-messages.ts';
import { useElectionPlace } from './election-place.ts';
import { firstCommitAt, type RecordedElection, withLeaderDown } from './election-steps.ts';

/** Nodes report their messages and commit times within this time. */
const REPORT_DELAY_MS = 1200;

export interface ElectionDrawingProps {
  election: RecordedElection;
}

/** Fills its parent. */
export const ElectionDrawing = memo(function ElectionDrawing({ election }: ElectionDrawingProps) {
  const { tape } = usePanel();
  const isReported = useCluster(
    ({ view, pastAt }) =>
      (pastAt === null ? (view?.at ?? 0) : tape.edges().to) > election.endedAt + REPORT_DELAY_MS,
  );
  if (!isReported)
    return <p className="grid h-full place-items-center text-dim">Collecting the election’s messages…</p>;
  return <Drawing key={election.electedAt} election={election} />;
});

function Drawing({ election }: ElectionDrawingProps) {
  const { tape } = usePanel();
  const { electedAt, endedAt } = election;
  const { ref, size } = useSize<HTMLFieldSetElement>();
  const diagram = useDiagram(election, size);
  const canvas = useCanvas(size, (brush, colour) => paintShapes(brush, colour, diagram.shapes));
  const [isNew, setNew] = useState(() => useElectionPlace.getState().revealedAt !== electedAt);
  useEffect(() => useElectionPlace.setState({ revealedAt: electedAt }), [electedAt]);
  const replay = (at: number): void => {
    useElectionPlace.setState({ replayed: election });
    void tape.replaySlowly({ from: at, to: Math.max(at, endedAt) }, at);
  };
  // Present mode zooms the page, so client pixels differ from the drawing's.
  const pointOf = ({ currentTarget, clientX, clientY }: MouseEvent): [number, number] => {
    const { left, top, width } = currentTarget.getBoundingClientRect();
    return [((clientX - left) * size.width) / width, ((clientY - top) * size.width) / width];
  };
  return (
    <fieldset
      ref={ref}
      className="election-drawing"
      style={{ fontSize: diagram.fontSize }}
      data-testid="election-sequence"
      data-stacked={diagram.isStacked}
      aria-label={`Election of ${nodeName(election.leaderId)}`}
    >
      <canvas
        ref={canvas}
        style={size}
        onClick={(event) => replay(diagram.timeAt(pointOf(event)[0]))}
        onMouseMove={(event) => {
          const arrow = nearestOf(diagram.arrows, ...pointOf(event));
          event.currentTarget.title = arrow === null ? 'Replay from here' : lineOf(wordsOf(arrow, true));
        }}
      />
      {diagram.captions.map(({ label, value, at, box }) => (
        <button
          key={`${label} ${at}`}
          type="button"
          style={box}
          title="Replay from here"
          onClick={() => replay(at)}
        >
          {label} <span>{value}</span>
        </button>
      ))}
      <Cursor diagram={diagram} />
      {isNew ? <div className="election-cover" data-no-image onAnimationEnd={() => setNew(false)} /> : null}
    </fieldset>
  );
}

function useDiagram(election: RecordedElection, { width, height }: Size): ElectionDiagram {
  const items = useReadItems(election.drawnFrom - REPORT_DELAY_MS, election.endedAt + REPORT_DELAY_MS);
  const spans = useTape(({ outline }) => outline?.spans);
  const ids = useView(({ nodes }) => nodes.map(({ process }) => process.nodeId).join(' '));
  return useMemo(() => {
    const { episode, originAt, endedAt } = election;
    const lanes = nodesWithin(
      spansByNode({ spans: spans ?? [] }),
      { from: originAt, to: endedAt },
      ids.split(' ').map(Number),
    );
    return drawElection({
      ...electionContent(election, messagesIn(items, episode.linkTroubles), firstCommitAt(items, election)),
      spans: withLeaderDown(spans ?? [], election),
      nodes: [...new Set([...episode.nodes, ...lanes.keys()])].sort((a, b) => a - b),
      nameOf: nodeName,
      measure: textWidth,
      width,
      height,
    });
  }, [election, items, spans, ids, width, height]);
}

function Cursor({ diagram }: { diagram: ElectionDiagram }) {
  const x = useCluster(({ pastAt }) => (pastAt === null ? null : Math.round(diagram.xOf(pastAt))));
  return x === null ? null : <div className="election-cursor" style={{ translate: x }} />;
}

export function ElectionLegend({ election: { omittedRounds } }: ElectionDrawingProps) {
  return (
    <p className="election-legend">
      {omittedRounds > 0 ? <span>Earlier rounds omitted: {count(omittedRounds)}</span> : null}
      <span className="text-good">↗ granted</span>
      <span className="text-bad">↗ rejected</span>
      <span className="text-dead">× lost</span>
      <span>Pre-votes are pale</span>
      <span>Time is not to scale</span>
    </p>
  );
}
