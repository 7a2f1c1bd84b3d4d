// Moves the lanes' period with the wheel, a drag and the keyboard.
import { type HTMLAttributes, type RefObject, useEffect, useRef } from 'react';
import type { LaneLayout } from '../../../drawings/clients/lane-layout.ts';
import { FIRST_CURSOR, type LaneCursor } from '../../../drawings/clients/lane-moments.ts';

/** The distance of the wheel or the pointer that moves the period by one operation. */
const STEP_PX = 60;
const WHEEL_LINE_PX = 20;

interface PeriodInput extends HTMLAttributes<HTMLElement> {
  /** Moves the period by a number of operations. A negative one moves it back. */
  move(steps: number): void;
}

export function usePeriodInput(
  region: RefObject<HTMLElement | null>,
  layout: LaneLayout | null,
  setEnd: (end: LaneCursor | null) => void,
): PeriodInput {
  // Several events can arrive before the next layout.
  const pending = useRef({ layout, steps: 0 });
  const remainderPx = useRef(0);
  const drag = useRef<{ x: number; hasMoved: boolean } | null>(null);
  const move = (steps: number): void => {
    if (layout === null || steps === 0 || (steps < 0 && layout.period.start === 0)) return;
    const total = steps + (pending.current.layout === layout ? pending.current.steps : 0);
    pending.current = { layout, steps: total };
    setEnd(layout.moments.moved(layout.period.end, total));
  };
  const moveByPixels = (distancePx: number): void => {
    const totalPx = remainderPx.current + distancePx;
    remainderPx.current = totalPx % STEP_PX;
    move(Math.trunc(totalPx / STEP_PX));
  };
  // React's own listener of the wheel cannot prevent scrolling.
  useEffect(() => {
    const element = region.current;
    if (element === null) return;
    const onWheel = (event: WheelEvent): void => {
      const { deltaX, deltaY, deltaMode, clientX, ctrlKey } = event;
      const isVertical = Math.abs(deltaY) > Math.abs(deltaX);
      const x = (clientX - element.getBoundingClientRect().left) / (element.currentCSSZoom || 1);
      const scrollsLanes = x < (layout?.left ?? 0) && element.scrollHeight > element.clientHeight;
      if (ctrlKey || (isVertical && scrollsLanes)) return;
      event.preventDefault();
      moveByPixels(
        (isVertical ? deltaY : deltaX) * (deltaMode === event.DOM_DELTA_PIXEL ? 1 : WHEEL_LINE_PX),
      );
    };
    element.addEventListener('wheel', onWheel, { passive: false });
    return () => element.removeEventListener('wheel', onWheel);
  });
  const keys = new Map([
    ['ArrowLeft', () => move(-1)],
    ['ArrowRight', () => move(1)],
    ['Home', () => setEnd(FIRST_CURSOR)],
    ['End', () => setEnd(null)],
  ]);
  return {
    move,
    onKeyDown(event) {
      const action = keys.get(event.key);
      // React also delivers the events of a lane's menu, which is outside the element.
      if (action === undefined || !event.currentTarget.contains(event.target as Node)) return;
      event.preventDefault();
      // A bar that has the focus can leave the period.
      event.currentTarget.focus();
      action();
    },
    onPointerDown({ button, clientX, currentTarget, target }) {
      const isOnLanes = target !== currentTarget && currentTarget.contains(target as Node);
      drag.current = button === 0 && isOnLanes ? { x: clientX, hasMoved: false } : null;
      remainderPx.current = 0;
    },
    onPointerMove({ buttons, clientX, currentTarget, pointerId }) {
      const start = drag.current;
      if (start === null || buttons !== 1) return;
      if (!start.hasMoved && Math.abs(clientX - start.x) < STEP_PX / 4) return;
      // The capture also keeps the end of the drag from clicking a bar.
      currentTarget.setPointerCapture(pointerId);
      drag.current = { x: clientX, hasMoved: true };
      moveByPixels(start.x - clientX);
    },
    onPointerUp() {
      drag.current = null;
    },
  };
}
