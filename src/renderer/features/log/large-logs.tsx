// The logs of a sandbox, drawn as in the figures of the Raft paper.
import { type KeyboardEvent, useLayoutEffect, useMemo, useState } from 'react';
import { type Chosen, logsOf } from '../../../drawings/logs/node-logs.ts';
import { Button } from '../../components/button.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { useMode, useView } from '../../hooks/panel-context.tsx';
import { useHasOpenQuestion } from '../../hooks/use-open-lesson.ts';
import { useSize } from '../../hooks/use-size.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { inlineCommand } from '../../model/text/keys.ts';
import { EntryDetails } from './entry-details.tsx';
import { type LargeRow, type LargeRows, largeRowsOf } from './large-log-rows.ts';
import { LogsDialog } from './logs-dialog.tsx';
import { TERM_COLOURS } from './term-colours.ts';
import { VoteColumn } from './vote-column.tsx';
import './large-logs.css';
import './given-logs.css';
import './presented-logs.css';

/** Widths in pixels. Columns shrink to fit the logs, and then scroll. */
const NAME_WIDTH = 48;
const COLUMN_WIDTH = { usual: 78, min: 34, withCommandBeside: 64 } as const;
/** A longer command is shown below its term. */
const COMMAND_BESIDE_CHARS_MAX = 6;
/** Present widens a longer log. */
const SHORT_LOG_ENTRIES_MAX = 8;

export function LargeLogs() {
  const view = useView((shown) => shown);
  const logs = useMemo(() => logsOf(view), [view]);
  const table = useMemo(() => largeRowsOf(view, logs), [view, logs]);
  const [chosen, setChosen] = useState<Chosen | null>(null);
  const [isEditing, setEditing] = useState(false);
  const [wantsVotes, setWantsVotes] = useState<boolean | null>(null);
  const isInLesson = view.lesson?.ended === null;
  const canEdit = useMode().time !== 'past' && !isInLesson;
  const hasGivenLogs = view.step?.hasGivenLogs === true;
  const offersVotes = !isInLesson || hasGivenLogs;
  // The votes could reveal the answer to a lesson's question.
  const hasOpenQuestion = useHasOpenQuestion();
  const showsVotes = offersVotes && !hasOpenQuestion && (wantsVotes ?? (hasGivenLogs && !isInLesson));
  const { ref, size } = useSize<HTMLElement>();
  const { firstIndex, lastIndex, rows } = table;
  const room = Math.max(0, size.width - NAME_WIDTH - 10);
  const columns = Math.max(lastIndex - firstIndex + 1, Math.round(room / COLUMN_WIDTH.usual), 1);
  const width = Math.max(COLUMN_WIDTH.min, Math.floor(room / columns));
  const indexes = Array.from({ length: columns }, (_, column) => firstIndex + column);
  useLayoutEffect(() => {
    if (ref.current !== null) ref.current.scrollLeft = columns * width;
  }, [ref, columns, width]);
  return (
    <div
      className="large-logs"
      data-region="logs"
      data-testid="log"
      data-narrow={width < COLUMN_WIDTH.withCommandBeside}
      data-long={lastIndex - firstIndex >= SHORT_LOG_ENTRIES_MAX}
    >
      <div className="flex">
        <ScrollRegion ref={ref} label="Logs of all nodes" className="large-logs-rows" onKeyDown={moveFocus}>
          <div
            style={{
              width: NAME_WIDTH + columns * width,
              ['--columns' as string]: `${NAME_WIDTH}px repeat(${columns}, ${width}px)`,
              ['--rows' as string]: rows.length,
            }}
          >
            <div className="large-log-ruler" aria-hidden="true">
              <span className="large-log-name">index</span>
              {indexes.map((index) => (
                <span key={index}>{index}</span>
              ))}
            </div>
            {rows.map((row) => (
              <Row key={row.nodeId} row={row} indexes={indexes} onChoose={setChosen} />
            ))}
          </div>
        </ScrollRegion>
        {showsVotes ? <VoteColumn view={view} logs={logs} /> : null}
      </div>
      <div className="large-logs-footer" data-region="logs-footer">
        <Legend table={table} />
        {offersVotes ? (
          <Button
            size="small"
            aria-expanded={showsVotes}
            disabled={hasOpenQuestion}
            title={hasOpenQuestion ? 'Answer the question first' : undefined}
            onClick={() => setWantsVotes(!showsVotes)}
          >
            Who could win?
          </Button>
        ) : null}
        {canEdit ? (
          <Button size="small" onClick={() => setEditing(true)}>
            Set logs…
          </Button>
        ) : null}
      </div>
      {isEditing && canEdit ? <LogsDialog rows={rows} onClose={() => setEditing(false)} /> : null}
      {chosen === null ? null : <EntryDetails logs={logs} chosen={chosen} onClose={() => setChosen(null)} />}
    </div>
  );
}

