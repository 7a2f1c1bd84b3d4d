// The held messages on the links of the stage. Each direction of a link shows its oldest message, which a click delivers.
import { ArrowRight } from 'lucide-react';
import type { HeldMessage } from '../../../../engine/protocol/control/stepping.ts';
import {
  type Box,
  type LinkPath,
  messagePath,
  overlaps,
  placeLabel,
  pointAt,
  type Size,
  type TopologyLayout,
} from '../../model/cluster/topology-layout.ts';
import { messageFields, messageTitle } from '../../model/text/held-messages.ts';
import { useStepControls } from '../step/use-step.ts';
import { signColour, signSize, signWords } from './sign.ts';

const ARROW_WIDTH = 14;
const ARROW_ONLY: Size = { width: 24, height: 22 };
/** Positions along a link in order of preference. The middle is left to the label of a fault. */
const SHARES = [0.25, 0.1, 0.4, 0, 0.55, 0.7, 0.85, 1];

function laneOf({ from, to }: HeldMessage): string {
  return `${from} ${to}`;
}

/** Returns a free place one row below or above a link that has no room for the label. */
function placeBeside(
  layout: TopologyLayout,
  path: LinkPath,
  size: Size,
  taken: readonly Box[],
): Box | undefined {
  const { x, y } = pointAt(path, 0.5);
  for (const offset of [size.height + 2, -size.height - 2]) {
    const center = { x, y: y + offset };
    const box = placeLabel(layout, { start: center, end: center }, size, taken);
    if (box !== null) return box;
  }
  return undefined;
}

export function HeldLabels({ held, layout }: { held: readonly HeldMessage[]; layout: TopologyLayout }) {
  const { disabled, perform } = useStepControls();
  const taken: Box[] = [];
  const freePlace = (path: LinkPath, size: Size): Box | undefined =>
    SHARES.map((share) => ({ ...pointAt(path, share), ...size })).find(
      (box) => !taken.some((other) => overlaps(box, other)),
    );
  return [...new Set(held.map(laneOf))].map((lane) => {
    const [message, ...later] = held.filter((each) => laneOf(each) === lane);
    if (message === undefined) return null;
    const sign = { type: message.type, body: message.fields };
    const words = `${signWords(sign)}${later.length === 0 ? '' : ` +${later.length}`}`;
    const size = { ...ARROW_ONLY, width: signSize(words).width + ARROW_WIDTH };
    const wide = messagePath(layout, message, size);
    const narrow = messagePath(layout, message, ARROW_ONLY);
    if (wide === null || narrow === null) return null;
    const onLink = wide.fitsLabel ? freePlace(wide.path, size) : undefined;
    const labeled = onLink ?? placeBeside(layout, narrow.path, size, taken);
    const box = labeled ??
      freePlace(narrow.path, ARROW_ONLY) ?? { ...pointAt(narrow.path, 0.5), ...ARROW_ONLY };
    taken.push(box);
    const [from, to] = [message.from, message.to].map((id) => layout.nodes.find((node) => node.id === id));
    const angle = from && to ? Math.atan2(to.center.y - from.center.y, to.center.x - from.center.x) : 0;
    return (
      <button
        key={lane}
        type="button"
        className="flight held-label"
        data-testid="held-label"
        data-filled={!message.type.endsWith('Response')}
        data-brief={labeled === undefined}
        aria-label={`${words}: deliver ${messageTitle(message)}`}
        title={`Deliver ${messageTitle(message)}\n${messageFields(message).join(', ')}`}
        disabled={disabled}
        style={{ left: Math.round(box.x), top: Math.round(box.y), ['--sign' as string]: signColour(sign) }}
        onClick={() => perform({ type: 'deliver', messages: { id: message.id } })}
      >
        {labeled === undefined ? null : words}
        <ArrowRight size={11} strokeWidth={2.5} style={{ rotate: `${angle}rad` }} />
      </button>
    );
  });
}
