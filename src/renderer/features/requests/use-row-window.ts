// Selects the rows of a long list that are in or near the visible part of its scroller.
import { type RefObject, type UIEvent, useLayoutEffect, useState } from 'react';

/** The rows before and after the visible ones that are rendered too, so that the Tab key can reach them. */
const SPARE_ROWS = 10;

interface RowWindow {
  first: number;
  end: number;
  onScroll(event: UIEvent<HTMLElement>): void;
}

interface RowWindowOptions {
  rowPx: number;
  heightPx: number;
  count: number;
  /** The list shows this row whenever `anchorKey` changes. If it is null, the list follows its end while it is there. */
  anchor: number | null;
  anchorKey: string;
}

export function useRowWindow(
  scroller: RefObject<HTMLElement | null>,
  { rowPx, heightPx, count, anchor, anchorKey }: RowWindowOptions,
): RowWindow {
  const [{ topPx, isAtEnd }, setScroll] = useState({ topPx: 0, isAtEnd: true });
  const measure = ({ scrollTop, scrollHeight, clientHeight }: HTMLElement): void =>
    setScroll({ topPx: scrollTop, isAtEnd: scrollTop + clientHeight >= scrollHeight - rowPx });
  const followedCount = anchor === null && isAtEnd ? count : null;
  // biome-ignore lint/correctness/useExhaustiveDependencies: rows that arrive must not move a list that is being read.
  useLayoutEffect(() => {
    const element = scroller.current;
    if (element === null) return;
    if (followedCount !== null) element.scrollTop = element.scrollHeight;
    else if (anchor !== null) {
      const offsetPx = anchor * rowPx - element.scrollTop;
      // The header covers one row.
      const isVisible = offsetPx >= 0 && offsetPx + 2 * rowPx <= heightPx;
      if (!isVisible) element.scrollTop = anchor * rowPx - heightPx / 3;
    }
    measure(element);
  }, [anchorKey, followedCount, heightPx]);
  const first = Math.max(0, Math.min(count, Math.floor(topPx / rowPx)) - SPARE_ROWS);
  const end = Math.min(count, Math.ceil((topPx + heightPx) / rowPx) + SPARE_ROWS);
  return { first, end, onScroll: ({ currentTarget }) => measure(currentTarget) };
}
