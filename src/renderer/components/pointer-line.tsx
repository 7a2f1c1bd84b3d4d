// Marks the moment under the pointer in both charts and in the timeline.
import { useLayoutEffect } from 'react';
import { createStore, useStore } from 'zustand';
import type { Edges } from '../model/playback/time-range.ts';

const pointedAt = createStore<number | null>(() => null);

interface PointerLineProps {
  /** The moment under the pointer, or null while the pointer is outside this view. */
  ownAt: number | null;
  edges: Edges;
  xOf: (at: number) => number;
}

export function PointerLine({ ownAt, edges, xOf }: PointerLineProps) {
  useLayoutEffect(() => {
    if (ownAt === null) return;
    pointedAt.setState(ownAt);
    return () => pointedAt.setState(null);
  }, [ownAt]);
  const at = useStore(pointedAt);
  if (at === null || at < edges.from || at > edges.to) return null;
  return (
    <div
      className="pointer-events-none absolute inset-y-0 border-l border-dim"
      data-testid="pointer-line"
      style={{ left: xOf(at) }}
    />
  );
}
