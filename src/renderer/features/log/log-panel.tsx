// The Disk tab without files: the whole log as one bar, and the entries at one place of it as rows. Only the rows in sight exist, and
// they are found by index, not by pixel: a million entries cost as much as ten, and a snapshot moves nothing.
import { ChevronsRight } from 'lucide-react';
import { useMemo, useState } from 'react';
import { ENTRIES_READ_MAX } from '../../../../engine/protocol/control/entry-view.ts';
import { type Chosen, endsOf, type Logs } from '../../../drawings/logs/node-logs.ts';
import { Button } from '../../components/button.tsx';
import { useTape, useView } from '../../hooks/panel-context.tsx';
import { useLogs } from '../../hooks/use-logs.ts';
import { useSize } from '../../hooks/use-size.ts';
import { useWheel } from '../../hooks/use-wheel.ts';
import { briefName, nodeName } from '../../model/text/appearance.ts';
import { count } from '../../model/text/format.ts';
import { EntryDetails } from './entry-details.tsx';
import { IndexField } from './index-field.tsx';
import { LogRow } from './log-row.tsx';
import { termColour, termColours } from './term-colours.ts';
import { useLogFocus } from './use-log-focus.ts';
import { useLogPage } from './use-log-page.ts';

/** As in log.css. */
const [HEAD_PX, ROW_PX] = [28, 22];
const ROWS_MIN = 3;

export function LogPanel() {
  const clusterId = useView((view) => view.clusterId);
  const recording = useTape((state) => state.recording?.title);
  // Another cluster has other entries under the same numbers.
  return <LogTable key={`${clusterId} ${recording}`} />;
}

function LogTable() {
  const logs = useLogs();
  const colours = useMemo(() => termColours(logs), [logs]);
  const { ref, size } = useSize<HTMLDivElement>();
  const { firstIndex, lastIndex } = endsOf(logs);
  const room = Math.max(ROWS_MIN, Math.floor((size.height - HEAD_PX) / ROW_PX));
  const rows = Math.min(room, ENTRIES_READ_MAX, lastIndex + 1 - firstIndex);
  const topMax = lastIndex + 1 - rows;
  const within = (index: number) => Math.min(topMax, Math.max(firstIndex, index));
  /** The index in the first row, with a fraction while the wheel turns. Null: the end is followed. */
  const [stay, setStay] = useState<number | null>(null);
  const focus = useLogFocus(logs);
  const followed = focus === null ? topMax : focus - Math.floor(rows / 3);
  const top = Math.round(within(stay ?? followed));
  const stayAt = (index: number) => (index >= topMax && focus === null ? null : index);
  useWheel(ref, ({ deltaY }) => setStay((before) => stayAt(within(before ?? followed) + deltaY / ROW_PX)));
  const [selected, setSelected] = useState<Chosen | null>(null);
  const page = useLogPage(logs, top, rows);
  // Under load the end moves on faster than it is read: rows come together with their words.
  const from = stay === null && page !== null ? within(page.from) : top;
  return (
    <div ref={ref} className="h-full overflow-hidden px-3">
      <table className="log-table" aria-label="Log entries">
        <thead>
          <tr>
            <td>
              <IndexField label="Go to index" onIndex={setStay} />
            </td>
            {logs.nodes.map(({ nodeId }) => (
              <th key={nodeId} scope="col" title={nodeName(nodeId)}>
                {briefName(nodeId)}
              </th>
            ))}
            <td>
              <div className="log-whole">
                <span>{firstIndex > 1 ? `snapshot, then ${count(firstIndex)}` : '1'}</span>
                <input
                  type="range"
                  aria-label="Position in the log"
                  min={firstIndex}
                  max={topMax}
                  value={top}
                  style={{ backgroundImage: termsGradient(logs, colours) }}
                  onChange={({ target }) => setStay(stayAt(target.valueAsNumber))}
                />
                <span>{count(lastIndex)}</span>
                <Button size="small" kind="quiet" disabled={stay === null} onClick={() => setStay(null)}>
                  <ChevronsRight size={13} /> Follow
                </Button>
              </div>
            </td>
          </tr>
        </thead>
        {/* Rows stand still for whoever reaches for one. */}
        <tbody onPointerDown={() => setStay(from)} onFocus={() => setStay(from)}>
          {Array.from({ length: rows }, (_, row) => from + row).map((index) => (
            <LogRow
              key={index}
              {...{ index, logs, colours, page, selected }}
              isFirst={index === from}
              onSelect={setSelected}
            />
          ))}
        </tbody>
      </table>
      {rows > 0 ? null : <p className="py-4 text-center text-dim">No node reports any log entries.</p>}
      {selected === null ? null : (
        <EntryDetails logs={logs} chosen={selected} onClose={() => setSelected(null)} />
      )}
    </div>
  );
}

/** The terms of all logs, in layers: the log that is committed furthest lies on top. */
function termsGradient(logs: Logs, colours: ReadonlyMap<number, number>): string {
  const { firstIndex, lastIndex } = endsOf(logs);
  const at = (index: number) => `${(100 * (index - firstIndex)) / (lastIndex + 1 - firstIndex)}%`;
  const layers = [...new Set([logs.committedLog, ...logs.nodes])].flatMap((log) => {
    if (log === null || log.runs.length === 0) return [];
    const stops = log.runs.map(({ term, last }) => `var(${termColour(colours, term)}) 0 ${at(last + 1)}`);
    return `linear-gradient(90deg, transparent ${at(log.firstIndex)}, ${stops.join(', ')}, transparent 0)`;
  });
  return layers.join(', ');
}
