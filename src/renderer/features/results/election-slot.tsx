// Reserves the room of the election's drawing, so that the cards stay in place when it appears.
import { useRef } from 'react';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { useDrawingHeight } from './election-place.ts';

export function ElectionSlot({ ids }: { ids: readonly NodeId[] }) {
  const ref = useRef<HTMLDivElement>(null);
  const height = useDrawingHeight(ref, ids.length) ?? 0;
  return (
    <div ref={ref} className="election-slot" style={{ height }} aria-hidden="true">
      {height === 0 ? null : (
        <div data-no-image>
          <p>The election appears here after the next failover.</p>
          {ids.map((id) => (
            <span key={id} className="election-lane">
              {nodeName(id)}
            </span>
          ))}
        </div>
      )}
    </div>
  );
}
