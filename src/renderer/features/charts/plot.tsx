// The drawing area of a chart. It uses recharts' shapes directly: the chart containers keep a Redux store each, whose
// updates cost more than the drawing.
import { Fragment, type MouseEvent, useState } from 'react';
import { Curve, Surface } from 'recharts';
import { PointerLine } from '../../components/pointer-line.tsx';
import { usePanel } from '../../hooks/panel-context.tsx';
import { useImagedElement } from '../../hooks/use-imaged-element.ts';
import { useSize } from '../../hooks/use-size.ts';
import { clockSeconds, clockTime, milliseconds, UNKNOWN } from '../../model/text/format.ts';
import { labelledTicks, timeLabels, valueAxis } from './axes.ts';
import { type ChartRow, withWriteGaps } from './chart-data.ts';
import {
  type ChartMarker,
  LABEL_PADDING_PX,
  type MarkerLabel,
  placeLabels,
  rowsOfLine,
} from './chart-markers.ts';
import { endLabels, LINE_LABELS_PX, type Line, peakLabels } from './line-labels.ts';
import type { Series } from './series.ts';
import type { ChartData } from './use-chart-data.ts';

export interface PlotProps {
  data: ChartData;
  series: readonly Series[];
  format: (value: number) => string;
  axisFormat: (value: number) => string;
  /** The axis reaches at least this value, so that noise stays flat. */
  axisMin: number;
  /** Whether the values span orders of magnitude. See `valueAxis`. */
  hasWideRange?: boolean;
  /** Charts that are shown together label their markers once. */
  hasMarkerLabels?: boolean;
}

const MARKER_COLOURS: Record<ChartMarker['kind'], string> = {
  election: 'var(--leader)',
  kill: 'var(--dead)',
  fault: 'var(--warn)',
  recovery: 'var(--dim)',
};

const LABEL_ROW_PX = 12;
/** A lower plot has one row of marker labels instead of two. */
const TWO_ROWS_MIN_PX = 64;
/** With less room below the marker labels, the time axis is omitted. */
const TIME_AXIS_MIN_PX = 40;
const BOTTOM_PX = 16;
/** A line is interrupted where samples are missing for this long, and for a visible part of the span. */
const HOLE_MS = 30_000;
const GAP_WIDTH_MIN_PX = 5;
/** A pointer within this share of the time span from a marker or a gap refers to it. */
const NEAR_SHARE = 0.02;

