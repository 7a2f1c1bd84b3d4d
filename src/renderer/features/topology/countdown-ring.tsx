// The election countdown around a node's sign. Drawn frame by frame past React, from the node's own timer.
import { useEffect, useRef } from 'react';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { useReducedMotion } from '../../hooks/media-queries.ts';
import { usePanel } from '../../hooks/panel-context.tsx';
import { countdownAt } from '../../model/cluster/countdown.ts';
import { APPEARANCE_STYLES, type Appearance } from '../../model/text/appearance.ts';
import { useSandboxTimer } from './use-sandbox-timer.ts';

const RADIUS = 20;
const LENGTH = 2 * Math.PI * RADIUS;
/** Shorter election timeouts are not animated. */
const ANIMATED_TIMEOUT_MS_MIN = 2500;

export function CountdownRing({ nodeId, appearance }: { nodeId: NodeId; appearance: Appearance }) {
  const { cluster, activity } = usePanel();
  const arc = useRef<SVGCircleElement>(null);
  const calm = useReducedMotion();
  const timer = useSandboxTimer(nodeId);
  const counts =
    timer === null &&
    (appearance === 'follower' || appearance === 'preCandidate' || appearance === 'candidate');

  useEffect(() => {
    const element = arc.current;
    if (element === null || !counts) return;
    let frame = 0;
    const draw = () => {
      frame = 0;
      const own = activity.getState()[nodeId];
      const countdown = own === undefined ? null : countdownAt(own, cluster.shownTime());
      const isPresent = cluster.store.getState().pastAt === null;
      const isSlow = (countdown?.timeoutMs ?? 0) >= ANIMATED_TIMEOUT_MS_MIN;
      const remaining = countdown?.remaining ?? 0;
      // In real time, heartbeats reset the timer faster than the eye can follow. A full ring avoids constant repaints.
      const isHeld = isPresent && !isSlow && appearance === 'follower' && own?.latest.raft.leaderId !== 0;
      const offset = String(isHeld ? 0 : Math.round(LENGTH * (1 - remaining)));
      if (element.style.strokeDashoffset !== offset) element.style.strokeDashoffset = offset;
      if (countdown?.runs === true && isPresent && isSlow && !calm) frame = requestAnimationFrame(draw);
    };
    draw();
    const unsubscribe = activity.subscribe((state, before) => {
      if (state[nodeId] !== before[nodeId] && frame === 0) draw();
    });
    const stopFollowing = cluster.store.subscribe(({ pastAt }, before) => {
      if (pastAt !== before.pastAt && frame === 0) draw();
    });
    return () => {
      unsubscribe();
      stopFollowing();
      cancelAnimationFrame(frame);
    };
  }, [cluster, activity, nodeId, appearance, counts, calm]);

  const { colour, letter } = APPEARANCE_STYLES[appearance];
  return (
    <div
      className="countdown"
      title={timer?.kind === 'heartbeat' ? 'Heartbeat timer' : counts || timer ? 'Election timer' : undefined}
    >
      <svg
        viewBox="0 0 46 46"
        aria-hidden="true"
        fill="none"
        stroke="currentColor"
        strokeWidth="4"
        style={{ color: colour }}
      >
        <circle cx="23" cy="23" r={RADIUS} opacity={counts || timer ? 0.2 : 1} />
        {timer === null ? null : (
          <circle
            data-testid="timer"
            cx="23"
            cy="23"
            r={RADIUS}
            strokeWidth="6"
            strokeDasharray={LENGTH}
            transform="rotate(-90 23 23)"
            style={{
              strokeDashoffset: LENGTH * (1 - timer.remaining),
              transition: `stroke-dashoffset ${timer.durationMs}ms linear`,
            }}
          />
        )}
        {counts ? (
          <circle
            ref={arc}
            cx="23"
            cy="23"
            r={RADIUS}
            strokeDasharray={LENGTH}
            transform="rotate(-90 23 23)"
          />
        ) : null}
      </svg>
      <span className="countdown-letter" aria-hidden="true">
        {letter === 'X' ? '✕' : letter}
      </span>
    </div>
  );
}
