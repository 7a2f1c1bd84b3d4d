// The Requests tab: the requests of other programs among the cluster's faults and elections, in order of time.
import { useEffect, useMemo, useRef, useState } from 'react';
import { type ClientRequest, NO_REQUESTS } from '../../../analysis/model/client-request.ts';
import { isNotable, type RequestRow, requestRows } from '../../../shared/requests/request-rows.ts';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { usePanel, useStateOf, useStoreOf, useTape } from '../../hooks/panel-context.tsx';
import { useRequests } from '../../hooks/use-requests.ts';
import { useSize } from '../../hooks/use-size.ts';
import { count } from '../../model/text/format.ts';
import type { StateDefinition } from '../../store/stores.ts';
import { Row } from './request-row.tsx';
import { useRowWindow } from './use-row-window.ts';

/** The height of a row in requests.css. */
const ROW_PX = 22;
const COLUMNS = ['Time', 'No.', 'Connection', 'Node', 'Command', 'Entry', 'Outcome'];

function matches(request: ClientRequest, { key, connection, isNotableOnly }: RequestFilter): boolean {
  // `#1` must not select `#10`.
  const isOfConnection = /^#\d+$/.test(connection)
    ? request.connection === connection
    : request.connection.includes(connection);
  const hasKey = key === '' || request.keys.some((each) => each.includes(key));
  return isOfConnection && hasKey && (!isNotableOnly || isNotable(request));
}

/** Selects the rows of the Requests tab. `key` and `connection` are parts of a name. */
interface RequestFilter {
  key: string;
  connection: string;
  isNotableOnly: boolean;
}

const REQUESTS_STATE: StateDefinition<{ requestFilter: RequestFilter }> = {
  initial: { requestFilter: { key: '', connection: '', isNotableOnly: false } },
  perSource: ['requestFilter'],
};

export function RequestsPanel() {
  const list = useRequests();
  const marks = useTape(({ outline }) => outline?.marks);
  const filter = useStateOf(REQUESTS_STATE, (state) => state.requestFilter);
  const { requests, dropped, gaps } = list ?? NO_REQUESTS;
  const shownId = useShownRequestId();
  const shown = useMemo(
    () => requests.filter((request) => request.id === shownId || matches(request, filter)),
    [requests, filter, shownId],
  );
  const notableCount = useMemo(() => requests.filter(isNotable).length, [requests]);
  const rows = useMemo(() => requestRows({ requests: shown, gaps }, marks ?? []), [shown, gaps, marks]);
  const summary = [
    `${shown.length === requests.length ? '' : `${count(shown.length)} of `}${count(requests.length)}`,
    requests.length === 1 ? ' request' : ' requests',
    dropped > 0 ? `, ${count(dropped)} dropped` : '',
  ];
  return (
    <div className="flex h-full flex-col bg-surface" data-testid="requests" translate="no">
      <Filters filter={filter} notableCount={notableCount} summary={list ? summary.join('') : 'Loading…'} />
      {list === null ? null : <RequestTable rows={rows} filter={filter} shownId={shownId} />}
    </div>
  );
}

/** Returns the request for which the tab was opened, until the tab closes or the timeline moves. */
function useShownRequestId(): number | null {
  const { ui } = usePanel();
  const at = useTape((state) => state.at);
  const [opened] = useState({ id: ui.getState().shownRequestId, at });
  useEffect(() => ui.setState({ shownRequestId: null }), [ui]);
  return at === opened.at ? opened.id : null;
}

interface RequestTableProps {
  rows: readonly RequestRow[];
  filter: RequestFilter;
  shownId: number | null;
}

function RequestTable({ rows, filter, shownId }: RequestTableProps) {
  const shown = useMemo(() => rows.findIndex((row) => 'id' in row && row.id === shownId), [rows, shownId]);
  const atMoment = useTape(({ at }) => (at === null ? null : rows.findLastIndex((row) => row.at <= at)));
  const current = shown === -1 ? atMoment : shown;
  const { ref, size } = useSize<HTMLDivElement>();
  const scroller = useRef<HTMLElement>(null);
  const { first, end, onScroll } = useRowWindow(scroller, {
    rowPx: ROW_PX,
    heightPx: size.height,
    count: rows.length,
    anchor: current === null ? null : Math.max(0, current),
    anchorKey: JSON.stringify([rows[current ?? -1]?.at, filter]),
  });
  return (
    <div ref={ref} className="relative min-h-0 flex-1">
      <ScrollRegion ref={scroller} label="Request table" className="requests-scroller" onScroll={onScroll}>
        <table className="requests selectable" aria-rowcount={rows.length + 1}>
          <thead>
            <tr aria-rowindex={1}>
              {COLUMNS.map((column) => (
                <th key={column} scope="col">
                  {column}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            <Spacer rowCount={first} />
            {rows.slice(first, end).map((row, offset) => (
              <Row
                key={'note' in row ? `${row.at} ${row.note}` : row.id}
                row={row}
                position={first + offset}
                current={current}
              />
            ))}
            <Spacer rowCount={rows.length - end} />
          </tbody>
        </table>
      </ScrollRegion>
    </div>
  );
}

function Spacer({ rowCount }: { rowCount: number }) {
  return rowCount > 0 ? <tr aria-hidden style={{ height: rowCount * ROW_PX }} /> : null;
}

function Filters(props: { filter: RequestFilter; notableCount: number; summary: string }) {
  const { filter, notableCount, summary } = props;
  const store = useStoreOf(REQUESTS_STATE);
  const change = (changes: Partial<RequestFilter>): void =>
    store.setState({ requestFilter: { ...filter, ...changes } });
  const field = (name: 'key' | 'connection', placeholder: string) => (
    <input
      className="field min-w-0"
      type="search"
      aria-label={`Filter by ${name}`}
      placeholder={placeholder}
      spellCheck={false}
      value={filter[name]}
      onChange={({ target }) => change({ [name]: target.value })}
    />
  );
  return (
    <div className="call-filters">
      {field('key', 'Key')}
      {field('connection', 'Connection')}
      <label
        className={`flex items-center gap-1.5 whitespace-nowrap ${notableCount > 0 ? 'text-warn' : 'text-dim'}`}
      >
        <input
          type="checkbox"
          checked={filter.isNotableOnly}
          onChange={({ target }) => change({ isNotableOnly: target.checked })}
        />
        {`Committed without a reply, sent again, lost or held (${count(notableCount)})`}
      </label>
      <span className="ml-auto whitespace-nowrap text-faint">{summary}</span>
    </div>
  );
}
