// Holds the strip's visible range and selected entry. The range follows the end of the log unless an entry is selected.
import { useEffect, useRef, useState } from 'react';
import { useInterface, useTape, useView } from '../../store/panel-context.tsx';
import { latestResult } from '../results/latest-result.ts';
import {
  type CellGrid,
  foldedAfter,
  followScale,
  followWindow,
  type LogWindow,
  revealing,
  STEP_CELLS,
  windowAround,
} from './log-window.ts';
import { endsOf, type Logs } from './node-logs.ts';
import type { Chosen } from './paint-log.ts';
import { useLogFocus } from './use-log-focus.ts';

export type LogView = ReturnType<typeof useLogWindow>;

export function useLogWindow(logs: Logs, grid: CellGrid) {
  const [stay, setStay] = useState<LogWindow | null>(null);
  const [chosen, setChosen] = useState<Chosen | null>(null);
  const recording = useTape((state) => state.recording);
  const replays = useTape((state) => state.replays);
  const clusterId = useView((view) => view.clusterId);
  const lessonTitle = useView((view) => view.lesson?.title);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each of these changes makes the end of the log relevant again.
  useEffect(() => {
    setStay(null);
    setChosen(null);
  }, [recording, clusterId, replays, lessonTitle]);
  const entriesPerCell = useFollowScale(grid);
  const ends = endsOf(logs);
  // In the past the log may not reach so far yet.
  const isThere = stay !== null && stay.from <= ends.lastIndex;
  const end = followWindow(ends.lastIndex, entriesPerCell, grid);
  const cutIndex = useTruncation();
  const focus = useLogFocus(logs) ?? cutIndex;
  const isOutOfSight =
    focus !== null && (focus < end.from || (focus !== cutIndex && focus < end.from + STEP_CELLS));
  const boundary = useTermBoundary(logs);
  const folded = boundary === undefined || focus !== null ? end : foldedAfter(boundary, end, grid);
  const around = isOutOfSight ? windowAround(focus, grid) : folded;
  const followed = { ...around, from: Math.max(0, around.from) };
  const window = isThere ? stay : followed;
  const choose = (next: Chosen) => {
    const index = Math.min(ends.lastIndex, Math.max(1, next.index));
    setChosen({ ...next, index });
    setStay(
      window.entriesPerCell > 1 || window.fold ? windowAround(index, grid) : revealing(window, index, grid),
    );
  };
  const follow = () => {
    setChosen(null);
    setStay(null);
  };
  return { window, ends, chosen, choose, follow };
}

/** Returns the first index of the term that the shown result's failover began, until every log has compacted it. */
function useTermBoundary({ nodes }: Logs): number | undefined {
  const dismissedKey = useInterface((state) => state.dismissedResult);
  const term = useView((view) => {
    const result = latestResult(view);
    return result?.key === dismissedKey ? undefined : result?.gap?.toTerm;
  });
  return nodes.flatMap(({ runs }) => runs.slice(1)).find((run) => run.term === term)?.first;
}

/** So long before and after a log is cut back, that place is shown. */
const TRUNCATION_MS = 50;
/** At a higher speed it would only flash. */
const TRUNCATION_SPEED_MAX = 0.1;

/** The first index that a node removes at about the past moment that is shown; null when none does. */
function useTruncation(): number | null {
  return useTape(({ at, plays, speed, outline }) => {
    if (at === null || (plays && speed > TRUNCATION_SPEED_MAX)) return null;
    for (const mark of outline?.marks ?? []) {
      const isNear = Math.abs(mark.at - at) <= TRUNCATION_MS;
      if (isNear && mark.source === 'node' && mark.event.type === 'logTruncated') return mark.event.fromIndex;
    }
    return null;
  });
}

/** Returns the number of entries per cell at which the log can be followed at the current write rate and playback speed. */
function useFollowScale(grid: CellGrid): number {
  const speed = useTape((state) => (state.at === null ? 1 : state.plays ? state.speed : 0));
  const previous = useRef(1);
  previous.current = useView(({ samples }) =>
    followScale((samples.at(-1)?.writesPerSecond ?? 0) * speed, grid, previous.current),
  );
  return previous.current;
}
