// Draws the operations that prove a violation of linearizability in a sandbox, in the clients' lanes.
import { useMemo } from 'react';
import type { ViolatingOperation } from '../../../../engine/protocol/control/stepping.ts';
import { type LaneLayout, layOutLanes } from '../../../drawings/clients/lane-layout.ts';
import { laneShapes } from '../../../drawings/clients/lane-shapes.ts';
import { paintShapes, textWidth } from '../../components/paint-shapes.ts';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { useCanvas } from '../../hooks/use-canvas.ts';
import { useSize } from '../../hooks/use-size.ts';

const FRAME = { height: 200, fontSize: 11, measure: textWidth };
const WIDTH_STEP_PX = 20;
const WIDTH_PX_MAX = 2000;

/** The drawing scrolls if the operations need more than the given width. */
function layOut(witnesses: readonly ViolatingOperation[], widthMin: number): LaneLayout & { width: number } {
  const operations = witnesses.map((each) => ({ ...each, outcome: 'ok', isWitness: true }) as const);
  for (let width = widthMin; ; width += WIDTH_STEP_PX) {
    const layout = layOutLanes({ operations, markers: [] }, { ...FRAME, width });
    if (layout.period.start === 0 || width >= WIDTH_PX_MAX) return { ...layout, width };
  }
}

export function WitnessLanes({ operations }: { operations: readonly ViolatingOperation[] }) {
  const { ref, size } = useSize<HTMLDivElement>();
  const layout = useMemo(() => layOut(operations, size.width), [operations, size.width]);
  const drawn = { width: layout.width, height: Math.ceil(layout.bottom) };
  const canvas = useCanvas(drawn, (brush, colour) =>
    paintShapes(brush, colour, laneShapes(layout, textWidth)),
  );
  const label = operations.map(({ client, words }) => `${client}: ${words}`).join(', then ');
  return (
    <div ref={ref} className="-mx-4 my-2" data-testid="witness-lanes">
      <ScrollRegion label="The operations that prove the violation" className="overflow-x-auto">
        <canvas ref={canvas} className="max-w-none" style={drawn} role="img" aria-label={label} />
      </ScrollRegion>
    </div>
  );
}
