// Over the strips: which moment is shown, how it goes on, and which marks there are.
import { ChevronLeft, ChevronRight, History, Pause, Play, RotateCcw } from 'lucide-react';
import { useId } from 'react';
import { Button, IconButton } from '../../components/button.tsx';
import { emptiedByEscape } from '../../components/emptied-by-escape.ts';
import { Hint } from '../../components/hint.tsx';
import { MenuButton } from '../../components/menu.tsx';
import { usePast } from '../../components/use-past.ts';
import { milliseconds } from '../../model/text/format.ts';
import { useCluster, usePanel, useTape } from '../../store/panel-context.tsx';
import { SPEEDS } from '../../store/tape-cursor.ts';
import { RecordingsMenu } from '../recordings/recordings-menu.tsx';
import { focusTimeline } from './focus-timeline.ts';
import { togglePlay } from './timeline-keys.ts';
import type { Marks } from './use-marks.ts';

export function TimelineHead({ marks }: { marks: Marks }) {
  const { tape } = usePanel();
  const step = (direction: 1 | -1) => tape.step(direction, marks.fits);
  return (
    <div className="timeline-head">
      <Moment />
      <div className="flex items-center gap-0.5">
        <IconButton
          {...{ kind: 'quiet', size: 'small', name: 'Previous mark', hint: 'Previous mark (,)' }}
          icon={<ChevronLeft size={15} />}
          onClick={() => step(-1)}
        />
        <PlayButton />
        <Speed />
        <IconButton
          {...{ kind: 'quiet', size: 'small', name: 'Next mark', hint: 'Next mark (.)' }}
          icon={<ChevronRight size={15} />}
          onClick={() => step(1)}
        />
      </div>
      <Again />
      <Filter marks={marks} />
      <RecordingsMenu />
    </div>
  );
}

function Moment() {
  const { tape } = usePanel();
  const past = usePast();
  const failure = useTape((state) => state.failure);
  const isMovedAway = useTape(({ range }) => range.to !== null);
  const hasLive = useTape((state) => state.hasLive);
  const isLost = useCluster(({ connection }) => connection.state === 'lost');
  if (past === null) {
    return (
      <p className="timeline-moment" data-testid="moment">
        <span aria-hidden="true" className={`size-2 rounded-full ${isLost ? 'bg-bad' : 'bg-good'}`} />
        <span className={`font-semibold ${isLost ? 'text-bad' : 'text-good'}`}>
          {isLost ? 'No connection' : 'Live'}
        </span>
        {isMovedAway ? (
          <Hint text="The strips show an earlier time. To now (Esc)">
            <Button size="small" onClick={() => tape.live()}>
              To now
            </Button>
          </Hint>
        ) : null}
        {failure === null ? null : <span className="truncate text-bad">{failure}</span>}
      </p>
    );
  }
  return (
    <div className="timeline-moment" data-testid="moment">
      <History size={14} className="shrink-0 text-accent" aria-hidden="true" />
      <span className="font-semibold text-accent">{past.clock}</span>
      <span className="max-w-56 min-w-20 truncate text-dim" title={past.when}>
        {past.when}
      </span>
      {hasLive ? (
        <Hint text="Back to what happens now (Esc)">
          <Button size="small" kind="primary" onClick={() => tape.live()}>
            Live
          </Button>
        </Hint>
      ) : null}
      {failure === null ? null : <span className="truncate text-bad">{failure}</span>}
    </div>
  );
}

function PlayButton() {
  const { tape } = usePanel();
  const goesOn = useTape(({ at, plays }) => at === null || plays);
  return (
    <IconButton
      {...{ kind: 'quiet', size: 'small', name: goesOn ? 'Stand still' : 'Play' }}
      hint={goesOn ? 'Stand still (Space)' : 'Play (Space)'}
      icon={goesOn ? <Pause size={14} /> : <Play size={14} />}
      onClick={() => togglePlay(tape)}
    />
  );
}

function Speed() {
  const { tape } = usePanel();
  const speed = useTape((state) => state.speed);
  const entries = SPEEDS.map((each) => ({
    ...({ kind: 'item', label: `${each} ×` } as const),
    ...(each === 1 ? { hint: 'as it happened' } : {}),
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

/** Replays the last failover in slow motion. */
function Again() {
  const { tape } = usePanel();
  const gap = useTape(({ outline, at }) => {
    const over = outline?.gaps.filter(({ to }) => to !== null) ?? [];
    return over.findLast(({ from }) => at === null || from <= at + 1000) ?? over[0];
  });
  if (gap === undefined || gap.to === null) return null;
  return (
    <Hint text="Shows what happened while clients could not write, so slowly that it can be followed">
      <Button
        size="small"
        onClick={() => {
          void tape.replayFailover(gap);
          focusTimeline();
        }}
      >
        <RotateCcw size={13} /> Show the failover slowly
        <span className="text-faint">{milliseconds(gap.to - gap.from)}</span>
      </Button>
    </Hint>
  );
}

function Filter({ marks }: { marks: Marks }) {
  const { condition, mistake, fitting } = marks;
  const wordsId = useId();
  return (
    <div className="group relative flex min-w-0 flex-1 items-center justify-end gap-2">
      <span
        id={wordsId}
        role="status"
        className={
          mistake === null
            ? 'shrink-0 text-small text-faint'
            : 'tooltip absolute right-0 bottom-full mb-1 hidden w-max text-bad group-focus-within:block'
        }
      >
        {mistake ?? (condition === '' ? '' : `${fitting.length} ${fitting.length === 1 ? 'mark' : 'marks'}`)}
      </span>
      <input
        className="field timeline-filter"
        aria-label="Marks where"
        maxLength={1000}
        aria-describedby={wordsId}
        aria-invalid={mistake !== null}
        placeholder="Marks where: term > 4 and role = leader"
        title="election, process, fault, log, members, you; term, node, role; and, or, not"
        spellCheck={false}
        value={condition}
        onChange={(event) => marks.setCondition(event.target.value)}
        {...emptiedByEscape(condition, marks.setCondition)}
      />
    </div>
  );
}
