// The line under the cells: what their colours mean, what is committed, what one node has alone, and the way to any
// entry.
import { ChevronsRight } from 'lucide-react';
import { Button } from '../../components/button.tsx';
import { count } from '../../model/text/format.ts';
import { useView } from '../../store/panel-context.tsx';
import { IndexField } from './index-field.tsx';
import type { CellGrid } from './log-window.ts';
import { isCommitted, type Logs, loneWords, partsOf, termColour } from './node-logs.ts';
import type { LogView } from './use-log-window.ts';

/** Of one colour: there are fewer colours than terms. */
const TERMS_MAX = 3;

export interface LogFootProps {
  logs: Logs;
  view: LogView;
  grid: CellGrid;
  colours: ReadonlyMap<number, number>;
  onGoTo: () => void;
}

export function LogFoot({ logs, view, grid, colours, onGoTo }: LogFootProps) {
  const { from, entriesPerCell } = view.window;
  const to = from + grid.columns * entriesPerCell;
  const parts = logs.nodes.flatMap((log) => partsOf(log, { from: Math.max(1, from), to }));
  const terms = [...new Set(parts.map(({ term }) => term))].sort((a, b) => a - b);
  const legend = [...new Set(terms.map((term) => termColour(colours, term)))].map((colour) => ({
    colour,
    alike: terms.filter((term) => termColour(colours, term) === colour),
  }));
  const hasTerms = logs.nodes.some((log) => log.runs.some(({ term }) => term !== 0));
  const hasSnapshot = logs.nodes.some(({ firstIndex }) => firstIndex > Math.max(1, from));
  const hasEdge = logs.nodes.some(
    ({ firstIndex, snapshotIndex }) => Math.max(firstIndex, from) <= snapshotIndex && snapshotIndex <= to,
  );
  const mayBeMore =
    logs.commitIndex > 0 &&
    logs.nodes.some(
      (log) => log.lastIndex > logs.commitIndex && isCommitted(logs, log, logs.commitIndex + 1) === null,
    );
  const alone = useView((state) => loneWords(state, logs).join(' · '));
  return (
    <div className="log-foot">
      <span className="log-legend">
        {hasSnapshot ? <span className="log-snapshot">snapshot</span> : null}
        {hasEdge ? <span className="log-snapshot-edge">snapshot up to here</span> : null}
        {legend.map(({ colour, alike }) => (
          <span key={colour} className="log-term" style={{ ['--term' as string]: `var(${colour})` }}>
            {alike[0] !== 0 ? termsWords(alike) : hasTerms ? 'older terms' : 'terms not told'}
          </span>
        ))}
      </span>
      {entriesPerCell === 1 ? null : <span>{count(entriesPerCell)} entries a cell</span>}
      <span className="log-committed ml-auto text-text">
        {logs.commitIndex === 0 ? 'no commit known' : `committed up to ${count(logs.commitIndex)}`}
        {mayBeMore ? ' at least' : ''}
      </span>
      {alone === '' ? null : <span className="min-w-0 truncate">{alone}</span>}
      {view.isFollowing ? null : (
        <Button size="small" kind="quiet" onClick={view.follow}>
          <ChevronsRight size={13} /> Newest
        </Button>
      )}
      <GoTo logs={logs} view={view} onGoTo={onGoTo} />
    </div>
  );
}

function termsWords(terms: readonly number[]): string {
  if (terms.length === 1) return `term ${terms[0]}`;
  return `terms ${terms.length > TERMS_MAX ? '… ' : ''}${terms.slice(-TERMS_MAX).join(', ')}`;
}

function GoTo({ logs, view, onGoTo }: Pick<LogFootProps, 'logs' | 'view' | 'onGoTo'>) {
  const goTo = (index: number) => {
    const holders = logs.nodes.filter(
      ({ firstIndex, lastIndex }) => firstIndex <= index && index <= lastIndex,
    );
    const holder = holders.find((log) => isCommitted(logs, log, index)) ?? holders[0];
    const nodeId = (holder ?? logs.nodes[0])?.nodeId;
    if (nodeId === undefined) return;
    view.goTo({ nodeId, index });
    onGoTo();
  };
  return <IndexField label="Go to entry" onIndex={goTo} />;
}
