// The timeline: the roles and terms of all nodes, and the cursor that all views follow.
import type { KeyboardEvent } from 'react';
import { useCluster, useInterface, useMode, usePanel, useTape } from '../../hooks/panel-context.tsx';
import { useLayout } from '../../hooks/use-layout.ts';
import { usePast } from '../../hooks/use-past.ts';
import { shortcutKey } from '../../model/keyboard.ts';
import { TIMELINE_ID } from './focus-timeline.ts';
import { JudgementBadge } from './judgement-badge.tsx';
import { Legend } from './legend.tsx';
import type { TimelineForm } from './strip-places.ts';
import { Strips } from './strips.tsx';
import { PlaybackState, TimelineHead } from './timeline-head.tsx';
import { onTimelineKey } from './timeline-keys.ts';
import { useMarks } from './use-marks.ts';

function useForm(): TimelineForm {
  const { cluster } = useMode();
  const isPresenting = useInterface((state) => state.isPresenting);
  const recording = useTape((state) => state.recording);
  // A recording without nodes has no prompt bar for the controls.
  if (useLayout() !== 'full' || cluster === 'sandbox' || recording?.all.spans.length === 0) return 'full';
  if (isPresenting) return 'inline';
  return recording?.isThirdParty ? 'full' : 'row';
}

function useIsLive(): boolean {
  return useTape(({ at, range }) => at === null && range.to === null);
}

function useKeys(): (event: KeyboardEvent<HTMLElement>) => void {
  const { tape } = usePanel();
  const marks = useMarks();
  return (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return;
    const isSlider = event.target instanceof Element && event.target.getAttribute('role') === 'slider';
    const pressed = { key: shortcutKey(event), shiftKey: event.shiftKey };
    if (onTimelineKey(pressed, { tape, isSlider, fits: marks.fits })) event.preventDefault();
  };
}

export function Timeline({ aside }: { aside?: React.ReactNode }) {
  const form = useForm();
  const isLive = useIsLive();
  const onKeyDown = useKeys();
  if (form === 'inline' || (form === 'full' && isLive)) return null;
  return (
    <section translate="no" className="timeline" aria-label="Timeline" onKeyDown={onKeyDown}>
      {form === 'full' ? <TimelineHead /> : null}
      <div className="timeline-row">
        <PlaybackState isCompact={isLive} />
        <Slider form={form} isLive={isLive} />
        <div className="timeline-aside">{aside}</div>
      </div>
      <Legend />
    </section>
  );
}

/** The part of the timeline that shares the prompt's row, so that a replay moves nothing. */
export function ReplayControls() {
  const form = useForm();
  const isLive = useIsLive();
  const onKeyDown = useKeys();
  const recording = useTape((state) => state.recording);
  const hasViolation = useCluster((live) => (recording ?? live).broken !== null);
  if (form === 'full' || (form === 'row' && isLive)) return null;
  return (
    <section className="replay-controls" aria-label="Playback" onKeyDown={onKeyDown}>
      {form === 'inline' && !isLive ? <Slider form={form} isLive={false} /> : null}
      {form === 'inline' && hasViolation ? <JudgementBadge /> : null}
      {isLive ? null : <TimelineHead isBrief={form === 'inline'} />}
      {form === 'inline' ? <PlaybackState isCompact={isLive} /> : null}
    </section>
  );
}

function Slider({ form, isLive }: { form: TimelineForm; isLive: boolean }) {
  const marks = useMarks();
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
      <Strips marks={marks.fitting} form={form} isLive={isLive} />
    </div>
  );
}
