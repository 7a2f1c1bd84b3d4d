// A link as two thin lanes, whole, faulty, cut or dead. What flows on them is lane-flow.tsx's.
import { memo } from 'react';
import type { LaneState, LinkState } from '../../model/cluster/links.ts';
import {
  type LanePath,
  type PlacedLink,
  type Point,
  pointAt,
  pointsOf,
} from '../../model/cluster/topology-layout.ts';

export interface LinkLinesProps {
  link: LinkState;
  placed: PlacedLink;
  isFaint: boolean;
  onPick: (key: string) => void;
}

export const LinkLines = memo(function LinkLines({ link, placed, isFaint, onPick }: LinkLinesProps) {
  const { forward, backward, middleShare } = placed;
  const alive = link.runs.a && link.runs.b;
  const pick = () => onPick(`${link.a}-${link.b}`);
  return (
    <g className="link" data-faint={isFaint}>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: a larger target for the pointer; the label in the middle is the button. */}
      <path
        className="link-target"
        data-bent={forward.bend !== undefined}
        d={lineOf(...pointsOf(forward))}
        onClick={pick}
        onContextMenu={(event) => {
          event.preventDefault();
          pick();
        }}
      />
      <Lane lane={link.forward} path={forward} gapAt={middleShare} alive={alive} />
      <Lane lane={link.backward} path={backward} gapAt={1 - middleShare} alive={alive} />
    </g>
  );
});

function lineOf(...[first, ...others]: readonly Point[]): string {
  return `M${first?.x} ${first?.y}${others.map(({ x, y }) => `L${x} ${y}`).join('')}`;
}

interface LaneProps {
  lane: LaneState;
  path: LanePath;
  /** The share of it at which it is drawn apart when it is cut. */
  gapAt: number;
  alive: boolean;
}

function Lane({ lane, path, gapAt, alive }: LaneProps) {
  const condition = lane.cut ? 'cut' : !alive ? 'dead' : lane.effects.length > 0 ? 'faulty' : 'whole';
  return (
    <g data-condition={condition} className="lane">
      {lane.cut ? (
        <CutLane path={path} gapAt={gapAt} />
      ) : (
        <path className="lane-line" d={lineOf(...pointsOf(path))} />
      )}
    </g>
  );
}

/** A lane with a part missing, and a stroke across each end of the gap. */
function CutLane({ path, gapAt }: Pick<LaneProps, 'path' | 'gapAt'>) {
  const { start, end } = path;
  const length = Math.hypot(end.x - start.x, end.y - start.y) || 1;
  const half = Math.min(0.5, 46 / length);
  const [near, far] = [Math.max(0, gapAt - half), Math.min(1, gapAt + half)];
  const across = { x: (-(end.y - start.y) / length) * 6, y: ((end.x - start.x) / length) * 6 };
  const tick = (share: number) => {
    const { x, y } = pointAt(path, share);
    return `M${x - across.x} ${y - across.y}L${x + across.x} ${y + across.y}`;
  };
  return (
    <>
      <path
        className="lane-line"
        d={lineOf(...pointsOf(path, 0, near)) + lineOf(...pointsOf(path, far, 1))}
      />
      <path className="lane-cut" d={tick(near) + tick(far)} />
    </>
  );
}
