// The logs of all nodes as rows of cells, aligned by index. They show which entries are replicated, committed, in conflict or
// compacted.
import { type KeyboardEvent, type MouseEvent, useMemo, useState } from 'react';
import { isInside } from '../../components/is-inside.ts';
import { useCanvas } from '../../components/use-canvas.ts';
import { useSize } from '../../components/use-size.ts';
import { useWheel } from '../../components/use-wheel.ts';
import { briefName, nodeName } from '../../model/text/appearance.ts';
import { count, UNKNOWN } from '../../model/text/format.ts';
import { EntryPopover } from './entry-popover.tsx';
import { LogFoot } from './log-foot.tsx';
import { type CellGrid, gridFor } from './log-window.ts';
import { entryWords, type Logs, termColours } from './node-logs.ts';
import { type Chosen, paintLog, RULER_PX } from './paint-log.ts';
import { type LogView, useLogWindow } from './use-log-window.ts';
import { useHasLogs, useLogs } from './use-logs.ts';

/** Nothing for nodes that tell nothing about their logs. */
export function LogCells() {
  return useHasLogs() ? <LogsOfNodes /> : null;
}

function LogsOfNodes() {
  const logs = useLogs();
  const colours = useMemo(() => termColours(logs), [logs]);
  const { ref, size } = useSize<HTMLDivElement>();
  const grid = useMemo(() => gridFor(size.width), [size.width]);
  const view = useLogWindow(logs, grid);
  const [isOpen, setOpen] = useState(false);
  const rowHeight = rowHeightOf(logs.nodes.length);
  const namedEvery = Math.ceil(10 / rowHeight);
  const height = RULER_PX + logs.nodes.length * rowHeight + 2;
  const canvas = useCanvas({ width: size.width, height }, (brush, colour) =>
    paintLog(brush, colour, { ...view, logs, grid, rowHeight, termColours: colours }),
  );
  useWheel(ref, (event, element) => onWheel(event, element, { view, grid }));
  const close = () => {
    setOpen(false);
    view.unchoose();
  };
  return (
    <section className="log" aria-label="Log of every node" data-testid="log">
      <div className="log-rows">
        <ul className="log-names">
          {logs.nodes
            .filter((_, row) => row % namedEvery === 0)
            .map(({ nodeId, lastIndex }) => (
              <li key={nodeId} style={{ height: rowHeight * namedEvery - 2, marginBottom: 2 }}>
                <b title={nodeName(nodeId)}>{briefName(nodeId)}</b>{' '}
                <span className="text-dim">{lastIndex === 0 ? UNKNOWN : `to ${count(lastIndex)}`}</span>
              </li>
            ))}
        </ul>
        <div
          ref={ref}
          className="log-cells"
          style={{ height }}
          role="slider"
          tabIndex={0}
          aria-label="Entry"
          aria-valuemin={1}
          aria-valuemax={view.ends.lastIndex}
          aria-valuenow={view.chosen?.index ?? view.ends.lastIndex}
          aria-valuetext={view.chosen === null ? 'none chosen' : entryWords(logs, view.chosen)}
          onKeyDown={(event) => onKey(event, { view, logs, grid, open: () => setOpen(true) })}
          onClick={(event) => {
            if (!isInside(event)) return;
            const hit = cellAt(event, { view, logs, grid, rowHeight });
            if (hit === null) return close();
            // A cell of many entries shows them first.
            if (view.window.entriesPerCell > 1) return view.goTo(hit);
            view.choose(hit);
            setOpen(true);
          }}
        >
          <canvas ref={canvas} style={{ width: size.width, height }} />
          {view.chosen === null ? null : (
            <EntryPopover
              logs={logs}
              grid={grid}
              chosen={view.chosen}
              window={view.window}
              isOpen={isOpen}
              onClose={close}
            />
          )}
        </div>
      </div>
      <LogFoot logs={logs} view={view} grid={grid} colours={colours} onGoTo={() => setOpen(true)} />
    </section>
  );
}

/** Recordings may have many nodes, and the rest of the window needs its room. Pixels. */
function rowHeightOf(nodes: number): number {
  return nodes <= 3 ? 20 : nodes <= 5 ? 15 : Math.max(3, Math.min(11, Math.floor(110 / nodes)));
}

interface Hit {
  view: LogView;
  logs: Logs;
  grid: CellGrid;
}

/** The entry under the pointer, if the node has one there. */
function cellAt(
  event: MouseEvent<HTMLElement>,
  { view: { window }, logs, grid, rowHeight }: Hit & { rowHeight: number },
): Chosen | null {
  const box = event.currentTarget.getBoundingClientRect();
  const log = logs.nodes[Math.floor((event.clientY - box.top - RULER_PX) / rowHeight)];
  const cells = window.from / window.entriesPerCell + (event.clientX - box.left) / grid.pitch;
  const first = Math.floor(cells) * window.entriesPerCell;
  if (log === undefined || first > log.lastIndex || first + window.entriesPerCell <= log.firstIndex)
    return null;
  return { nodeId: log.nodeId, index: Math.max(first, log.firstIndex) };
}

function onKey(event: KeyboardEvent, { view, logs, grid, open }: Hit & { open: () => void }): void {
  const { chosen, choose, window, ends } = view;
  const ids = logs.nodes.map(({ nodeId }) => nodeId);
  const nodeId = chosen?.nodeId ?? ids[0];
  if (nodeId === undefined || event.target !== event.currentTarget) return;
  const along = (cells: number) =>
    choose({
      nodeId,
      index: chosen === null ? ends.lastIndex : chosen.index + cells * window.entriesPerCell,
    });
  const across = (rows: number) =>
    choose({
      nodeId: ids[Math.min(ids.length - 1, Math.max(0, ids.indexOf(nodeId) + rows))] ?? nodeId,
      index: chosen?.index ?? ends.lastIndex,
    });
  const moves: Record<string, () => void> = {
    ArrowLeft: () => along(-1),
    ArrowRight: () => along(1),
    ArrowUp: () => across(-1),
    ArrowDown: () => across(1),
    PageUp: () => along(-grid.columns),
    PageDown: () => along(grid.columns),
    Home: () => choose({ nodeId, index: ends.firstIndex }),
    End: () => view.follow(),
  };
  if (chosen !== null) {
    moves.Enter = open;
    moves.Escape = () => view.unchoose();
  }
  const move = moves[event.key];
  if (move === undefined) return;
  event.preventDefault();
  move();
}

const WHEEL_CELLS = 0.05;

function onWheel(event: WheelEvent, element: HTMLElement, { view, grid }: Pick<Hit, 'view' | 'grid'>): void {
  const box = element.getBoundingClientRect();
  // A pinch arrives as a wheel with Ctrl.
  if (event.ctrlKey) view.zoom(event.deltaY > 0 ? 1 : -1, (event.clientX - box.left) / box.width);
  else view.scroll((event.deltaX || event.deltaY) * (event.deltaX === 0 ? WHEEL_CELLS : 1 / grid.pitch));
}
