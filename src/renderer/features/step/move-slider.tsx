// The slider over the moves of a sandbox, with markers for elections, commits and violations.
import { type KeyboardEvent, useEffect, useRef, useState } from 'react';
import { useActions, useMode, usePanel } from '../../hooks/panel-context.tsx';
import { useReplayProgress } from '../../hooks/use-replay-progress.ts';
import { count } from '../../model/text/format.ts';
import { motionEnded } from '../../store/motion-store.ts';
import { pause } from '../../store/play-store.ts';
import { adjacentMarker, type History, MARKER_NAMES, shareOf, visibleMarkers } from './move-markers.ts';
import './move-slider.css';

/** A pointer within this distance of a marker selects the marker's move. */
const SNAP_PX = 5;

export function MoveSlider({ position, history }: { position: number; history: History }) {
  const { floor, total } = history;
  const isPast = useMode().time === 'past';
  const [target, jump] = useJump();
  const isPointing = useRef(false);
  const value = Math.min(total, target ?? position);
  const markers = visibleMarkers(history);
  const text = `Move ${count(value)} of ${count(total)}`;
  const events = history.markers.filter(({ move }) => move === value).map(({ kind }) => kind);
  const select = ({ valueAsNumber, clientWidth }: HTMLInputElement): void => {
    const distance = (move: number) => (Math.abs(move - valueAsNumber) * clientWidth) / (total - floor);
    const canSnap = isPointing.current && valueAsNumber > floor && valueAsNumber < total;
    const near = canSnap ? markers.map(({ move }) => move).filter((move) => distance(move) <= SNAP_PX) : [];
    jump(near.sort((left, right) => distance(left) - distance(right))[0] ?? valueAsNumber);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    isPointing.current = false;
    if (event.key !== 'PageUp' && event.key !== 'PageDown') return;
    event.preventDefault();
    jump(adjacentMarker(history, value, event.key === 'PageUp'));
  };
  return (
    <div className="move-slider" data-testid="move-slider">
      <div className="move-track" style={{ ['--share' as string]: shareOf(value, history) }}>
        {markers.map(({ move, kind }) => (
          <i key={move} data-marker={kind} style={{ ['--share' as string]: shareOf(move, history) }} />
        ))}
        <input
          type="range"
          aria-label="Move"
          aria-valuetext={[text, ...new Set(events)].join(', ')}
          title="Jump to a move. Page Up and Page Down go to the next and the previous marker."
          min={floor}
          max={total}
          value={value}
          disabled={isPast || total === floor}
          onPointerDown={() => {
            isPointing.current = true;
            pause();
          }}
          onKeyDown={onKeyDown}
          onChange={(event) => select(event.target)}
        />
      </div>
      <span className="move-position" data-testid="move-count">
        {text}
      </span>
      <Legend />
    </div>
  );
}

/** While the nodes catch up with a jump, their progress replaces the legend. */
function Legend() {
  const { cluster } = usePanel();
  const [jumps, setJumps] = useState(0);
  useEffect(() => cluster.onJump(() => setJumps((before) => before + 1)), [cluster]);
  const progress = useReplayProgress(jumps);
  return (
    <span className="move-legend" data-busy={progress !== null}>
      {progress === null
        ? Object.entries(MARKER_NAMES).map(([kind, name]) => (
            <span key={kind}>
              <i data-marker={kind} /> {name}
            </span>
          ))
        : `Replaying ${count(progress.done)} of ${count(progress.total)}`}
    </span>
  );
}

/** Returns the selected move until it is shown, and its setter. One jump is in flight, and the latest target wins. */
function useJump(): [number | null, (move: number) => void] {
  const { perform } = useActions();
  const [target, setTarget] = useState<number | null>(null);
  const latest = useRef<number | null>(null);
  const jump = async (move: number): Promise<void> => {
    const isBusy = latest.current !== null;
    pause();
    latest.current = move;
    setTarget(move);
    if (isBusy) return;
    let sent: number | null = null;
    while (sent !== latest.current) {
      sent = latest.current;
      if (!(await perform({ type: 'jump', move: sent }))) break;
      await motionEnded();
    }
    latest.current = null;
    setTarget(null);
  };
  return [target, (move) => void jump(move)];
}
