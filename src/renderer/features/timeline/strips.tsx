// The strips under the window, and the pointer on them: drag to go back, turn the wheel to see less or more, drag the
// axis to move it.
import { type PointerEvent, useLayoutEffect, useMemo, useRef, useState } from 'react';
import type { OutlineMark } from '../../../analysis/timeline/outline.ts';
import { PointerLine } from '../../components/pointer-line.tsx';
import { usePanel, useTape, useView } from '../../hooks/panel-context.tsx';
import { useCanvas } from '../../hooks/use-canvas.ts';
import { useSize } from '../../hooks/use-size.ts';
import { useWheel } from '../../hooks/use-wheel.ts';
import { nodesWithin, spansByNode } from '../../model/playback/node-spans.ts';
import { type Edges, edgesOf, moved, type TimeRange, zoomed } from '../../model/playback/time-range.ts';
import { clockTime } from '../../model/text/format.ts';
import type { TapeCursor } from '../../store/tape-cursor.ts';
import { cutSpansIn } from './cut-spans.ts';
import { markWords } from './mark-text.ts';
import { paintStrips } from './paint-strips.ts';
import {
  GUTTER_PX,
  MARGIN_PX,
  nearestMark,
  type PlacedMark,
  type Places,
  placeMarks,
  placesFor,
  shareAt,
  type TimelineForm,
  xOf,
} from './strip-places.ts';
import { useEnd } from './use-end.ts';

export function Strips({
  marks,
  form,
  isLive,
}: {
  marks: readonly OutlineMark[];
  form: TimelineForm;
  isLive: boolean;
}) {
  const { tape } = usePanel();
  const outline = useTape((state) => state.outline);
  const range = useTape((state) => state.range);
  const { ref, size } = useSize<HTMLDivElement>();
  const { end, refresh } = useEnd(tape, range);
  const from = outline?.from ?? end;
  const edges = useMemo(() => edgesOf(range, { from, to: end }), [range, from, end]);
  useLayoutEffect(() => {
    tape.setDrawnEdges(edges);
    return () => tape.setDrawnEdges(null);
  }, [tape, edges]);
  const byNode = useMemo(() => spansByNode(outline ?? { spans: [] }), [outline]);
  const present = useView((view) => view.nodes.map(({ process }) => process.nodeId).join(' '));
  const nodes = useMemo(
    () => nodesWithin(byNode, edges, present.split(' ').map(Number)),
    [byNode, edges, present],
  );
  const places = useMemo(
    () => placesFor(nodes.size, size.width, form, isLive),
    [nodes.size, size.width, form, isLive],
  );
  const placed = useMemo(() => placeMarks(marks, edges, places.width), [marks, edges, places.width]);
  const cuts = useMemo(() => cutSpansIn(outline?.marks ?? []), [outline]);
  const canvas = useCanvas(places, (brush, colour) =>
    paintStrips(brush, {
      places,
      edges,
      start: from,
      end,
      nodes,
      gaps: outline?.outages ?? outline?.gaps ?? [],
      cuts,
      marks: placed,
      colour,
    }),
  );
  const pointer = usePointer(tape, { places, edges, placed });
  useWheel(ref, (event, element) => onWheel(event, element, tape));
  return (
    <div
      ref={ref}
      className="strips"
      style={{ height: places.height }}
      data-on={pointer.on}
      onPointerEnter={refresh}
      {...pointer.handlers}
    >
      <canvas ref={canvas} style={{ width: places.width, height: places.height }} />
      {places.width > 0 && !isLive ? <Cursor edges={edges} now={end} places={places} /> : null}
      <PointerLine ownAt={pointer.at} edges={edges} xOf={(at) => xOf(at, edges, places.width)} />
      {pointer.mark === null ? null : <MarkTip {...pointer.mark} width={places.width} />}
    </div>
  );
}

function Cursor({ edges, now, places }: { edges: Edges; now: number; places: Places }) {
  const at = useTape((state) => state.at);
  const isLive = at === null;
  const x = xOf(at ?? now, edges, places.width);
  if (x < GUTTER_PX - 1 || x > places.width - MARGIN_PX + 1) return null;
  return (
    <div
      className="strips-cursor"
      data-live={isLive}
      style={{ transform: `translateX(${x}px)` }}
      aria-hidden="true"
    />
  );
}

