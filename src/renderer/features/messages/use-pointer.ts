// The pointer, the wheel and the keys on the diagram: drag to move it, turn the wheel to see more or less, click a
// message or an operation for all that is known of it.
import { type KeyboardEvent, type PointerEvent, useRef, useState } from 'react';
import { nearestOf } from '../../../drawings/diagram/message-arrows.ts';
import { shareAt } from '../../../drawings/diagram/space-time-scale.ts';
import type { Mark } from '../../model/text/mark-words.ts';
import type { ShownRange } from './shown-range.ts';
import type { RangeView } from './use-range.ts';

/** Less than this is a click. */
const DRAG_PX = 4;

interface PointerOptions {
  marks: readonly Mark[];
  range: RangeView;
  width: number;
  onPick: (mark: Mark | null) => void;
}

export function usePointer({ marks, range, width, onPick }: PointerOptions) {
  const drag = useRef<{ x: number; start: ShownRange; isMoving: boolean } | null>(null);
  const [over, setOver] = useState<Mark | null>(null);
  const markAt = (event: PointerEvent<HTMLElement>) => {
    const box = event.currentTarget.getBoundingClientRect();
    const zoom = event.currentTarget.currentCSSZoom || 1;
    return nearestOf(marks, (event.clientX - box.left) / zoom, (event.clientY - box.top) / zoom);
  };
  const handlers = {
    onPointerDown: (event: PointerEvent<HTMLElement>) => {
      if (event.button !== 0) return;
      drag.current = { x: event.clientX, start: range.shown, isMoving: false };
      event.currentTarget.setPointerCapture?.(event.pointerId);
    },
    onPointerMove: (event: PointerEvent<HTMLElement>) => {
      const { current } = drag;
      if (current === null) return setOver(markAt(event));
      current.isMoving ||= Math.abs(event.clientX - current.x) >= DRAG_PX;
      if (current.isMoving) range.move((current.x - event.clientX) / Math.max(1, width), current.start);
    },
    onPointerUp: (event: PointerEvent<HTMLElement>) => {
      if (drag.current?.isMoving === false) onPick(markAt(event));
      drag.current = null;
    },
    onPointerLeave: () => setOver(null),
  };
  return { handlers, over };
}

export function onWheel(event: WheelEvent, element: HTMLElement, range: RangeView): void {
  const box = element.getBoundingClientRect();
  const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey;
  if (isSideways) {
    range.move((event.deltaX || event.deltaY) / box.width);
    return;
  }
  // A pinch arrives as a wheel with Ctrl, in smaller steps.
  const factor = Math.exp(event.deltaY * (event.ctrlKey ? 0.01 : 0.002));
  range.zoom(factor, shareAt(event.clientX - box.left, box.width));
}

/** `step`: to the next message (1) or the one before (-1). */
export function onKey(event: KeyboardEvent, range: RangeView, step: (by: number) => void): void {
  if (event.target !== event.currentTarget) return;
  const moves: Record<string, () => void> = {
    ArrowLeft: () => step(-1),
    ArrowRight: () => step(1),
    ArrowUp: () => range.zoom(0.5),
    ArrowDown: () => range.zoom(2),
    PageUp: () => range.move(-0.5),
    PageDown: () => range.move(0.5),
    Home: range.reset,
  };
  const move = moves[event.key];
  if (move === undefined) return;
  event.preventDefault();
  move();
}
