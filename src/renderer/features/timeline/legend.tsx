// Explains the colors and textures of the timeline while it has the pointer or the focus.
import { useCanvas } from '../../hooks/use-canvas.ts';
import { paintSwatch, type Swatch } from './paint-strips.ts';

const SWATCH_SIZE = { width: 21, height: 10 };
const ITEMS: readonly [Swatch, string][] = [
  ['leader', 'Leader'],
  ['follower', 'Follower'],
  ['preCandidate', 'Pre-candidate'],
  ['candidate', 'Candidate'],
  ['starting', 'Starting'],
  ['paused', 'Paused or unresponsive'],
  ['dead', 'Down'],
  ['cut', 'Partitioned'],
  ['outage', 'Writes unavailable'],
];

export function Legend() {
  return (
    <div className="floating timeline-legend" data-testid="timeline-legend" aria-hidden="true">
      {ITEMS.map(([swatch, label]) => (
        <Item key={swatch} swatch={swatch} label={label} />
      ))}
    </div>
  );
}

function Item({ swatch, label }: { swatch: Swatch; label: string }) {
  const canvas = useCanvas(SWATCH_SIZE, (brush, colour) =>
    paintSwatch(brush, swatch, { left: 0, top: 0, ...SWATCH_SIZE }, colour),
  );
  return (
    <span className="flex items-center gap-1">
      <canvas ref={canvas} style={SWATCH_SIZE} />
      {label}
    </span>
  );
}
