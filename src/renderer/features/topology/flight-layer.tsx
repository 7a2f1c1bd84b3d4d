// Animates election messages along the links, with the browser's own animations instead of React, so that many of them cost no
// render. Their number is limited, and there are none when the user wants less motion.
import { useEffect, useRef } from 'react';
import type { ClusterItem } from '../../../../engine/analysis/model/cluster-view.ts';
import { useReducedMotion } from '../../components/use-reduced-motion.ts';
import { linkStates } from '../../model/cluster/links.ts';
import { pointAt, type TopologyLayout, wordsPath } from '../../model/cluster/topology-layout.ts';
import { usePanel } from '../../store/panel-context.tsx';
import { EMPTY_PLAN, type Flight, planFlights } from './flights.ts';
import { signSize, signWords } from './sign.ts';

const COLOURS: Record<Flight['message'], string> = {
  PreVote: 'var(--pre-candidate)',
  PreVoteResponse: 'var(--pre-candidate)',
  RequestVote: 'var(--candidate)',
  RequestVoteResponse: 'var(--candidate)',
  TimeoutNow: 'var(--leader)',
};

/** Among more nodes, words would cover each other faster than they are read: they are dots, and the replay has the words. */
const NODES_WITH_WORDS_MAX = 4;

export function FlightLayer({ layout }: { layout: TopologyLayout }) {
  const { cluster } = usePanel();
  const layer = useRef<HTMLDivElement>(null);
  const current = useRef(layout);
  current.current = layout;
  const calm = useReducedMotion();

  useEffect(() => {
    const element = layer.current;
    if (element === null || calm || typeof element.animate !== 'function') return;
    let plan = EMPTY_PLAN;
    const unsubscribe = cluster.onItems((items) => {
      const events = items.filter(isEventItem).map(({ event }) => event);
      // The past knows when each message left and arrived: past-messages.tsx draws them there.
      if (events.length === 0 || cluster.store.getState().pastAt !== null) return;
      const planned = planFlights(plan, events, {
        nowMs: performance.now(),
        inFlight: element.childElementCount,
      });
      plan = planned.plan;
      const { view } = cluster.store.getState();
      const links = view === null ? [] : linkStates(view.nodes);
      for (const flight of planned.flights) {
        const link = links.find(
          ({ a, b }) => Math.min(flight.from, flight.to) === a && Math.max(flight.from, flight.to) === b,
        );
        const lane = link?.forward.from === flight.from ? link.forward : link?.backward;
        launch(element, flight, current.current, lane?.cut === true);
      }
    });
    const stopJumps = cluster.onJump(() => {
      plan = EMPTY_PLAN;
      element.replaceChildren();
    });
    return () => {
      unsubscribe();
      stopJumps();
      element.replaceChildren();
    };
  }, [cluster, calm]);

  // Running animations follow the places where the links were before.
  // biome-ignore lint/correctness/useExhaustiveDependencies: the layout is what it waits for.
  useEffect(() => layer.current?.replaceChildren(), [layout]);

  return <div ref={layer} className="topology-layer topology-signs" aria-hidden="true" />;
}

function isEventItem(item: ClusterItem): item is Extract<ClusterItem, { type: 'event' }> {
  return item.type === 'event';
}

function launch(layer: HTMLElement, flight: Flight, layout: TopologyLayout, lost: boolean): void {
  const sign = signOf(flight, layout);
  const path = wordsPath(layout, flight, signSize(sign.textContent));
  if (path === null) return;
  // A node that is not heard asks again before the first question has gone.
  sign.dataset.way = `${flight.from} ${flight.to} ${sign.textContent}`;
  if (
    [...layer.children].some(
      (other) => other instanceof HTMLElement && other.dataset.way === sign.dataset.way,
    )
  )
    return;
  if (layout.nodes.length > NODES_WITH_WORDS_MAX) sign.textContent = '';
  // Not as far as the mark of the cut.
  const reached = lost ? 0.25 : 1;
  const at = (share: number) => {
    const { x, y } = pointAt(path, share * reached);
    return `translate(${x}px, ${y}px)`;
  };
  layer.append(sign);
  const animation = sign.animate(
    [
      { transform: at(0), opacity: 0 },
      { transform: at(0.15), opacity: 1, offset: 0.15 },
      { transform: at(0.5), opacity: 1, offset: 0.5 },
      { transform: at(0.85), opacity: 1, offset: 0.85 },
      { transform: at(1), opacity: 0 },
    ],
    {
      delay: Math.max(0, flight.startMs - performance.now()),
      duration: flight.durationMs * (lost ? 0.7 : 1),
      easing: 'linear',
      fill: 'both',
    },
  );
  animation.onfinish = () => sign.remove();
  animation.oncancel = () => sign.remove();
}

/** A question is hollow; an answer is filled and says yes or no. */
function signOf({ message, term, granted }: Flight, layout: TopologyLayout): HTMLElement {
  const colour = COLOURS[message];
  const isUnknown = granted === null && message.endsWith('Response');
  const sign = document.createElement('div');
  sign.className = 'flight';
  sign.dataset.filled = String(granted !== null || message === 'TimeoutNow');
  sign.style.setProperty('--sign', granted === null ? colour : granted ? 'var(--leader)' : 'var(--dead)');
  sign.textContent = isUnknown
    ? 'answer'
    : signWords({ type: message, term, body: { voteGranted: granted === true } }, layout);
  return sign;
}
