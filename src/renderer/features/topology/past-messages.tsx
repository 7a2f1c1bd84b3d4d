// The messages between the nodes as they were at the moment that is shown. Live ones are flight-layer.tsx's.
import type { TapeMessage } from '../../../analysis/timeline/messages.ts';
import { useCluster, useTape, useView } from '../../hooks/panel-context.tsx';
import { useMessages } from '../../hooks/use-messages.ts';
import type { TopologyLayout } from '../../model/cluster/topology-layout.ts';
import { consistentWithCards, messagesUnderWay } from './messages-in-flight.ts';
import { placeSigns, signColour } from './sign.ts';

/** So long can a message be read while the past plays. */
const LEGIBLE_MS = 700;
/** Faster than this nobody reads anything. */
const SPEED_MAX = 0.5;

export function PastMessages({ layout }: { layout: TopologyLayout }) {
  const at = useCluster((state) => state.pastAt);
  const speed = useTape((state) => state.speed);
  return at === null || speed > SPEED_MAX ? null : <Messages at={at} speed={speed} layout={layout} />;
}

function Messages({ at, speed, layout }: { at: number; speed: number; layout: TopologyLayout }) {
  const legibleMs = LEGIBLE_MS * speed;
  const { messages: all } = useMessages({ from: at - legibleMs, to: at }, { operations: false });
  // Among many small cards they would cover what matters, and entries are seen to flow anyway.
  const isTight = layout.nodes.length > 3 && ['small', 'tiny'].includes(layout.card.density);
  const messages = isTight ? all.filter(({ type }) => !type.startsWith('AppendEntries')) : all;
  const nodes = useView((view) => view.nodes);
  const shown = consistentWithCards(messagesUnderWay(messages, at, legibleMs), at, nodes);
  return (
    <div className="topology-layer topology-signs" aria-hidden="true" data-testid="past-messages">
      {placeSigns(shown, layout).map(({ message, words, x, y }) => (
        <div
          key={`${message.from} ${message.to}`}
          className="flight"
          data-filled={isAnswer(message)}
          style={{ transform: `translate(${x}px, ${y}px)`, ['--sign' as string]: signColour(message) }}
        >
          {words}
        </div>
      ))}
    </div>
  );
}

function isAnswer({ type }: TapeMessage): boolean {
  return type.endsWith('Response');
}
