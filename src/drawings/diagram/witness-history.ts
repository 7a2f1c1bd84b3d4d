// Draws the violation in a history without nodes in the clients' lanes, where each operation has room for its text.
import { type LaneLayout, layOutLanes } from '../clients/lane-layout.ts';
import type { LaneMarker } from '../clients/lane-model.ts';
import { cursorAfter } from '../clients/lane-moments.ts';
import { barShapes, laneShapes } from '../clients/lane-shapes.ts';
import type { Bar } from './operation-bars.ts';
import type { SpaceTime } from './space-time.ts';
import type { SpaceTimeInput } from './space-time-scale.ts';

const FONT_PX = 13;

/** Draws the period of the witnesses, or only these if it does not fit. Returns null if there are none, or they do not fit. */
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
  const frame = { width, height, fontSize: FONT_PX, measure };
  const end = cursorAfter(Math.max(...witnesses.map((witness) => witness.to ?? witness.from)));
  const showsProof = ({ operations: placed, bottom }: LaneLayout): boolean =>
    bottom <= height &&
    placed.filter(({ operation, enters }) => operation.isWitness && !enters).length === witnesses.length;
  const whole = layOutLanes({ operations, markers }, frame, { end });
  const layout = showsProof(whole) ? whole : layOutLanes({ operations: witnesses, markers }, frame, { end });
  if (!showsProof(layout)) return null;
  const placedOf = new Map(layout.operations.map((placed) => [placed.operation, placed]));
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