export function Plot(props: PlotProps) {
  const { data, series, axisFormat, axisMin, hasWideRange = false, hasMarkerLabels = false } = props;
  const { from, to, markers, gaps } = data;
  const { tape } = usePanel();
  const { ref, size } = useSize<HTMLDivElement>();
  const [pointerX, setPointerX] = useState<number | null>(null);
  const { width, height } = size;
  const hasWrites = series.some(({ key }) => key === 'writes');
  const rows = hasWrites ? withWriteGaps(data.rows, gaps, data.timing) : data.rows;
  const highest = Math.max(axisMin, ...series.flatMap(({ key }) => rows.map((row) => row[key] ?? 0)));
  const { ticks, shareOf } = valueAxis(highest, hasWideRange);
  const left = Math.max(32, ...ticks.map((tick) => axisFormat(tick).length * 6.5 + 6));
  const right = width - LINE_LABELS_PX;
  // An image of one chart lacks the neighbor that labels the markers.
  const isAlone = useImagedElement()?.classList.contains('figure') === true;
  const labelRows = hasMarkerLabels || isAlone ? (height < TWO_ROWS_MIN_PX ? 1 : 2) : 0;
  const top = labelRows * LABEL_ROW_PX + 6;
  const hasTimeAxis = height - top >= TIME_AXIS_MIN_PX;
  const bottom = height - (hasTimeAxis ? BOTTOM_PX : 6);
  const xOf = (at: number): number => left + ((at - from) / (to - from)) * (right - left);
  const yOf = (value: number): number => bottom - shareOf(value) * (bottom - top);
  const lines = series.map((line) => ({
    ...line,
    points: rows.flatMap((row, index) => {
      const value = row[line.key];
      const point = { x: xOf(row.at), y: typeof value === 'number' ? yOf(value) : null };
      const isAfterHole = row.at - (rows[index - 1] ?? row).at > Math.max(HOLE_MS, (to - from) / 20);
      return isAfterHole ? [{ x: point.x, y: null }, point] : point;
    }),
  }));
  const labels = placeLabels(isAlone ? markers : data.labelled, { xOf, width, rows: labelRows });
  const markerPath = (id: number, x: number): string => {
    const from = `M${Math.round(x) - 0.5}`;
    const segments = rowsOfLine(labels, { id, x }).map(
      (row) => `${from} ${top - 4 - row * LABEL_ROW_PX}v${-LABEL_ROW_PX}`,
    );
    return `${from} ${top}V${bottom}${segments.join('')}`;
  };
  const timeAt = (x: number): number => from + (Math.max(0, x - left) / (right - left)) * (to - from);
  // Presentation mode zooms the page, so client pixels differ from the pixels of the drawing.
  const xOfEvent = ({ clientX, currentTarget }: MouseEvent): number => {
    const box = currentTarget.getBoundingClientRect();
    return Math.min(right, ((clientX - box.left) / box.width) * width);
  };
  const goTo = (event: MouseEvent): void => {
    const at = timeAt(xOfEvent(event));
    void tape.goTo(nearest(markersNear(data, at), at)?.at ?? at);
  };
  return (
    <div ref={ref} className="chart-plot">
      {right > left && bottom > top ? (
        <Surface
          width={width}
          height={height}
          aria-hidden="true"
          onClick={goTo}
          onMouseMove={(event) => setPointerX(Math.max(left, xOfEvent(event)))}
          onMouseLeave={() => setPointerX(null)}
        >
          <path
            d={ticks.map((tick) => `M${left} ${Math.round(yOf(tick)) + 0.5}H${right}`).join('')}
            stroke="var(--line)"
          />
          <g fill="var(--faint)">
            {labelledTicks(ticks, yOf).map((tick) => (
              <text key={tick} x={left - 6} y={yOf(tick) + 4} textAnchor="end">
                {axisFormat(tick)}
              </text>
            ))}
            {hasTimeAxis ? <TimeAxis data={data} xOf={xOf} y={height - 2} /> : null}
          </g>
          {/* A nested viewport clips the lines at the left edge. */}
          <svg
            x={left}
            width={right - left}
            height={height}
            viewBox={`${left} 0 ${right - left} ${height}`}
            aria-hidden="true"
          >
            {(hasWrites ? gaps : []).map((gap) => {
              const [start, end] = [xOf(gap.from), xOf(gap.to ?? to)];
              const gapWidth = Math.max(GAP_WIDTH_MIN_PX, end - start);
              return (
                <rect
                  key={gap.from}
                  data-testid="write-gap"
                  x={(start + end - gapWidth) / 2}
                  y={top}
                  width={gapWidth}
                  height={bottom - top}
                  fill="var(--dead)"
                  fillOpacity={0.18}
                />
              );
            })}
            {markers.map(({ id, at, kind }) => (
              <path
                key={id}
                d={markerPath(id, xOf(at))}
                stroke={MARKER_COLOURS[kind]}
                strokeDasharray="3 3"
              />
            ))}
            <Curves lines={lines} bottom={bottom} />
          </svg>
          <LineLabels lines={lines} left={left} right={right} bottom={bottom} />
          <MarkerLabels labels={labels} xOf={xOf} top={top} />
        </Surface>
      ) : null}
      <PointerLine ownAt={pointerX === null ? null : timeAt(pointerX)} edges={data} xOf={xOf} />
      {pointerX === null ? null : (
        <div
          className="tooltip chart-tooltip"
          style={pointerX > width / 2 ? { right: width - pointerX + 8 } : { left: pointerX + 8 }}
        >
          <Readout {...props} at={timeAt(pointerX)} />
        </div>
      )}
    </div>
  );
}

