// Shows the selected entry in the inspector.

import type { Chosen, Logs } from '../../../drawings/logs/node-logs.ts';
import { Button } from '../../components/button.tsx';
import { deferred } from '../../components/deferred.tsx';
import { InInspector } from '../../components/inspector-slot.tsx';
import { count } from '../../model/text/format.ts';
import { IndexField } from './index-field.tsx';

const EntryCard = deferred('EntryCard');

interface EntryDetailsProps {
  logs: Logs;
  chosen: Chosen;
  /** Adds controls that select other entries of the same node. */
  onChoose?: (entry: Chosen) => void;
  onClose: () => void;
}

export function EntryDetails({ logs, chosen, onChoose, onClose }: EntryDetailsProps) {
  const goTo = (index: number): void => onChoose?.({ nodeId: chosen.nodeId, index });
  return (
    <InInspector title={`Entry ${count(chosen.index)}`} onClose={onClose}>
      {onChoose ? (
        <div className="mb-2 flex items-center gap-1">
          <Button size="small" onClick={() => goTo(chosen.index - 1)}>
            Previous
          </Button>
          <Button size="small" onClick={() => goTo(chosen.index + 1)}>
            Next
          </Button>
          <IndexField label="Go to index" onIndex={goTo} />
        </div>
      ) : null}
      <div data-testid="entry">
        <EntryCard logs={logs} chosen={chosen} />
      </div>
    </InInspector>
  );
}
