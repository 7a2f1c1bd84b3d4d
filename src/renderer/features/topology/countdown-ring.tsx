// The election countdown around a node's sign. Drawn frame by frame past React, from the node's own timer.
import { useEffect, useRef } from 'react';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { RoleGlyph } from '../../components/role-glyph.tsx';
import { useReducedMotion } from '../../components/use-reduced-motion.ts';
import { countdownAt } from '../../model/cluster/countdown.ts';
import { APPEARANCE_STYLES, type Appearance } from '../../model/text/appearance.ts';
import { usePanel } from '../../store/panel-context.tsx';

const RADIUS = 20;
const LENGTH = 2 * Math.PI * RADIUS;
const STEPS = 6;
/** A node that has fallen silent sends no status that would empty its ring. */
const STALE_CHECK_MS = 500;

export function CountdownRing({ nodeId, appearance }: { nodeId: NodeId; appearance: Appearance }) {
  const { cluster, activity } = usePanel();
  const arc = useRef<SVGCircleElement>(null);
  const calm = useReducedMotion();
  const counts = appearance === 'follower' || appearance === 'preCandidate' || appearance === 'candidate';

  useEffect(() => {
    const element = arc.current;
    if (element === null || !counts) return;
    let frame = 0;
    const draw = () => {
      frame = 0;
      const own = activity.getState()[nodeId];
      const countdown = own === undefined ? null : countdownAt(own, cluster.shownTime());
      // While heartbeats reset it, it moves by steps, and mostly not at all.
      const remaining = countdown?.remaining ?? 0;
      const shown = countdown?.runs === false ? Math.ceil(remaining * STEPS) / STEPS : remaining;
      element.style.strokeDashoffset = String(LENGTH * (1 - shown));
      // Frames only while the timer runs; otherwise the next status draws.
      const isLive = cluster.store.getState().pastAt === null;
      if (countdown?.runs === true && isLive && !calm) frame = requestAnimationFrame(draw);
    };
    draw();
    const fading = setInterval(draw, STALE_CHECK_MS);
    const unsubscribe = activity.subscribe((state, before) => {
      if (state[nodeId] !== before[nodeId] && frame === 0) draw();
    });
    const stopFollowing = cluster.store.subscribe(({ pastAt }, before) => {
      if (pastAt !== before.pastAt && frame === 0) draw();
    });
    return () => {
      unsubscribe();
      stopFollowing();
      clearInterval(fading);
      cancelAnimationFrame(frame);
    };
  }, [cluster, activity, nodeId, counts, calm]);

  const { colour } = APPEARANCE_STYLES[appearance];
  return (
    <div className="countdown">
      <svg viewBox="0 0 46 46" width="46" height="46" aria-hidden="true">
        <circle cx="23" cy="23" r={RADIUS} className="countdown-track" />
        {counts ? (
          <circle
            ref={arc}
            cx="23"
            cy="23"
            r={RADIUS}
            className="countdown-arc"
            style={{ stroke: colour }}
            strokeDasharray={LENGTH}
            strokeDashoffset={LENGTH}
            transform="rotate(-90 23 23)"
          />
        ) : null}
        {appearance === 'leader' ? (
          <circle cx="23" cy="23" r={RADIUS} className="countdown-arc" style={{ stroke: colour }} />
        ) : null}
      </svg>
      <span className="countdown-glyph">
        <RoleGlyph appearance={appearance} size={25} />
      </span>
    </div>
  );
}
