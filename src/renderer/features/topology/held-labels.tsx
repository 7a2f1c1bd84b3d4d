// The held messages on the links of the stage. Each direction of a link shows its oldest message, which a click delivers.
import { ArrowRight, Mail } from 'lucide-react';
import { useLayoutEffect, useMemo, useRef } from 'react';
import { useStore } from 'zustand';
import type { HeldMessage } from '../../../../engine/protocol/control/stepping.ts';
import { useReducedMotion } from '../../hooks/media-queries.ts';
import { useActions, useRefusal } from '../../hooks/panel-context.tsx';
import { useHiddenParts } from '../../hooks/use-open-lesson.ts';
import {
  type Box,
  type Point,
  pointAt,
  type Size,
  type TopologyLayout,
} from '../../model/cluster/topology-layout.ts';
import { messageFields, messageTitle } from '../../model/text/held-messages.ts';
import { type Fate, motionStore } from '../../store/motion-store.ts';
import { angleOf, type Lane, labelParts, placeHeld, plainParts } from './held-places.ts';
import { signColour } from './sign.ts';
import { useSkipOnInput } from './use-skip-on-input.ts';
import './motion.css';

const TERM_COLORS = 8;
/** The messages of one lane start one after the other, within this part of a phase. */
const STAGGER = 0.4;
/** A lane animates no more messages than this in one phase. */
const MOVING_MAX = 6;

interface HeldLabelsProps {
  held: readonly HeldMessage[];
  layout: TopologyLayout;
  stage: Size;
  /** The labels of faulty links. */
  reserved: readonly Box[];
}

export function HeldLabels({ held, layout, stage, reserved }: HeldLabelsProps) {
  useSkipOnInput();
  const phase = useStore(motionStore, (state) => state.phase);
  const lanes = useMemo(() => placeHeld(held, layout, stage, reserved), [held, layout, stage, reserved]);
  const labels = lanes.flatMap((lane) => {
    const moving = lane.messages.filter(({ id }) => phase?.messages.has(id)).slice(0, MOVING_MAX);
    const shown = lane.messages.filter((message, position) => position === 0 || moving.includes(message));
    return shown.map((message) => ({
      lane,
      message,
      delay: Math.max(0, moving.indexOf(message)) / moving.length,
    }));
  });
  // React would restart the transitions of elements that change their order.
  return labels
    .sort((left, right) => left.message.id - right.message.id)
    .map(({ lane, message, delay }) => (
      <HeldLabel
        key={message.id}
        lane={lane}
        message={message}
        motion={phase?.messages.get(message.id)}
        durationMs={phase?.durationMs ?? 0}
        delay={(delay || 0) * STAGGER}
      />
    ));
}

interface HeldLabelProps {
  lane: Lane;
  message: HeldMessage;
  motion: Fate | 'sent' | undefined;
  durationMs: number;
  /** The part of the phase that passes before this message moves. */
  delay: number;
}

function HeldLabel({ lane, message, motion, durationMs, delay }: HeldLabelProps) {
  const { perform } = useActions();
  const refusal = useRefusal({ type: 'deliver', messages: { id: message.id } });
  const isReduced = useReducedMotion();
  const element = useRef<HTMLButtonElement>(null);
  const isOldest = lane.messages[0] === message;
  // biome-ignore lint/correctness/useExhaustiveDependencies: an animation starts only when a phase does.
  useLayoutEffect(() => {
    if (motion === undefined || isReduced) return;
    const animation = element.current?.animate(keyframesOf(motion, lane, isOldest), {
      delay: durationMs * delay,
      duration: durationMs * (1 - delay),
      easing: motion === 'sent' ? 'ease-out' : 'cubic-bezier(0.4, 0, 0.8, 1)',
      fill: motion === 'sent' ? 'backwards' : 'forwards',
    });
    return () => animation?.cancel();
  }, [motion, isReduced]);
  const { words, entries, later } = useHiddenParts().includes('messages')
    ? plainParts(message)
    : labelParts(message, isOldest ? lane.messages.length - 1 : 0, lane.isBrief);
  const hasQueueIcon = lane.isBrief && later !== '';
  const text =
    [words, entries?.text, later.trim(), hasQueueIcon && 'queued'].filter(Boolean).join(' ') || 'Message';
  const isGone = motion === 'lost' || motion === 'dropped';
  const color = signColour({ type: message.type, body: message.fields, lost: isGone });
  return (
    <button
      ref={element}
      type="button"
      className="flight held-label"
      data-testid={isOldest ? 'held-label' : undefined}
      data-filled={!message.type.endsWith('Response')}
      data-brief={lane.isBrief}
      data-queued={!isOldest}
      data-motion={motion}
      aria-label={`${text}: deliver ${messageTitle(message)}`}
      title={refusal?.reason ?? `Deliver ${messageTitle(message)}\n${messageFields(message).join(', ')}`}
      disabled={refusal !== null || !isOldest}
      style={{ transform: at(lane.box), ['--sign' as string]: color }}
      onClick={() => perform({ type: 'deliver', messages: { id: message.id } })}
    >
      {words}
      {entries === null ? null : (
        <span
          className="held-term"
          style={{ background: `var(--term-${((entries.term - 1) % TERM_COLORS) + 1})` }}
        >
          {entries.text}
        </span>
      )}
      {later}
      {hasQueueIcon ? <Mail size={11} strokeWidth={2.5} /> : null}
      <ArrowRight size={11} strokeWidth={2.5} style={{ rotate: `${angleOf(lane.path)}rad` }} />
    </button>
  );
}

function at({ x, y }: Point, scale = 1): string {
  return `translate(${x}px, ${y}px) scale(${scale})`;
}

function keyframesOf(motion: Fate | 'sent', { path, box, share }: Lane, isOldest: boolean): Keyframe[] {
  const waiting = { transform: at(box), opacity: 1 };
  const ahead = (part: number) => pointAt(path, share + (1 - share) * part);
  switch (motion) {
    case 'sent':
      return [
        { transform: at(path.start, 0.4), opacity: 0 },
        { opacity: 1, offset: 0.3 },
        { opacity: 1, offset: 0.85 },
        { ...waiting, opacity: isOldest ? 1 : 0 },
      ];
    case 'delivered':
      return [
        waiting,
        ...[0.3, 0.8].map((offset) => ({ transform: at(ahead(offset)), opacity: 1, offset })),
        { transform: at(path.end, 0.4), opacity: 0.2 },
      ];
    case 'lost':
      return [waiting, { transform: at(ahead(0.45), 0.8), opacity: 0 }];
    case 'dropped':
      return [waiting, { transform: at(box, 0.7), opacity: 0 }];
  }
}
