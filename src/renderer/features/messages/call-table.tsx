// The calls between third-party nodes as rows: the request, the reply, and the receiver's state before and after.
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'react';
import type { Call } from '../../../analysis/model/call.ts';
import { scrollInPage } from '../../browser/host-page.ts';
import { Button } from '../../components/button.tsx';
import { Fields, ReceiverState, Reply, routeOf } from '../../components/call-parts.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { usePanel, useTape, useView } from '../../hooks/panel-context.tsx';
import { useSelectedFinding } from '../../hooks/use-findings.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { clockTime, count } from '../../model/text/format.ts';
import { type CallFilter, matches, NO_FILTER } from './call-filter.ts';
import { useCalls } from './use-calls.ts';

/** Three pages are rendered: that of the current row and its neighbors. */
const PAGE_ROWS = 40;

export function CallTable() {
  const calls = useCalls();
  const [filter, setFilter] = useState(NO_FILTER);
  const rows = useMemo(() => calls?.filter((call) => matches(call, filter)) ?? [], [calls, filter]);
  const finding = useSelectedFinding();
  const witnesses = new Map(
    finding?.witnesses.flatMap((each) => ('call' in each ? [[each.call.key, each.at]] : [])),
  );
  const [picked, setPicked] = useState<Call | null>(null);
  const current = useTape(({ at }) => {
    const keys = [...witnesses].flatMap(([key, witnessAt]) => (witnessAt === at ? key : []));
    const wanted = picked !== null && handledAt(picked) === at ? picked.key : keys.at(-1);
    const position = wanted === undefined ? -1 : rows.findIndex(({ key }) => key === wanted);
    return position >= 0
      ? position
      : Math.max(
          0,
          rows.findLastIndex(({ sentAt }) => at === null || sentAt <= at),
        );
  });
  const [morePages, setMorePages] = useState({ before: 0, after: 0 });
  const currentKey = rows[current]?.key;
  // biome-ignore lint/correctness/useExhaustiveDependencies: the added pages are relative to the current row.
  useEffect(() => setMorePages({ before: 0, after: 0 }), [currentKey, filter]);
  const page = Math.floor(current / PAGE_ROWS);
  const first = Math.max(0, (page - 1 - morePages.before) * PAGE_ROWS);
  const end = (page + 2 + morePages.after) * PAGE_ROWS;
  const scroller = useRef<HTMLElement>(null);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the current row is found in the rendered table.
  useLayoutEffect(() => {
    const block = picked?.key === currentKey ? 'nearest' : 'center';
    scrollInPage(scroller.current?.querySelector('[aria-current="true"]'), block);
  }, [currentKey, filter]);
  const more = (side: 'before' | 'after', label: string) => (
    <Button
      kind="quiet"
      size="small"
      className="m-1"
      onClick={() => setMorePages({ ...morePages, [side]: morePages[side] + 2 })}
    >
      {label}
    </Button>
  );
  return (
    <div className="flex h-full flex-col bg-surface" data-testid="calls">
      <Filters calls={calls ?? []} shown={rows.length} filter={filter} onChange={setFilter} />
      <ScrollRegion
        ref={scroller}
        label="Message table"
        className="relative min-h-0 flex-1 scroll-pt-7 overflow-y-auto"
      >
        {first > 0 ? more('before', 'Show earlier messages') : null}
        <table className="calls selectable">
          <thead>
            <tr>
              <th scope="col">Message</th>
              <th scope="col">Request</th>
              <th scope="col">Reply</th>
              <th scope="col">Receiver, before → after</th>
            </tr>
          </thead>
          <tbody>
            {rows.slice(first, end).map((call) => (
              <Row
                key={call.key}
                call={call}
                isCurrent={call.key === currentKey}
                isWitness={witnesses.has(call.key)}
                onPick={setPicked}
              />
            ))}
          </tbody>
        </table>
        {end < rows.length ? more('after', 'Show later messages') : null}
        {calls === null || rows.length > 0 ? null : (
          <p className="py-4 text-center text-dim">
            {calls.length === 0
              ? 'No messages were recorded around this moment.'
              : 'No messages match the filter.'}
          </p>
        )}
      </ScrollRegion>
    </div>
  );
}

/** The moment at which the call had its effect on the receiver, or else the moment at which it was sent. */
function handledAt({ answeredAt, receivedAt, sentAt }: Call): number {
  return answeredAt ?? receivedAt ?? sentAt;
}

function Row(props: { call: Call; isCurrent: boolean; isWitness: boolean; onPick: (call: Call) => void }) {
  const { call, isCurrent, isWitness, onPick } = props;
  const { tape } = usePanel();
  const show = (): void => {
    onPick(call);
    tape.pause();
    void tape.goTo(handledAt(call));
  };
  return (
    <tr aria-current={isCurrent} data-witness={isWitness} onClick={show}>
      <th scope="row">
        {/* The click reaches the row. */}
        <button type="button" title="Show the moment at which the receiver handled this message">
          <time>{clockTime(call.sentAt)}</time> <b className="font-semibold">{routeOf(call)}</b>
          <span className="block">
            {call.type}
            {call.isAccepted === false ? <span className="text-warn"> rejected</span> : null}
            {isWitness ? <span className="sr-only">, evidence</span> : null}
          </span>
        </button>
      </th>
      <td>
        <Fields fields={call.request} />
      </td>
      <td>
        <Reply call={call} />
      </td>
      <td>
        <ReceiverState call={call} />
      </td>
    </tr>
  );
}

interface FiltersProps {
  calls: readonly Call[];
  shown: number;
  filter: CallFilter;
  onChange: (filter: CallFilter) => void;
}

function Filters({ calls, shown, filter, onChange }: FiltersProps) {
  const ids = useView(({ nodes }) => nodes.map(({ process }) => process.nodeId).join(' ')).split(' ');
  const types = useMemo(() => [...new Set(calls.map(({ type }) => type))].sort(), [calls]);
  const control = (name: keyof CallFilter) => ({
    value: filter[name],
    'aria-label': `Filter by ${name}`,
    onChange: ({ target }: { target: { value: string } }) => onChange({ ...filter, [name]: target.value }),
  });
  return (
    <div className="call-filters">
      <select className="field" {...control('node')}>
        <option value="">All nodes</option>
        {ids.map((id) => (
          <option key={id} value={id}>
            {nodeName(Number(id))}
          </option>
        ))}
      </select>
      <select className="field" {...control('type')}>
        <option value="">All types</option>
        {types.map((type) => (
          <option key={type}>{type}</option>
        ))}
      </select>
      <input className="field w-20" type="number" min={0} placeholder="Term" {...control('term')} />
      <input className="field w-20" type="number" min={0} placeholder="Index" {...control('index')} />
      <span role="status" className="ml-auto whitespace-nowrap text-faint">
        {shown === calls.length ? '' : `${count(shown)} of `}
        {count(calls.length)} {calls.length === 1 ? 'message' : 'messages'}
      </span>
    </div>
  );
}
