// Draws an election from its recorded messages, because the election itself is too fast to watch.
import { type MouseEvent, memo, useMemo, useState } from 'react';
import { drawElection, type ElectionDiagram } from '../../../analysis/diagram/election-diagram.ts';
import { nearestOf } from '../../../analysis/diagram/message-arrows.ts';
import { messagesIn } from '../../../analysis/timeline/messages.ts';
import { useCanvas } from '../../components/use-canvas.ts';
import { useSize } from '../../components/use-size.ts';
import type { Size } from '../../model/cluster/topology-layout.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { useCluster, usePanel, useTape, useView } from '../../store/panel-context.tsx';
import { lineOf, wordsOf } from '../messages/mark-words.ts';
import { paintShapes, textWidth } from '../messages/paint-shapes.ts';
import { useReadItems } from '../messages/use-messages.ts';
import { nodesWithin, spansByNode } from '../timeline/strip-places.ts';
import { electionContent } from './election-messages.ts';
import { firstCommitAt, type RecordedElection, withLeaderDown } from './election-steps.ts';

/** Nodes report their messages and commit times within this time. */
const REPORT_DELAY_MS = 1200;

interface ElectionDrawingProps {
  election: RecordedElection;
  /** Whether to draw more than the winner's path. */
  showsAll: boolean;
}

/** Fills its parent. */
export const ElectionDrawing = memo(function ElectionDrawing({ election, showsAll }: ElectionDrawingProps) {
  const { tape } = usePanel();
  const isRecording = useTape(({ recording }) => recording !== null);
  const isReported = useCluster(
    ({ view, pastAt }) =>
      (pastAt === null ? (view?.at ?? 0) : tape.edges().to) > election.endedAt + REPORT_DELAY_MS,
  );
  if (!isReported && !isRecording)
    return <p className="election-notice">Collecting the election’s messages…</p>;
  return <Drawing key={election.electedAt} election={election} showsAll={showsAll} />;
});

function Drawing({ election, showsAll }: ElectionDrawingProps) {
  const { ref, size } = useSize<HTMLFieldSetElement>();
  const diagram = useDiagram({ election, showsAll }, size);
  const canvas = useCanvas(size, (brush, colour) => paintShapes(brush, colour, diagram?.shapes ?? []));
  // Present mode zooms the page, so client pixels differ from the drawing's.
  const pointOf = ({ currentTarget, clientX, clientY }: MouseEvent): [number, number] => {
    const { left, top, width } = currentTarget.getBoundingClientRect();
    return [((clientX - left) * size.width) / width, ((clientY - top) * size.width) / width];
  };
  return (
    <fieldset
      ref={ref}
      className="election-drawing"
      style={{ fontSize: diagram?.fontSize }}
      data-testid="election-sequence"
      data-stacked={diagram?.isStacked}
      aria-label={`Election of ${nodeName(election.leaderId)}`}
    >
      <canvas
        ref={canvas}
        style={size}
        onMouseMove={(event) => {
          const arrow = nearestOf(diagram?.arrows ?? [], ...pointOf(event));
          event.currentTarget.title = arrow === null ? 'Time is not to scale' : lineOf(wordsOf(arrow, true));
        }}
      />
      {diagram?.captions.map(({ label, value, at, box }) => (
        <p key={`${label} ${at}`} style={box}>
          {label} <span>{value}</span>
        </p>
      ))}
      {diagram && <Cursor diagram={diagram} />}
    </fieldset>
  );
}

/** Returns null until the recording has been read. */
function useDiagram(
  { election, showsAll }: ElectionDrawingProps,
  { width, height }: Size,
): ElectionDiagram | null {
  const items = useReadItems(election.drawnFrom - REPORT_DELAY_MS, election.endedAt + REPORT_DELAY_MS);
  const [unread] = useState(items);
  const spans = useTape(({ outline }) => outline?.spans);
  const ids = useView(({ nodes }) => nodes.map(({ process }) => process.nodeId).join(' '));
  return useMemo(() => {
    if (items === unread) return null;
    const { episode, originAt, endedAt } = election;
    const lanes = nodesWithin(
      spansByNode({ spans: spans ?? [] }),
      { from: originAt, to: endedAt },
      ids.split(' ').map(Number),
    );
    return drawElection({
      ...electionContent(
        election,
        messagesIn(items, episode.linkTroubles),
        firstCommitAt(items, election),
        showsAll,
      ),
      spans: withLeaderDown(spans ?? [], election),
      nodes: [...new Set([...episode.nodes, ...lanes.keys()])].sort((a, b) => a - b),
      labelsLosses: !showsAll,
      nameOf: nodeName,
      measure: textWidth,
      width,
      height,
    });
  }, [election, showsAll, items, unread, spans, ids, width, height]);
}

function Cursor({ diagram }: { diagram: ElectionDiagram }) {
  const x = useCluster(({ pastAt }) => (pastAt === null ? null : Math.round(diagram.xOf(pastAt))));
  return x === null ? null : <div className="election-cursor" style={{ translate: x }} />;
}
