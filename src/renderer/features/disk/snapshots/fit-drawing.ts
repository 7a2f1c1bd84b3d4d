// Fits the drawing of the snapshots to its panel.
import type { Size } from '../../../model/cluster/topology-layout.ts';

const FONT_PX = { min: 11, max: 22 } as const;
/** The sizes that the drawing prefers, in units of its font size. */
const EM = { width: 68, headings: 2.1, legend: 1.6, block: 2.9, note: 1.7 } as const;
const BLOCK_EM_MIN = 2.6;
const STRETCH_MAX = 1.6;

export interface DrawingFit {
  fontSize: number;
  blockEm: number;
  /** The height that is reserved for the sentences below a node's blocks. */
  noteEm: number;
  /** Without a legend, its texts remain in the tooltips of the blocks. */
  hasLegend: boolean;
}

export function fitDrawing({ width, height }: Size, nodes: number): DrawingFit {
  const rowsEm = nodes * (EM.block + EM.note);
  const fittingPx = Math.min(width / EM.width, height / (EM.headings + EM.legend + rowsEm), FONT_PX.max);
  const fontSize = Math.max(FONT_PX.min, Math.floor(2 * fittingPx) / 2);
  const stretch = Math.min(STRETCH_MAX, (height / fontSize - EM.headings - EM.legend) / rowsEm);
  if (fontSize === FONT_PX.min && stretch < 1)
    return { fontSize, blockEm: BLOCK_EM_MIN, noteEm: 0.25, hasLegend: false };
  return { fontSize, blockEm: EM.block * stretch, noteEm: EM.note * stretch, hasLegend: true };
}
