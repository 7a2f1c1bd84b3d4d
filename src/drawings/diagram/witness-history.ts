// Draws the violation in a history without nodes in the clients' lanes, where each operation has room for its text.
import { layOutLanes } from '../clients/lane-layout.ts';
import { type LaneMarker, plainHistory } from '../clients/lane-model.ts';
import { barShapes, laneShapes } from '../clients/lane-shapes.ts';
import type { Bar } from './operation-bars.ts';
import type { SpaceTime } from './space-time.ts';
import type { SpaceTimeInput } from './space-time-scale.ts';

const FONT_PX = 13;
/** The clients of the witnesses always have lanes. Others are added up to this number. */
const LANES_MAX = 5;

/** Returns null unless the history has witnesses and all of them fit. */
export function drawWitnessHistory(input: SpaceTimeInput): SpaceTime | null {
  const { from, to, nodes, outline, width, height, measure } = input;
  if (nodes.length > 0) return null;
  const witnesses = input.operations.filter(({ isWitness }) => isWitness);
  if (witnesses.length === 0) return null;
  const operations = input.operations.filter(
    (each) => each.isWitness || (each.from <= to && (each.to ?? each.from) >= from),
  );
  const markers = outline.marks.flatMap((mark): LaneMarker | [] =>
    mark.source === 'userAction' && from <= mark.at && mark.at <= to
      ? { at: mark.at, kind: 'fault', text: mark.text }
      : [],
  );
  const history = plainHistory(operations, markers);
  const laneCount = Math.max(LANES_MAX, new Set(witnesses.map(({ client }) => client)).size);
  const clients = history.clients.slice(0, laneCount);
  const layout = layOutLanes({ ...history, clients }, { width, height, fontSize: FONT_PX, measure });
  const placedOf = new Map(layout.operations.map((placed) => [placed.operation, placed]));
  if (!witnesses.every((witness) => placedOf.has(witness))) return null;
  const bars = operations.flatMap((operation): Bar | [] => {
    const placed = placedOf.get(operation);
    if (placed === undefined) return [];
    const y = (placed.top + placed.bottom) / 2;
    return {
      operation,
      x1: placed.from,
      y1: y,
      x2: placed.to ?? layout.right,
      y2: y,
      shapes: barShapes(placed, layout),
    };
  });
  const omitted = input.operations.length - bars.length;
  const text = `Not to scale. Zoom to see ${omitted > 0 ? 'all operations' : 'the time axis'}.`;
  const note = { kind: 'text', x: FONT_PX, y: height - 8, text, colour: 'faint', size: 11 } as const;
  return { shapes: [...laneShapes(layout, measure), note], arrows: [], bars, isUnscaled: true };
}
