// Highlights the arrows of the messages that witness a finding.

import type { FindingView } from '../../../analysis/model/finding-view.ts';
import type { Shape } from '../../../drawings/diagram/drawing.ts';
import type { Arrow } from '../../../drawings/diagram/message-arrows.ts';

export function witnessShapes(arrows: readonly Arrow[], finding: FindingView | undefined): Shape[] {
  const ends = new Set(
    finding?.witnesses.flatMap((witness) => {
      if (!('call' in witness)) return [];
      const { from, to, type, sentAt, answeredAt } = witness.call;
      return [`${from} ${to} ${type} ${sentAt}`, `${to} ${from} ${type}Response ${answeredAt}`];
    }),
  );
  if (ends.size === 0) return [];
  const isHeld = finding !== undefined && 'status' in finding && finding.status === 'held';
  return arrows
    .filter(({ message: { from, to, type, sentAt } }) => ends.has(`${from} ${to} ${type} ${sentAt}`))
    .map(({ x1, y1, x2, y2 }) => ({
      kind: 'line',
      points: [x1, y1, x2, y2],
      colour: isHeld ? 'good' : 'bad',
      width: 7,
      opacity: 0.3,
    }));
}
