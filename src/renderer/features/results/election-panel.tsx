// The election in the right column, in place of the event log.
import { X } from 'lucide-react';
import { IconButton } from '../../components/button.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { ElectionDrawing, ElectionLegend } from './election-drawing.tsx';
import { useElectionPlace } from './election-place.ts';
import type { RecordedElection } from './election-steps.ts';

export function ElectionPanel({ election }: { election: RecordedElection }) {
  return (
    <section className="election-panel" aria-label="Election">
      <div className="flex items-center justify-between py-1 pr-1 pl-3">
        <h2 className="text-title font-semibold">Election of {nodeName(election.leaderId)}</h2>
        <IconButton
          name="Close the election"
          icon={<X size={14} />}
          onClick={() => useElectionPlace.setState({ closedAt: election.electedAt })}
        />
      </div>
      <div className="max-h-64 min-h-32 flex-1">
        <ElectionDrawing election={election} />
      </div>
      <ElectionLegend election={election} />
    </section>
  );
}
