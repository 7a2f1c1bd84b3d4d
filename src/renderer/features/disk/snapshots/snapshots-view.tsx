// The subject Snapshots of the Disk tab: each node's snapshots, the log around them, and how a node catches up.
import { Database } from 'lucide-react';
import type { ReactNode } from 'react';
import { profileOf, reports } from '../../../../../engine/protocol/control/engine-profile.ts';
import type { NodeView } from '../../../../analysis/model/cluster-view.ts';
import { EmptyState } from '../../../components/empty-state.tsx';
import { ScrollRegion } from '../../../components/scroll-region.tsx';
import { useIsSimulated, useView } from '../../../hooks/panel-context.tsx';
import { useSize } from '../../../hooks/use-size.ts';
import { totalMsOf } from '../../../model/text/recovery-steps.ts';
import { fitDrawing } from './fit-drawing.ts';
import { REASONS } from './node-blocks.tsx';
import { SnapshotRow } from './snapshot-row.tsx';
import './snapshots.css';

export function SnapshotsView(): ReactNode {
  const nodes = useView((view) => view.nodes);
  const reason = unavailableReason(nodes);
  if (reason === null) return <Drawing nodes={nodes} />;
  return (
    <EmptyState icon={<Database size={22} />} title="Snapshots are unavailable">
      {reason}
    </EmptyState>
  );
}

function unavailableReason(nodes: readonly NodeView[]): string | null {
  const [status] = nodes.flatMap((node) => node.status ?? node.lastWords ?? []);
  if (status === undefined || (reports(status, 'disk') && reports(status, 'log'))) return null;
  return `The status of ${profileOf(status).label} does not include snapshots or the size of the log after them.`;
}

function Drawing({ nodes }: { nodes: readonly NodeView[] }): ReactNode {
  const { ref, size } = useSize<HTMLElement>();
  const isSimulated = useIsSimulated();
  const { fontSize, blockEm, noteEm, hasLegend } = fitDrawing(size, nodes.length);
  const nodeIds = nodes.map(({ process }) => process.nodeId);
  const recoveryMsMax = Math.max(
    0,
    ...nodes.flatMap(({ status }) => status?.recovery?.times ?? []).map(totalMsOf),
  );
  return (
    <ScrollRegion
      ref={ref}
      label="Snapshots of all nodes"
      className="snapshots"
      style={{
        fontSize,
        ['--block-height' as string]: `${blockEm}em`,
        ['--note-height' as string]: `${noteEm}em`,
      }}
      data-testid="snapshots-view"
      translate="no"
    >
      <div className="snapshots-grid">
        <div className="snapshots-headings" aria-hidden="true">
          {isSimulated && <span data-column="name">Simulated</span>}
          <span data-column="newest">Snapshot</span>
          <span data-column="older">Older snapshot</span>
          <span data-column="covered">Log up to the snapshot</span>
          <span data-column="tail">Log after the snapshot</span>
        </div>
        {nodes.map((node) => (
          <SnapshotRow
            key={`${node.process.nodeId} ${node.process.at}`}
            node={node}
            nodeIds={nodeIds}
            recoveryMsMax={recoveryMsMax}
          />
        ))}
      </div>
      {hasLegend && (
        <p className="snapshots-legend">
          <span data-part="stored">{REASONS.stored}</span>
          <span data-part="retained">{REASONS.retained}</span>
        </p>
      )}
    </ScrollRegion>
  );
}
