// The logs of all nodes as rows of cells, aligned by index. They show which entries are replicated, committed, in conflict or
// compacted.
import { type KeyboardEvent, type MouseEvent, useMemo, useState } from 'react';
import { useCanvas } from '../../components/use-canvas.ts';
import { useSize } from '../../components/use-size.ts';
import { briefName, nodeName } from '../../model/text/appearance.ts';
import { count, UNKNOWN } from '../../model/text/format.ts';
import { RISK_EXPLANATIONS, riskCaption } from './durability.ts';
import { EntryDetails } from './entry-details.tsx';
import { type CellGrid, cellOf, entryAt, gridFor } from './log-window.ts';
import { entryWords, isCommitted, type Logs, termColours } from './node-logs.ts';
import { type Chosen, paintLog, RULER_PX } from './paint-log.ts';
import { type LogView, useLogWindow } from './use-log-window.ts';
import { type ShownLogs, useHasLogs, useLogs } from './use-logs.ts';

/** The height of the ruler, and of the padding and border in log.css. */
const FRAME_PX = RULER_PX + 8;

/** Renders nothing if the nodes do not report their logs. The rows grow towards a strip of `fillHeight` pixels. */
export function LogCells({ fillHeight = 0 }: { fillHeight?: number }) {
  return useHasLogs() ? <LogsOfNodes fillHeight={fillHeight} /> : null;
}

function LogsOfNodes({ fillHeight }: { fillHeight: number }) {
  const logs = useLogs();
  const colours = useMemo(() => termColours(logs), [logs]);
  const { ref, size } = useSize<HTMLDivElement>();
  const grid = useMemo(() => gridFor(size.width), [size.width]);
  const view = useLogWindow(logs, grid);
  const [isOpen, setOpen] = useState(false);
  const rowHeight = rowHeightOf(logs.nodeIds.length, fillHeight);
  const namedEvery = Math.ceil(10 / rowHeight);
  const height = RULER_PX + logs.nodeIds.length * rowHeight + 2;
  const head = useSize<HTMLDivElement>();
  const rulerWidth = size.width - head.size.width;
  const from = entryAt(0, view.window);
  const canvas = useCanvas({ width: size.width, height }, (brush, colour) =>
    paintLog(brush, colour, { ...view, logs, grid, rowHeight, rulerWidth, termColours: colours }),
  );
  const close = () => {
    setOpen(false);
    view.follow();
  };
  return (
    <section className="log" aria-label="Logs of all nodes" data-testid="log">
      <ul className="log-names">
        {logs.nodeIds
          .filter((_, row) => row % namedEvery === 0)
          .map((nodeId) => (
            <li key={nodeId} style={{ height: rowHeight * namedEvery }}>
              <b title={nodeName(nodeId)}>{briefName(nodeId)}</b>
              <span className="sr-only">: {rowText(logs, nodeId)}</span>
            </li>
          ))}
      </ul>
      <div
        ref={ref}
        className="log-cells"
        style={{ height }}
        title={`Entries from ${count(Math.max(1, from))}, ${count(view.window.entriesPerCell)} per cell`}
        role="slider"
        tabIndex={0}
        aria-label="Entry"
        aria-valuemin={1}
        aria-valuemax={view.ends.lastIndex}
        aria-valuenow={view.chosen?.index ?? view.ends.lastIndex}
        aria-valuetext={view.chosen === null ? 'No entry selected' : entryWords(logs, view.chosen)}
        onKeyDown={(event) => onKey(event, { view, logs, grid, open: () => setOpen(true), close })}
        onClick={(event) => {
          const hit = cellAt(event, { view, logs, grid, rowHeight });
          if (hit === null) return close();
          view.choose(hit);
          setOpen(true);
        }}
      >
        <canvas ref={canvas} style={{ width: size.width, height }} />
        <div ref={head.ref} className="log-head">
          <Captions logs={logs} />
          <span className="log-commit">committed: {commitText(logs)}</span>
        </div>
        {logs.nodeIds.map((nodeId, row) => {
          const note = namedEvery === 1 ? rowNote(logs, nodeId, from) : null;
          const place = { top: RULER_PX + row * rowHeight, lineHeight: `${rowHeight - 2}px` };
          return note === null ? null : (
            <span key={nodeId} className="log-note" style={place}>
              {note}
            </span>
          );
        })}
      </div>
      {isOpen && view.chosen !== null ? (
        <EntryDetails logs={logs} chosen={view.chosen} onClose={close} />
      ) : null}
    </section>
  );
}

