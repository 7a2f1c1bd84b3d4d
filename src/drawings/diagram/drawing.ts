// A drawing as plain data: the window paints it on a canvas, and a file holds it as SVG.

/** `colour`: a name of tokens.css without its dashes. Lengths are pixels. */
export type Shape =
  | {
      kind: 'line';
      /** x and y of each corner. */
      points: readonly number[];
      colour: string;
      width: number;
      dash?: readonly number[];
      opacity?: number;
    }
  | { kind: 'area'; points: readonly number[]; colour: string; opacity?: number }
  | {
      kind: 'text';
      /** The left edge, and the middle of the height. */
      x: number;
      y: number;
      text: string;
      colour: string;
      size: number;
      isBold?: boolean;
      /** The color behind the text. The default is `surface`. */
      background?: string;
      /** False for a text on a tinted area, which no line crosses. */
      hasOutline?: boolean;
    };

export function rectangle(left: number, top: number, width: number, height: number): number[] {
  return [left, top, left + width, top, left + width, top + height, left, top + height];
}

export function cross(x: number, y: number, colour: string, half = 3.5): Shape[] {
  return [
    { kind: 'line', points: [x - half, y - half, x + half, y + half], colour, width: 1.5 },
    { kind: 'line', points: [x - half, y + half, x + half, y - half], colour, width: 1.5 },
  ];
}

export interface SvgOptions {
  width: number;
  height: number;
  title: string;
  /** Returns the CSS value of a named colour. */
  colour: (name: string) => string;
}

export function svgOf(shapes: readonly Shape[], { width, height, title, colour }: SvgOptions): string {
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="Inter, 'Segoe UI', system-ui, sans-serif">`,
    `<title>${escaped(title)}</title>`,
    `<rect width="${width}" height="${height}" fill="${colour('surface')}"/>`,
    ...shapes.map((shape) => elementOf(shape, colour)),
    '</svg>\n',
  ].join('\n');
}

function elementOf(shape: Shape, colour: (name: string) => string): string {
  const paint = colour(shape.colour);
  if (shape.kind === 'text') {
    const weight = shape.isBold ? ' font-weight="600"' : '';
    const place = `x="${round(shape.x)}" y="${round(shape.y)}" dominant-baseline="central"`;
    // An outline in the colour of the background keeps text readable where lines cross it.
    const outline = `stroke="${colour(shape.background ?? 'surface')}" stroke-width="3" paint-order="stroke"`;
    return `<text ${place} font-size="${shape.size}"${weight} fill="${paint}"${shape.hasOutline === false ? '' : ` ${outline}`}>${escaped(shape.text)}</text>`;
  }
  const points = shape.points.map(round).join(' ');
  const opacity = shape.opacity === undefined ? '' : ` opacity="${shape.opacity}"`;
  if (shape.kind === 'area') return `<polygon points="${points}" fill="${paint}"${opacity}/>`;
  const dash = shape.dash === undefined ? '' : ` stroke-dasharray="${shape.dash.join(' ')}"`;
  return `<polyline points="${points}" fill="none" stroke="${paint}" stroke-width="${shape.width}"${dash}${opacity}/>`;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}

function escaped(text: string): string {
  // XML has no way to write most control characters.
  const plain = text.replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, '\ufffd');
  return plain
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
}
