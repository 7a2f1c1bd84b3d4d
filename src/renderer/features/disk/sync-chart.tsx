// Draws the leader's newest fsync calls on a time axis: above it the writes that each carried, below it those that waited.
import type { RecentSyncs } from '../../../../engine/protocol/control/recent-syncs.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { useSize } from '../../hooks/use-size.ts';
import { count, milliseconds } from '../../model/text/format.ts';
import { layOutSyncs, type PlacedSync } from './sync-layout.ts';

const AXIS_PX = 18;
const TRACK_PX = 8;
const LABEL_PX = 15;
const DIGIT_PX = 7.5;
const BAR_PX_MIN = 2;
/** The pitches of the dots, of which the largest that fits is used. */
const PITCHES_PX = [16, 13, 11, 9, 8, 7, 6, 5, 4];
/** The least count that fills a lane, so that a single write looks small. */
const SCALE_MIN = 8;

interface Column extends PlacedSync {
  x: number;
  width: number;
}

export function SyncChart({ recent, name }: { recent: RecentSyncs; name: string }) {
  const { ref, size } = useSize<HTMLDivElement>();
  const { spanMs, syncs } = layOutSyncs(recent);
  const columns = syncs.map((sync) => {
    const x = Math.min(Math.max(0, sync.from) * size.width, size.width - BAR_PX_MIN);
    return { ...sync, x, width: Math.max(BAR_PX_MIN, sync.to * size.width - x - 2) };
  });
  const middle = (size.height - AXIS_PX) / 2;
  const lanePx = Math.max(0, middle - TRACK_PX / 2 - LABEL_PX - 2);
  const lane = { columns, lanePx, plotPx: size.width, pitch: pitchOf(columns, lanePx) };
  const bottom = size.height - AXIS_PX;
  return (
    <div className="sync-chart" data-testid="sync-chart">
      <div className="sync-lanes" aria-hidden="true">
        <span data-lane="entries">Writes in each fsync of {name}</span>
        <span data-lane="waiting">Writes waiting for the next</span>
      </div>
      <div ref={ref} className="relative">
        <svg className="absolute inset-0 size-full" role="img" aria-label={describe(name, syncs)}>
          <line className="sync-rule" x2={size.width} y1={middle} y2={middle} />
          {columns.map((column) => (
            <rect
              key={column.from}
              className="sync-call"
              x={column.x}
              y={middle - TRACK_PX / 2}
              width={column.width}
              height={TRACK_PX}
              rx={2}
            >
              <title>{`${milliseconds(column.durationMs)}: ${counted(column.entries, 'write')}, ${count(column.waiting)} waiting`}</title>
            </rect>
          ))}
          <Lane {...lane} kind="entries" baseY={middle - TRACK_PX / 2 - 2} />
          <Lane {...lane} kind="waiting" baseY={middle + TRACK_PX / 2 + 2} />
          <line className="sync-rule" x2={size.width} y1={bottom} y2={bottom} />
          <g className="sync-axis" transform={`translate(0 ${size.height - 4})`}>
            <text>{axisTime(spanMs)}</text>
            <text x={size.width / 2} textAnchor="middle">
              {axisTime(spanMs / 2)}
            </text>
            <text x={size.width} textAnchor="end">
              end of the newest fsync
            </text>
          </g>
        </svg>
      </div>
    </div>
  );
}

/** Returns the pitch at which every write has a dot, or undefined if they do not fit. Bars then show the counts. */
function pitchOf(columns: readonly Column[], lanePx: number): number | undefined {
  const whole = columns.filter(({ from }) => from >= 0);
  return PITCHES_PX.find((pitch) =>
    whole.every(
      ({ width, entries, waiting }) =>
        Math.floor(width / pitch) * Math.floor(lanePx / pitch) >= Math.max(entries, waiting),
    ),
  );
}

interface LaneProps {
  kind: 'entries' | 'waiting';
  columns: readonly Column[];
  baseY: number;
  lanePx: number;
  plotPx: number;
  pitch: number | undefined;
}

/** A call that began before the axis has no writes drawn. A count that would overlap the previous one is in the call's tooltip. */
function Lane({ kind, columns, baseY, lanePx, plotPx, pitch }: LaneProps) {
  const direction = kind === 'entries' ? -1 : 1;
  const scale = Math.max(SCALE_MIN, ...columns.flatMap(({ entries, waiting }) => [entries, waiting]));
  let labelEnd = 0;
  const piles = columns.map((column) => {
    const { x, width, from, [kind]: writes } = column;
    if (from < 0 || (writes === 0 && kind === 'waiting')) return null;
    const perRow = pitch ? Math.min(writes, Math.floor(width / pitch)) || 1 : 1;
    const height = pitch ? Math.ceil(writes / perRow) * pitch : (writes / scale) * lanePx;
    const half = (count(writes).length * DIGIT_PX) / 2;
    const center = Math.min(plotPx - half, Math.max(half, x + width / 2));
    const hasLabel = center - half >= labelEnd;
    if (hasLabel) labelEnd = center + half + 3;
    const left = x + (width - perRow * (pitch ?? 0)) / 2;
    return (
      <g key={from}>
        {pitch ? (
          <path d={dotsPath(writes, { left, baseY, perRow, pitch, direction })} />
        ) : (
          <rect x={x} y={direction < 0 ? baseY - height : baseY} width={width} height={height} rx={1} />
        )}
        {hasLabel && (
          <text x={center} y={baseY + direction * (height + LABEL_PX / 2)}>
            {count(writes)}
          </text>
        )}
      </g>
    );
  });
  return <g data-lane={kind}>{piles}</g>;
}

function dotsPath(
  dots: number,
  {
    left,
    baseY,
    perRow,
    pitch,
    direction,
  }: Record<'left' | 'baseY' | 'perRow' | 'pitch' | 'direction', number>,
): string {
  const radius = pitch * 0.36;
  const arc = `a${radius} ${radius} 0 1 0`;
  return Array.from({ length: dots }, (_, dot) => {
    const x = left + ((dot % perRow) + 0.5) * pitch;
    const y = baseY + direction * (Math.floor(dot / perRow) + 0.5) * pitch;
    return `M${x - radius} ${y}${arc} ${2 * radius} 0${arc} ${-2 * radius} 0`;
  }).join('');
}

function axisTime(ms: number): string {
  return ms < 1000 ? `−${Number(ms.toFixed(2))} ms` : `−${Number((ms / 1000).toFixed(2))} s`;
}

function describe(name: string, syncs: readonly PlacedSync[]): string {
  const list = (kind: LaneProps['kind']): string => syncs.map((sync) => sync[kind]).join(', ');
  return `Writes in the newest fsync calls of ${name}: ${list('entries')}. Writes waiting after each: ${list('waiting')}.`;
}
