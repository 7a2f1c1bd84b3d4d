// Draws one node of the logs: its name, its runs of entries, and the entries that it lacks.
import type { ReactNode } from 'react';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { LogLayout, LogRow, LogRun } from '../../../drawings/logs/log-columns.ts';
import { contains } from '../../../drawings/logs/log-differences.ts';
import type { Chosen } from '../../../drawings/logs/node-logs.ts';
import { useView } from '../../hooks/panel-context.tsx';
import { APPEARANCE_STYLES, appearanceOf, briefName, nodeName } from '../../model/text/appearance.ts';
import { count } from '../../model/text/format.ts';
import { RISK_EXPLANATIONS } from './entry-text.ts';
import { entriesText, replacedText, runText } from './logs-text.ts';
import { termColour } from './term-colours.ts';

/** The grid line at which the entries begin, after the node's name. */
export const FIRST_COLUMN = 2;

const STATES: Readonly<Record<LogRun['state'], string>> = {
  snapshot: 'compacted',
  committed: 'committed',
  uncommitted: 'not known to be committed',
  doomed: 'will be replaced',
};

export function NodeLabel({ nodeId, isPartitioned }: { nodeId: NodeId; isPartitioned: boolean }): ReactNode {
  const { word, colour } = useView(({ nodes }) => {
    const node = nodes.find(({ process }) => process.nodeId === nodeId);
    return APPEARANCE_STYLES[node === undefined ? 'outside' : appearanceOf(node)];
  });
  return (
    <span className="logs-name" style={{ gridColumn: 1 }} title={`${nodeName(nodeId)}: ${word}`}>
      <b>{briefName(nodeId)}</b>{' '}
      <span style={{ color: isPartitioned ? 'var(--warn)' : colour }}>
        {isPartitioned ? 'partitioned' : word.toLowerCase()}
      </span>
    </span>
  );
}

interface NodeRunsProps {
  row: LogRow;
  layout: LogLayout;
  colours: ReadonlyMap<number, number>;
  /** The selected index, if it is on this node. */
  selected: number | null;
  onOpen: (entry: Chosen) => void;
}

export function NodeRuns({ row, layout, colours, selected, onOpen }: NodeRunsProps): ReactNode {
  const { log, runs } = row;
  const { columns, committedColumns } = layout;
  // The commit line skips a log that holds other entries than the committed ones.
  const hasCommitLine = runs.every(
    ({ column, last }) => column >= committedColumns || last <= log.committedUpTo,
  );
  return (
    <>
      {runs.map((run) => (
        // biome-ignore lint/a11y: the enclosing slider handles the keys, and must not contain a control.
        <div
          key={run.column}
          className="logs-run"
          title={`${runText(run, row)}: ${entriesText(run)}, ${STATES[run.state]}. ${run.risk ? RISK_EXPLANATIONS[run.risk] : ''}`}
          data-selected={selected !== null && contains(run, selected)}
          data-state={run.state}
          data-compacted={run.hasSnapshot}
          data-risk={run.risk}
          data-write={run.write !== undefined}
          style={{
            gridColumn: `${FIRST_COLUMN + run.column} / span ${run.span}`,
            ['--term' as string]: `var(${termColour(colours, run.terms.length === 1 ? (run.terms[0] ?? 0) : 0)})`,
          }}
          onClick={() => onOpen({ nodeId: log.nodeId, index: run.last })}
        >
          <span>
            {run.column === columns.length ? `+${count(run.last - run.first + 1)}` : runText(run, row)}
          </span>
          {run.replaced ? (
            <>
              , replacing <s>{replacedText(run.replaced, run)}</s>
            </>
          ) : null}
        </div>
      ))}
      <Gap row={row} layout={layout} />
      {hasCommitLine ? (
        <i className="logs-commit" style={{ gridColumn: FIRST_COLUMN + committedColumns - 1 }} />
      ) : null}
    </>
  );
}

/** Draws the committed entries that the node lacks. They are counted in the last column if they have no other. */
function Gap({
  row: { log, gap, hasLag },
  layout: { columns, committedColumns },
}: Pick<NodeRunsProps, 'row' | 'layout'>): ReactNode {
  const missing = (columns[committedColumns - 1]?.last ?? 0) - log.lastIndex;
  if (missing <= 0) return null;
  const start = columns.filter(({ first }) => first <= log.lastIndex).length;
  const isRepairing = log.risks.some(({ kind }) => kind === 'repairing');
  const isCounted = gap === null || isRepairing || !hasLag;
  if (gap === null || start === committedColumns) {
    return (
      <span
        className="logs-note"
        style={{ gridColumn: -2 }}
        title="Committed entries that this node has not reported yet"
      >
        {isCounted ? `−${count(missing)}` : 'missing'}
      </span>
    );
  }
  const text = isCounted ? `${count(missing)} ${isRepairing ? 'awaiting repair' : 'missing'}` : 'missing';
  return (
    <span
      className="logs-gap"
      data-repairing={isRepairing}
      title={`${text}: ${entriesText(gap)}. ${isRepairing ? RISK_EXPLANATIONS.repairing : ''}`}
      style={{ gridColumn: `${FIRST_COLUMN + start} / ${FIRST_COLUMN + committedColumns}` }}
    >
      <span className="truncate">{text}</span>
    </span>
  );
}
