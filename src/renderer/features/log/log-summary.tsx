// The right end of the log strip: the commit index, the scale, and the way to a given entry.
import { ChevronsRight } from 'lucide-react';
import { Button } from '../../components/button.tsx';
import { count, UNKNOWN } from '../../model/text/format.ts';
import { IndexField } from './index-field.tsx';
import { isCommitted, type Logs } from './node-logs.ts';
import type { LogView } from './use-log-window.ts';

export function LogSummary({ logs, view, onGoTo }: { logs: Logs; view: LogView; onGoTo: () => void }) {
  const { entriesPerCell } = view.window;
  const mayBeHigher = logs.nodes.some(
    (log) => log.lastIndex > logs.commitIndex && isCommitted(logs, log, logs.commitIndex + 1) === null,
  );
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
  return (
    <div className="log-summary">
      <p>
        commit index{' '}
        <b>{logs.commitIndex === 0 ? UNKNOWN : `${mayBeHigher ? '≥ ' : ''}${count(logs.commitIndex)}`}</b>
      </p>
      <p className="text-faint">
        {entriesPerCell === 1 ? '1 entry' : `${count(entriesPerCell)} entries`}/cell
      </p>
      {view.isFollowing ? null : (
        <Button size="small" kind="primary" className="log-follow" onClick={view.follow}>
          Follow the newest entries <ChevronsRight size={13} />
        </Button>
      )}
      <div className="log-go-to">
        <IndexField label="Go to entry" onIndex={goTo} />
      </div>
    </div>
  );
}
