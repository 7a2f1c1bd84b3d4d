// Places the names of a chart's lines next to the lines.
import { DOWN_COLOUR, type Series } from './series.ts';

export interface Line extends Series {
  /** In pixels. A null `y` interrupts the line. */
  points: { x: number; y: number | null }[];
}

interface LineLabel {
  text: string;
  colour: string;
  x: number;
  y: number;
  anchor: 'start' | 'end';
  /** The dash array of the line sample below the text. */
  dash?: string | undefined;
}

/** The width of the labels to the right of a plot. */
export const LINE_LABELS_PX = 48;
const HEIGHT_PX = 14;
const CHARACTERS_MAX = 7;
const SEPARATE_LABELS_MAX = 2;

/** Labels the lines at their right ends. Of many nodes, those that end together share a label; other labels move apart. */
export function endLabels(lines: readonly Line[], right: number): LineLabel[] {
  const ends = lines.flatMap((line) => {
    const y =
      line.points.at(-1)?.y ?? (line.isNode ? null : line.points.findLast((point) => point.y !== null)?.y);
    return typeof y === 'number' ? { line, y } : [];
  });
  const groups: { line: Line; y: number; names: string[] }[] = [];
  for (const { line, y } of ends.sort((a, b) => b.y - a.y)) {
    const group = groups.find(
      (other) =>
        ends.length > SEPARATE_LABELS_MAX && isDown(other.line) === isDown(line) && other.y - y < HEIGHT_PX,
    );
    if (group === undefined) groups.push({ line, y, names: [line.name] });
    else group.names.push(line.name);
  }
  let below = Number.POSITIVE_INFINITY;
  return groups.map(({ line, y, names }, position) => {
    const roomAbove = (groups.length - position - 0.3) * HEIGHT_PX;
    below = Math.max(roomAbove, Math.min(y, below - HEIGHT_PX));
    const joined = names.sort().join(', ');
    const text = names.length > 1 && joined.length > CHARACTERS_MAX ? `${names.length} nodes` : joined;
    return {
      text,
      colour: names.length === 1 || isDown(line) ? line.colour : 'var(--dim)',
      x: right + 4,
      y: below,
      anchor: 'start',
      dash: names.length === 1 && (line.isNode || lines.length > 1) ? (line.dash ?? '0') : undefined,
    };
  });
}

function isDown({ colour }: Line): boolean {
  return colour === DOWN_COLOUR;
}

/** Labels the past peaks of nodes, which the label at the end of the line does not identify. Higher peaks win. */
export function peakLabels(lines: readonly Line[], left: number, bottom: number): LineLabel[] {
  const peaks = lines.flatMap(({ isNode, points, name, colour }): LineLabel[] => {
    const visible = isNode ? points.filter(({ x }) => x >= left) : [];
    const peakY = Math.min(...visible.map((point) => point.y ?? bottom));
    const x = visible.find((point) => point.y === peakY)?.x;
    if (x === undefined || (points.at(-1)?.y ?? bottom) - peakY < 1.5 * HEIGHT_PX) return [];
    // The chart would clip a label above a peak at its top.
    const y = Math.max(peakY, HEIGHT_PX);
    const fitsLeft = x - left > LINE_LABELS_PX;
    return [{ text: name, colour, x: x + (fitsLeft ? -6 : 6), y, anchor: fitsLeft ? 'end' : 'start' }];
  });
  const labels: LineLabel[] = [];
  for (const peak of peaks.sort((a, b) => a.y - b.y)) {
    if (labels.every(({ x, y }) => Math.abs(x - peak.x) > LINE_LABELS_PX || peak.y - y >= HEIGHT_PX))
      labels.push(peak);
  }
  return labels;
}