function MarkTip({ x, mark, width }: PlacedMark & { width: number }) {
  return (
    <div
      className="tooltip strips-tip"
      aria-hidden="true"
      style={x > width / 2 ? { right: width - x + 6 } : { left: x + 6 }}
    >
      <span className="text-faint">{clockTime(mark.at)}</span> {markWords(mark)}
    </div>
  );
}

interface Drag {
  does: 'scrub' | 'move';
  /** Where it began, and what was shown then. */
  x: number;
  range: TimeRange;
  wasLive: boolean;
}

function usePointer(
  tape: TapeCursor,
  { places, edges, placed }: { places: Places; edges: Edges; placed: readonly PlacedMark[] },
) {
  const drag = useRef<Drag | null>(null);
  const [mark, setMark] = useState<PlacedMark | null>(null);
  const [pointerX, setPointerX] = useState<number | null>(null);
  const [on, setOn] = useState<'strips' | 'axis'>('strips');
  const momentAt = (x: number) => edges.from + shareAt(x, places.width) * (edges.to - edges.from);
  const scrub = (x: number) => {
    // A drag that began live goes back to live at the right end.
    if (drag.current?.wasLive && x > places.width - MARGIN_PX) return tape.live();
    void tape.goTo(momentAt(x));
  };
  const handlers = {
    onPointerDown: (event: PointerEvent<HTMLElement>) => {
      if (event.button !== 0) return;
      const { x, y } = positionIn(event.currentTarget, event);
      const { range, at } = tape.store.getState();
      const does = y > places.marksEnd ? 'move' : 'scrub';
      drag.current = { does, x, range, wasLive: at === null };
      event.currentTarget.setPointerCapture?.(event.pointerId);
      if (does === 'move') return;
      tape.pause();
      setMark(null);
      const hit = y > places.rowsEnd ? nearestMark(placed, x) : null;
      if (hit === null) scrub(x);
      else void tape.goTo(hit.mark.at);
    },
    onPointerMove: (event: PointerEvent<HTMLElement>) => {
      const { x, y } = positionIn(event.currentTarget, event);
      const { current } = drag;
      setPointerX(current === null ? x : null);
      if (current === null) {
        if (y <= places.marksEnd) tape.expect(momentAt(x));
        setOn(y > places.marksEnd ? 'axis' : 'strips');
        setMark(y <= places.marksEnd ? nearestMark(placed, x) : null);
      } else if (current.does === 'scrub') {
        if (Math.abs(x - current.x) >= 1) scrub(x);
      } else {
        const share = (current.x - x) / Math.max(1, places.width - GUTTER_PX - MARGIN_PX);
        tape.showRange(moved(current.range, share * (edges.to - edges.from), tape.edges()));
      }
    },
    onPointerUp: () => {
      drag.current = null;
    },
    onPointerLeave: () => {
      setMark(null);
      setPointerX(null);
    },
  };
  return { handlers, mark, on, at: pointerX === null ? null : momentAt(pointerX) };
}

/** In the element's own pixels, which are larger in presenter mode. */
function positionIn(element: HTMLElement, { clientX, clientY }: { clientX: number; clientY: number }) {
  const { left, top } = element.getBoundingClientRect();
  const zoom = element.currentCSSZoom || 1;
  return { x: (clientX - left) / zoom, y: (clientY - top) / zoom };
}

function onWheel(event: WheelEvent, element: HTMLElement, tape: TapeCursor): void {
  const { range } = tape.store.getState();
  const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey;
  if (isSideways) {
    const share = (event.deltaX || event.deltaY) / element.clientWidth;
    tape.showRange(moved(range, share * range.spanMs, tape.edges()));
    return;
  }
  const share = shareAt(positionIn(element, event).x, element.clientWidth);
  // A pinch arrives as a wheel with Ctrl, in smaller steps.
  const factor = Math.exp(event.deltaY * (event.ctrlKey ? 0.01 : 0.002));
  tape.showRange(zoomed(range, factor, share, tape.edges()));
}
