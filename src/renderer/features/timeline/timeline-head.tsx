// The playback controls of the timeline, and the switches for its markers.
import { ChevronLeft, ChevronRight, ListFilter, Pause, Play, ZoomIn, ZoomOut } from 'lucide-react';
import { Popover } from 'radix-ui';
import { MARK_KINDS } from '../../../analysis/timeline/outline.ts';
import { togglePlay } from '../../actions/toggle-play.ts';
import { Button, IconButton } from '../../components/button.tsx';
import { Hint } from '../../components/hint.tsx';
import { KindSwitches } from '../../components/kind-switches.tsx';
import { MenuButton } from '../../components/menu.tsx';
import { useCluster, usePanel, useTape } from '../../hooks/panel-context.tsx';
import { useIsFirstScreen } from '../../hooks/use-first-screen.ts';
import { usePast } from '../../hooks/use-past.ts';
import { edgesOf, zoomed } from '../../model/playback/time-range.ts';
import { SPEEDS } from '../../store/tape-cursor.ts';
import { useMarks } from './use-marks.ts';

/** A safety violation cannot be hidden. */
const SWITCHED_KINDS = MARK_KINDS.filter((kind) => kind !== 'finding');

/** The left end of the timeline. It stays mounted when the user leaves live, so that its button keeps the focus. */
export function PlaybackState({ isCompact }: { isCompact: boolean }) {
  const { tape } = usePanel();
  const state = useTape(({ at, plays }) => (at === null ? 'Live' : plays ? 'Playing' : 'Paused'));
  const isLost = useCluster(({ connection }) => connection.state === 'lost');
  const isFirstScreen = useIsFirstScreen();
  const action = state === 'Paused' ? 'Play' : 'Pause playback';
  return (
    <div className="timeline-state">
      {state === 'Live' ? (
        <p className={isLost ? 'text-bad' : 'text-good'} data-testid="moment">
          <span aria-hidden="true" className="size-2 shrink-0 rounded-full bg-current" />
          {isLost ? 'Offline' : 'Live'}
        </p>
      ) : (
        <p className="text-accent">{state}</p>
      )}
      {isFirstScreen ? null : (
        <IconButton
          size="normal"
          kind="plain"
          name={action}
          hint={state === 'Live' ? 'Pause playback to inspect the past. The cluster keeps running.' : action}
          icon={state === 'Paused' ? <Play size={14} /> : <Pause size={14} />}
          onClick={() => togglePlay(tape)}
        />
      )}
      {isCompact ? <Failure className="tooltip absolute bottom-full left-0 w-max" /> : null}
    </div>
  );
}

export function TimelineHead({ isBrief = false }: { isBrief?: boolean }) {
  const marks = useMarks();
  const { tape } = usePanel();
  const step = (direction: 1 | -1) => tape.step(direction, marks.fits);
  const zoom = (factor: number) => {
    const { range, at } = tape.store.getState();
    const { from, to } = edgesOf(range, tape.edges());
    const share = Math.min(1, Math.max(0, ((at ?? to) - from) / (to - from)));
    tape.showRange(zoomed(range, factor, share, tape.edges()));
  };
  return (
    <div className="timeline-head">
      {isBrief ? null : <Moment />}
      <div className="flex items-center gap-0.5">
        <IconButton
          name="Previous marker"
          hint="Previous marker (,)"
          icon={<ChevronLeft size={15} />}
          onClick={() => step(-1)}
        />
        <IconButton
          name="Next marker"
          hint="Next marker (.)"
          icon={<ChevronRight size={15} />}
          onClick={() => step(1)}
        />
        <Speed />
        <IconButton name="Zoom in on the timeline" icon={<ZoomIn size={14} />} onClick={() => zoom(0.5)} />
        <IconButton name="Zoom out of the timeline" icon={<ZoomOut size={14} />} onClick={() => zoom(2)} />
      </div>
      <Failure className="truncate" />
      <Popover.Root>
        <Popover.Trigger asChild>
          <IconButton name="Markers" icon={<ListFilter size={14} />} />
        </Popover.Trigger>
        <Popover.Portal>
          <Popover.Content
            className="floating flex flex-col gap-1 p-2"
            side="top"
            aria-label="Kinds of markers"
          >
            <KindSwitches kinds={SWITCHED_KINDS} hidden={marks.hidden} onChange={marks.setHidden} />
          </Popover.Content>
        </Popover.Portal>
      </Popover.Root>
    </div>
  );
}

function Failure({ className }: { className: string }) {
  const failure = useTape((state) => state.failure);
  return failure === null ? null : <span className={`text-bad ${className}`}>{failure}</span>;
}

function Moment() {
  const { tape } = usePanel();
  const past = usePast();
  const isScrolled = useTape(({ range }) => range.to !== null);
  const hasLive = useTape((state) => state.hasLive);
  const goLive = (
    <Hint text="Return to the live cluster (Esc)">
      <Button size="small" kind="primary" onClick={() => tape.live()}>
        {past === null ? 'Scroll to now' : 'Back to live'}
      </Button>
    </Hint>
  );
  if (past === null) return isScrolled ? goLive : null;
  return (
    <div className="timeline-moment" data-testid="moment">
      {hasLive ? goLive : null}
      <span className="font-semibold text-accent">{past.clock}</span>
      <span className="max-w-56 min-w-20 truncate text-dim" title={past.when}>
        {past.when}
      </span>
    </div>
  );
}

function Speed() {
  const { tape } = usePanel();
  const speed = useTape((state) => state.speed);
  const entries = SPEEDS.map((each) => ({
    ...({ kind: 'item', label: `${each} ×` } as const),
    ...(each === 1 ? { hint: 'real time' } : {}),
    onSelect: () => tape.store.setState({ speed: each }),
  }));
  return (
    <MenuButton label="Speed" entries={entries}>
      <Button size="small" kind="quiet" aria-label={`Speed: ${speed} ×`} className="min-w-14">
        {speed} ×
      </Button>
    </MenuButton>
  );
}