function TimeAxis({ data, xOf, y }: { data: ChartData; xOf: (at: number) => number; y: number }) {
  return (
    <>
      {timeLabels(data.to - data.from).map(({ ageMs, text }) => (
        <text key={ageMs} x={xOf(data.to - ageMs)} y={y} textAnchor="middle">
          {text}
        </text>
      ))}
      <text x={xOf(data.to)} y={y} textAnchor="middle">
        {data.isNow ? 'now' : clockSeconds(data.to)}
      </text>
    </>
  );
}

function Curves({ lines, bottom }: { lines: readonly Line[]; bottom: number }) {
  return lines.map(({ key, colour, dash, isFilled, points }) => (
    <Fragment key={key}>
      {isFilled ? <Curve points={points} baseLine={bottom} fill={colour} fillOpacity={0.12} /> : null}
      <Curve
        points={points}
        fill="none"
        stroke={colour}
        className="chart-line"
        strokeLinejoin="round"
        strokeDasharray={dash ?? '0'}
      />
    </Fragment>
  ));
}

function LineLabels({
  lines,
  left,
  right,
  bottom,
}: {
  lines: readonly Line[];
  left: number;
  right: number;
  bottom: number;
}) {
  return [...endLabels(lines, right), ...peakLabels(lines, left, bottom)].map(
    ({ text, colour, x, y, anchor, dash }, position) => (
      // biome-ignore lint/suspicious/noArrayIndexKey: labels have no state, and their texts can repeat
      <Fragment key={position}>
        <text
          x={x}
          y={y}
          textAnchor={anchor}
          fontWeight={500}
          fill={colour}
          stroke="var(--surface)"
          strokeWidth={3}
          paintOrder="stroke"
        >
          {text}
        </text>
        {dash === undefined ? null : (
          <path d={`M${x} ${y + 2.5}h24`} stroke={colour} strokeDasharray={dash} />
        )}
      </Fragment>
    ),
  );
}

function MarkerLabels({
  labels,
  xOf,
  top,
}: {
  labels: readonly MarkerLabel[];
  xOf: (at: number) => number;
  top: number;
}) {
  return labels.map(({ marker, row, side }) => (
    <text
      key={marker.id}
      data-testid="chart-marker"
      x={xOf(marker.at) + (side === 'left' ? -LABEL_PADDING_PX : LABEL_PADDING_PX)}
      y={top - 7 - row * LABEL_ROW_PX}
      textAnchor={side === 'left' ? 'end' : 'start'}
      fontWeight={500}
      fill={MARKER_COLOURS[marker.kind]}
      stroke="var(--surface)"
      strokeWidth={3}
      paintOrder="stroke"
    >
      {marker.label}
    </text>
  ));
}

function Readout({ data, series, format, at }: PlotProps & { at: number }) {
  const row: Partial<ChartRow> = nearest(data.rows, at) ?? {};
  const nearMs = (data.to - data.from) * NEAR_SHARE;
  const gap = data.gaps.find(({ from, to }) => at > from - nearMs && at < (to ?? data.to) + nearMs);
  return (
    <>
      <div className="text-faint">{clockTime(at)}</div>
      {series.map(({ key, name, colour }) => {
        const value = row[key];
        return (
          <div key={key} className="flex justify-between gap-4">
            <span style={{ color: colour }}>{name}</span>
            <b>{typeof value === 'number' ? format(value) : UNKNOWN}</b>
          </div>
        );
      })}
      {markersNear(data, at).map(({ id, kind, label }) => (
        <div key={id} style={{ color: MARKER_COLOURS[kind] }}>
          {label}
        </div>
      ))}
      {gap === undefined ? null : (
        <div>Writes unavailable{gap.to === null ? '' : ` for ${milliseconds(gap.to - gap.from)}`}</div>
      )}
    </>
  );
}

function markersNear({ markers, from, to }: ChartData, at: number): ChartMarker[] {
  return markers.filter((marker) => Math.abs(marker.at - at) < (to - from) * NEAR_SHARE);
}

function nearest<T extends { at: number }>(items: readonly T[], at: number): T | undefined {
  return items.toSorted((left, right) => Math.abs(left.at - at) - Math.abs(right.at - at))[0];
}
