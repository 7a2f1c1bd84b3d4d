// What flows on one lane: entries as comets whose thickness follows their rate, heartbeats as faint dots that rest. The
// entries move by transform alone, so that the compositor does it and a busy window still moves smoothly.
import { memo } from 'react';
import type { LaneState } from '../../model/cluster/links.ts';
import { type LanePath, type Point, pointsOf } from '../../model/cluster/topology-layout.ts';
import { laneWidth, SILENT } from '../../model/cluster/traffic.ts';
import { useActivity } from '../../store/panel-context.tsx';

export interface LaneFlowProps {
  lane: LaneState;
  path: LanePath;
}

export const LaneFlow = memo(function LaneFlow({ lane, path }: LaneFlowProps) {
  const width = useActivity((activity) =>
    laneWidth((activity[lane.from]?.lanes.get(lane.to) ?? SILENT).entriesPerSecond),
  );
  const beats = useActivity((activity) => {
    const traffic = activity[lane.from]?.lanes.get(lane.to) ?? SILENT;
    return traffic.heartbeatsPerSecond + traffic.acknowledgementsPerSecond > 0;
  });
  if (lane.cut || (!beats && width === 0)) return null;
  const isSlow = lane.effects.some(({ kind }) => kind === 'delay');
  const points = pointsOf(path);
  return points.slice(1).map((end, position) => (
    <div
      key={position === 0 ? 'first' : 'second'}
      className="flow"
      data-slow={isSlow}
      style={along(points[position] ?? end, end)}
    >
      {beats ? <div className="flow-heartbeats" /> : null}
      {width > 0 ? <div className="flow-entries" style={{ height: width, top: 5 - width / 2 }} /> : null}
    </div>
  ));
});

function along(start: Point, end: Point) {
  const angle = Math.atan2(end.y - start.y, end.x - start.x);
  return {
    width: Math.hypot(end.x - start.x, end.y - start.y),
    transform: `translate(${start.x}px, ${start.y - 5}px) rotate(${angle}rad)`,
  };
}
