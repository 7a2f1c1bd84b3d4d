// Animates election messages along the links, with the browser's own animations instead of React, so that many of them cost no
// render. Their number is limited, and there are none when the user wants less motion. A message disappears as soon as the
// cards have moved past its phase of the election.
import { useEffect, useRef } from 'react';
import type { ClusterItem } from '../../../analysis/model/cluster-view.ts';
import { useReducedMotion } from '../../hooks/media-queries.ts';
import { usePanel } from '../../hooks/panel-context.tsx';
import { linkStates } from '../../model/cluster/links.ts';
import { messagePath } from '../../model/cluster/message-path.ts';
import { type Box, overlaps, pointAt, type TopologyLayout } from '../../model/cluster/topology-layout.ts';
import { EMPTY_PLAN, type Flight, isOutdated, planFlights } from './flights.ts';
import { signSize, signWords } from './sign.ts';

/** A labeled message that is being animated. */
interface Track {
  startMs: number;
  endMs: number;
  boxAt: (timeMs: number) => Box;
}

const tracks = new WeakMap<Element, Track>();
const flights = new WeakMap<Element, Flight>();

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
      const nodes = cluster.store.getState().view?.nodes ?? [];
      const currentEvents = events.filter(
        ({ nodeId, event }) =>
          event.type !== 'messageSent' ||
          !isOutdated({ message: event.message, from: nodeId, to: event.peer }, nodes),
      );
      const planned = planFlights(plan, currentEvents, {
        nowMs: performance.now(),
        inFlight: element.childElementCount,
      });
      plan = planned.plan;
      const links = linkStates(nodes);
      for (const flight of planned.flights) {
        const link = links.find(
          ({ a, b }) => Math.min(flight.from, flight.to) === a && Math.max(flight.from, flight.to) === b,
        );
        const lane = link?.forward.from === flight.from ? link.forward : link?.backward;
        launch(element, flight, current.current, lane?.cut === true);
      }
    });
    const stopPruning = cluster.store.subscribe(({ view }) => {
      if (element.childElementCount === 0) return;
      for (const sign of [...element.children]) {
        const flight = flights.get(sign);
        if (flight !== undefined && isOutdated(flight, view?.nodes ?? [])) sign.remove();
      }
      // No later message has to wait for one that was removed.
      if (element.childElementCount === 0) plan = { ...plan, landings: new Map() };
    });
    const stopJumps = cluster.onJump(() => {
      plan = EMPTY_PLAN;
      element.replaceChildren();
    });
    return () => {
      unsubscribe();
      stopPruning();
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

function collide(one: Track, other: Track): boolean {
  const endMs = Math.min(one.endMs, other.endMs);
  for (let timeMs = Math.max(one.startMs, other.startMs) + 1; timeMs < endMs; timeMs += 20) {
    if (overlaps(one.boxAt(timeMs), other.boxAt(timeMs))) return true;
  }
  return false;
}

/** The labels of faulty links stay visible while messages pass. */
function faultLabels(layer: HTMLElement): Track[] {
  const selector = '.link-label[data-kind="fault"][data-hidden="false"]';
  return [...(layer.parentElement?.querySelectorAll<HTMLElement>(selector) ?? [])].map((label) => {
    const { offsetLeft: x, offsetTop: y, offsetWidth: width, offsetHeight: height } = label;
    return { startMs: 0, endMs: Number.POSITIVE_INFINITY, boxAt: () => ({ x, y, width, height }) };
  });
}

function launch(layer: HTMLElement, flight: Flight, layout: TopologyLayout, lost: boolean): void {
  const sign = signOf(flight);
  const size = signSize(sign.textContent);
  const route = messagePath(layout, flight, size);
  if (route === null) return;
  const others = [...layer.children];
  // A node that gets no response repeats its request before the first animation has ended.
  const way = `${flight.from} ${flight.to} ${sign.textContent}`;
  if (others.some((other) => other.getAttribute('data-way') === way)) return;
  sign.dataset.way = way;
  sign.dataset.main = String(route.isOnMainSide);
  const { startMs } = flight;
  const duration = flight.durationMs * (lost ? 0.7 : 1);
  const pointOf = (share: number) => pointAt(route.path, share * (lost ? 0.25 : 1));
  const track: Track = {
    startMs,
    endMs: startMs + duration,
    boxAt: (timeMs) => ({ ...pointOf((timeMs - startMs) / duration), ...size }),
  };
  const isCovered = [...others.flatMap((other) => tracks.get(other) ?? []), ...faultLabels(layer)].some(
    (other) => collide(track, other),
  );
  if (route.fitsLabel && !isCovered) tracks.set(sign, track);
  else sign.textContent = '';
  const at = (share: number) => {
    const { x, y } = pointOf(share);
    return `translate(${x}px, ${y}px)`;
  };
  flights.set(sign, flight);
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
      duration,
      easing: 'linear',
      fill: 'both',
    },
  );
  // An absolute start time keeps the animation on its track, even if the next frame is late.
  animation.startTime = startMs;
  animation.onfinish = () => sign.remove();
  animation.oncancel = () => sign.remove();
}

/** A question is hollow; an answer is filled and says yes or no. */
function signOf({ message, granted }: Flight): HTMLElement {
  const sign = document.createElement('div');
  sign.className = 'flight';
  sign.dataset.filled = String(granted !== null || message === 'TimeoutNow');
  sign.style.setProperty('--sign', granted === false ? 'var(--dead)' : 'var(--dim)');
  sign.textContent = signWords({ type: message, body: granted === null ? {} : { voteGranted: granted } });
  return sign;
}
