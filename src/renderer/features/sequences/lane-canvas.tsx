// Paints the lanes of an election or a write, and places their captions above the canvas.
import { type MouseEvent, useMemo } from 'react';
import type { Shape } from '../../../drawings/diagram/drawing.ts';
import type { LaneFrame, PlacedCaption } from '../../../drawings/diagram/election-diagram.ts';
import type { LaneArrow } from '../../../drawings/diagram/lane-arrows.ts';
import { nearestOf } from '../../../drawings/diagram/message-arrows.ts';
import { paintShapes, textWidth } from '../../components/paint-shapes.ts';
import { Explained } from '../../components/term.tsx';
import { useCanvas } from '../../hooks/use-canvas.ts';
import { useSize } from '../../hooks/use-size.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { CanvasTerms } from './canvas-terms.tsx';

interface LaneCanvasProps<Arrow> {
  draw(frame: LaneFrame): {
    shapes: readonly Shape[];
    arrows: readonly Arrow[];
    captions: readonly PlacedCaption[];
    isStacked?: boolean;
  };
  /** Returns the tooltip of an arrow. */
  describe(arrow: Arrow): string;
}

export function LaneCanvas<Arrow extends LaneArrow>({ draw, describe }: LaneCanvasProps<Arrow>) {
  const { ref, size } = useSize<HTMLDivElement>();
  // A change of the font size also changes `size`, through the height of the title.
  const fontSize = useMemo(
    () => (ref.current && size.width > 0 ? Number.parseFloat(getComputedStyle(ref.current).fontSize) : 0),
    [ref, size],
  );
  const diagram = draw({ ...size, fontSize, nameOf: nodeName, measure: textWidth });
  const canvas = useCanvas(size, (brush, colour) => paintShapes(brush, colour, diagram.shapes));
  const describeArrow = ({ currentTarget, clientX, clientY }: MouseEvent<HTMLElement>): void => {
    // Present mode zooms the page, so client pixels differ from the drawing's.
    const { left, top, width } = currentTarget.getBoundingClientRect();
    const zoom = width / size.width;
    const arrow = nearestOf(diagram.arrows, (clientX - left) / zoom, (clientY - top) / zoom);
    currentTarget.title = arrow === null ? 'Time is not to scale' : describe(arrow);
  };
  return (
    <div ref={ref} className="election-drawing" data-stacked={diagram.isStacked}>
      <canvas ref={canvas} style={size} onMouseMove={describeArrow} />
      <CanvasTerms shapes={diagram.shapes} />
      {diagram.captions.map(({ label, value, at, box }) => (
        <p key={`${label} ${at}`} style={box}>
          <Explained text={label} />{' '}
          <span className="caption-value">
            <Explained text={value} />
          </span>
        </p>
      ))}
    </div>
  );
}
