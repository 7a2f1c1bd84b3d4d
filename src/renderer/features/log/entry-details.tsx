// Shows the selected entry in the inspector.

import { deferred } from '../../components/deferred.tsx';
import { InInspector } from '../../components/inspector-slot.tsx';
import { count } from '../../model/text/format.ts';
import type { Logs } from './node-logs.ts';
import type { Chosen } from './paint-log.ts';

const EntryCard = deferred('EntryCard');

export function EntryDetails({ logs, chosen, onClose }: { logs: Logs; chosen: Chosen; onClose: () => void }) {
  return (
    <InInspector title={`Entry ${count(chosen.index)}`} onClose={onClose}>
      <div data-testid="entry">
        <EntryCard logs={logs} chosen={chosen} />
      </div>
    </InInspector>
  );
}
