// Paints a drawing on a canvas, the same as its SVG, and measures its texts.
import type { Shape } from '../../drawings/diagram/drawing.ts';
import { CANVAS_FONT } from '../hooks/use-canvas.ts';

export function paintShapes(
  brush: CanvasRenderingContext2D,
  colour: (token: string) => string,
  shapes: readonly Shape[],
): void {
  brush.textBaseline = 'middle';
  brush.lineJoin = 'round';
  for (const shape of shapes) {
    const paint = colour(`--${shape.colour}`);
    if (shape.kind === 'text') {
      brush.font = `${shape.isBold ? 600 : 400} ${shape.size}px ${CANVAS_FONT}`;
      // An outline in the colour of the background keeps text readable where lines cross it.
      brush.strokeStyle = colour(`--${shape.background ?? 'surface'}`);
      brush.lineWidth = 3;
      if (shape.hasOutline !== false) brush.strokeText(shape.text, shape.x, shape.y);
      brush.fillStyle = paint;
      brush.fillText(shape.text, shape.x, shape.y);
      continue;
    }
    brush.globalAlpha = shape.opacity ?? 1;
    brush.beginPath();
    for (let corner = 0; corner < shape.points.length; corner += 2) {
      brush.lineTo(shape.points[corner] ?? 0, shape.points[corner + 1] ?? 0);
    }
    if (shape.kind === 'area') {
      brush.fillStyle = paint;
      brush.fill();
    } else {
      brush.strokeStyle = paint;
      brush.lineWidth = shape.width;
      brush.setLineDash(shape.dash ? [...shape.dash] : []);
      brush.stroke();
    }
    brush.globalAlpha = 1;
  }
  brush.setLineDash([]);
}

const widths = new Map<string, number>();
const WIDTHS_MAX = 5000;
/** Null in tests. */
const ruler = typeof OffscreenCanvas === 'undefined' ? null : new OffscreenCanvas(1, 1).getContext('2d');

/** In pixels. */
export function textWidth(text: string, size: number): number {
  const key = `${size} ${text}`;
  const known = widths.get(key);
  if (known !== undefined) return known;
  if (ruler) ruler.font = `${size}px ${CANVAS_FONT}`;
  const width = ruler?.measureText(text).width ?? text.length * size * 0.55;
  if (widths.size >= WIDTHS_MAX) widths.clear();
  widths.set(key, width);
  return width;
}
