// The right end of the log strip: the commit index, the scale, and the way to a given entry.
import { ChevronsRight } from 'lucide-react';
import { IconButton } from '../../components/button.tsx';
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
      <div className="log-go-to">
        {view.isFollowing ? null : (
          <IconButton
            name="Follow the newest entries"
            icon={<ChevronsRight size={13} />}
            onClick={view.follow}
          />
        )}
        <IndexField label="Go to entry" onIndex={goTo} />
      </div>
    </div>
  );
}
