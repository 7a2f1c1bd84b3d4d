// The timeline: the roles and terms of all nodes, and the cursor that all views follow. While live, it is one compact row.
import type { KeyboardEvent } from 'react';
import { shortcutKey } from '../../components/keyboard.ts';
import { usePast } from '../../components/use-past.ts';
import { usePanel, useTape } from '../../store/panel-context.tsx';
import { TIMELINE_ID } from './focus-timeline.ts';
import { Legend } from './legend.tsx';
import { Strips } from './strips.tsx';
import { PlaybackState, TimelineHead } from './timeline-head.tsx';
import { onTimelineKey } from './timeline-keys.ts';
import { useMarks } from './use-marks.ts';

export function Timeline({ aside }: { aside?: React.ReactNode }) {
  const { tape } = usePanel();
  const marks = useMarks();
  const isCompact = useTape(({ at, range }) => at === null && range.to === null);
  const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return;
    const isSlider = event.target instanceof Element && event.target.getAttribute('role') === 'slider';
    const pressed = { key: shortcutKey(event), shiftKey: event.shiftKey };
    if (onTimelineKey(pressed, { tape, isSlider, fits: marks.fits })) event.preventDefault();
  };
  return (
    <section translate="no" className="timeline" aria-label="Timeline" onKeyDown={onKeyDown}>
      {isCompact ? null : <TimelineHead marks={marks} />}
      <div className="timeline-row">
        <PlaybackState isCompact={isCompact} />
        <Slider>
          <Strips marks={marks.fitting} isCompact={isCompact} />
        </Slider>
        <div className="timeline-aside">{aside}</div>
      </div>
      <Legend />
    </section>
  );
}

function Slider({ children }: { children: React.ReactNode }) {
  const { tape } = usePanel();
  const past = usePast();
  const at = useTape((state) => state.at);
  const { from, to } = tape.edges();
  return (
    <div
      role="slider"
      tabIndex={0}
      aria-label="Playback position"
      aria-valuemin={0}
      aria-valuemax={Math.round(to - from)}
      aria-valuenow={Math.round((at ?? to) - from)}
      aria-valuetext={past === null ? 'Live' : `${past.clock}, ${past.when}`}
      id={TIMELINE_ID}
      data-testid="timeline"
    >
      {children}
    </div>
  );
}
