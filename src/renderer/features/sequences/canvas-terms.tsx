// Explains the terms that are painted on a canvas, through transparent elements above them.
import type { Shape } from '../../../drawings/diagram/drawing.ts';
import { textWidth } from '../../components/paint-shapes.ts';
import { Term } from '../../components/term.tsx';
import { termOf } from '../../model/text/glossary.ts';

export function CanvasTerms({ shapes }: { shapes: readonly Shape[] }) {
  const labels = shapes.filter((shape) => shape.kind === 'text').filter(({ text }) => termOf(text));
  return labels.map(({ text, x, y, size }, position) => (
    <Term
      // biome-ignore lint/suspicious/noArrayIndexKey: labels repeat, and move while the drawing grows
      key={position}
      term={termOf(text)}
      isRepeated={labels.findIndex((label) => label.text === text) < position}
      role="img"
      aria-label={text}
      style={{ left: x, top: y - size / 2, width: textWidth(text, size), height: size }}
    />
  ));
}