interface RowProps {
  row: LargeRow;
  indexes: readonly number[];
  onChoose: (chosen: Chosen) => void;
}

function Row({ row, indexes, onChoose }: RowProps) {
  const { nodeId, isLeader, isDown, compactedIndex, cells, progress } = row;
  const values = row.snapshotValues === null ? '' : `: ${row.snapshotValues}`;
  const [first = 1] = indexes;
  // The first grid column holds the name.
  const columnOf = (index: number): number => index - first + 2;
  const lastIndex = cells.at(-1)?.index ?? compactedIndex;
  return (
    <div className="large-log" data-testid={`log-${nodeId}`} data-leader={isLeader} data-down={isDown}>
      <b className="large-log-name">
        {nodeName(nodeId)}
        {isDown ? <small>down</small> : null}
      </b>
      {compactedIndex < first ? null : (
        <span
          className="large-snapshot"
          style={{ gridColumn: `2 / ${columnOf(compactedIndex) + 1}` }}
          title={`A snapshot has replaced the entries up to index ${compactedIndex}${values}`}
        >
          <span className="truncate">
            Snapshot to {compactedIndex}
            {values}
          </span>
        </span>
      )}
      {cells.map(({ index, term, command, isCommitted, risk, description }) => (
        <button
          key={`${index} ${term}`}
          type="button"
          className="large-entry"
          tabIndex={-1}
          aria-label={description}
          title={description}
          data-index={index}
          data-committed={isCommitted}
          data-risk={risk}
          data-long={command.length > COMMAND_BESIDE_CHARS_MAX}
          style={{ gridColumn: columnOf(index), ['--term' as string]: termColour(term) }}
          onClick={() => onChoose({ nodeId, index })}
        >
          <b>{term === 0 ? '?' : term}</b> <span>{inlineCommand(command)}</span>
        </button>
      ))}
      {indexes
        .filter((index) => index > lastIndex)
        .map((index) => (
          <i key={index} className="large-slot" style={{ gridColumn: columnOf(index) }} />
        ))}
      {progress === undefined ? null : (
        <>
          <span className="sr-only">
            matchIndex {progress.matchIndex}, nextIndex {progress.nextIndex}
          </span>
          {progress.matchIndex < first - 1 ? null : (
            <i
              className="match-mark"
              title={`matchIndex ${progress.matchIndex}`}
              style={{ gridColumn: columnOf(progress.matchIndex) }}
            />
          )}
          {progress.nextIndex < first ? null : (
            <i
              className="next-mark"
              title={`nextIndex ${progress.nextIndex}`}
              style={{ gridColumn: columnOf(progress.nextIndex) }}
            />
          )}
        </>
      )}
    </div>
  );
}

/** A term always has the same color, which is also that of its entries in a message. */
function termColour(term: number): string {
  return term === 0 ? 'var(--paused)' : `var(--term-${((term - 1) % TERM_COLOURS) + 1})`;
}

function Legend({ table: { leaderId, rows } }: { table: LargeRows }) {
  const leader = leaderId === undefined ? 'the leader' : nodeName(leaderId);
  const risks = new Set(rows.flatMap(({ cells }) => cells.map(({ risk }) => risk)));
  return (
    <ul className="large-legend" aria-label="Legend of the logs">
      <li data-part="terms">
        <b>2</b> Term
      </li>
      <li title="The entry is at or below this node's commit index">
        <i className="large-entry" data-committed="true" /> Known committed
      </li>
      <li title="This node does not know the entry to be committed">
        <i className="large-entry" /> Stored
      </li>
      <li>
        <i className="large-entry" data-risk="unsynced" /> Not fsynced
      </li>
      {risks.has('unwritten') ? (
        <li>
          <i className="large-entry" data-risk="unwritten" /> fsync did not write
        </li>
      ) : null}
      {risks.has('damaged') ? (
        <li>
          <i className="large-entry" data-risk="damaged" /> Damaged
        </li>
      ) : null}
      <li title={`The last entry that ${leader} knows this node to store`}>
        <i className="match-mark" /> matchIndex
      </li>
      <li title={`The next entry that ${leader} will send to this node`}>
        <i className="next-mark" /> nextIndex on {leader}
      </li>
    </ul>
  );
}

/** The logs are one tab stop, and the arrow keys move between their entries. */
function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  if (!event.key.startsWith('Arrow')) return;
  const all = [...event.currentTarget.querySelectorAll('button')];
  const current = all.find((entry) => entry === event.target);
  const isVertical = event.key === 'ArrowUp' || event.key === 'ArrowDown';
  const line = isVertical ? all.filter(({ dataset }) => dataset.index === current?.dataset.index) : all;
  const offset = event.key === 'ArrowUp' || event.key === 'ArrowLeft' ? -1 : 1;
  event.preventDefault();
  (current === undefined ? all[0] : line[line.indexOf(current) + offset])?.focus();
}