function commitText(logs: Logs): string {
  const { nodes, commitIndex } = logs;
  const mayBeHigher = nodes.some(
    (log) => log.lastIndex > commitIndex && isCommitted(logs, log, commitIndex + 1) === null,
  );
  return commitIndex === 0 ? UNKNOWN : `${mayBeHigher ? '≥ ' : ''}${count(commitIndex)}`;
}

/** Describes the entries that are at risk. Each caption has a sample of its pattern, and so serves as the legend. */
function Captions({ logs }: { logs: ShownLogs }) {
  const risks = logs.nodes.flatMap((log) => log.risks.map((risk) => ({ log, risk })));
  if (risks.length === 0 && logs.unreplicated === '') return null;
  return (
    <span className="log-captions" data-testid="log-captions">
      {risks.map(({ log, risk }) => (
        <span
          key={`${log.nodeId} ${risk.kind} ${risk.first}`}
          title={`${riskCaption(log, risk)}. ${RISK_EXPLANATIONS[risk.kind]}`}
        >
          <i className="log-swatch" data-risk={risk.kind} />
          {riskCaption(log, risk)}
        </span>
      ))}
      {logs.unreplicated === '' ? null : <span title={logs.unreplicated}>{logs.unreplicated}</span>}
    </span>
  );
}

/** Returns the row height in pixels. Rows shrink with the number of nodes, so that the election keeps its space. */
function rowHeightOf(nodes: number, fillHeight = 0): number {
  const heightMin = nodes <= 3 ? 16 : Math.max(3, Math.min(11, Math.floor(77 / nodes)));
  return Math.max(heightMin, Math.min(40, Math.floor((fillHeight - FRAME_PX) / nodes)));
}

export function logStripHeight(nodes: number): number {
  return FRAME_PX + nodes * rowHeightOf(nodes);
}

function rowText({ nodes }: Logs, nodeId: number): string {
  const log = nodes.find((other) => other.nodeId === nodeId);
  if (log === undefined) return 'log unknown';
  return [`last index ${count(log.lastIndex)}`, ...log.risks.map((risk) => riskCaption(log, risk))].join(
    '. ',
  );
}

/** Explains a row that has no entry in the visible range. Returns null for other rows. */
function rowNote(logs: Logs, nodeId: number, from: number): string | null {
  const log = logs.nodes.find((other) => other.nodeId === nodeId);
  if (log === undefined) return 'Waiting for the node to report its log';
  if (log.risks.some(({ kind, last }) => kind === 'repairing' && last >= from)) return null;
  if (log.lastIndex === 0) return 'Empty log';
  return log.lastIndex >= from ? null : `ends at ${count(log.lastIndex)}`;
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
  const zoom = event.currentTarget.currentCSSZoom || 1;
  const nodeId = logs.nodeIds[Math.floor(((event.clientY - box.top) / zoom - RULER_PX) / rowHeight)];
  const log = logs.nodes.find((other) => other.nodeId === nodeId);
  const column = Math.floor((event.clientX - box.left) / zoom / grid.pitch);
  const { first, last } = cellOf(entryAt(column, window), window);
  if (log === undefined || first > log.lastIndex || last < log.firstIndex) return null;
  return { nodeId: log.nodeId, index: Math.max(first, log.firstIndex) };
}

function onKey(
  event: KeyboardEvent,
  { view, logs, grid, open, close }: Hit & { open: () => void; close: () => void },
): void {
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
    End: close,
  };
  if (chosen !== null) {
    moves.Enter = open;
    moves.Escape = close;
  }
  const move = moves[event.key];
  if (move === undefined) return;
  event.preventDefault();
  move();
}
