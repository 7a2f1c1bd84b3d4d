// Listens to the wheel over an element without scrolling or zooming the page, which React's own listeners cannot prevent.
import { type RefObject, useEffect, useRef } from 'react';

export function useWheel(
  ref: RefObject<HTMLElement | null>,
  onWheel: (event: WheelEvent, element: HTMLElement) => void,
): void {
  const latest = useRef(onWheel);
  latest.current = onWheel;
  useEffect(() => {
    const element = ref.current;
    if (element === null) return;
    const listener = (event: WheelEvent) => {
      event.preventDefault();
      latest.current(event, element);
    };
    element.addEventListener('wheel', listener, { passive: false });
    return () => element.removeEventListener('wheel', listener);
  }, [ref]);
}
