// The Disk tab: each node's write-ahead log as it is in the files.
import { useCallback, useEffect, useState } from 'react';
import { createPortal } from 'react-dom';
import type { DiskAnchor } from '../../../../engine/protocol/control/disk-page.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { Button } from '../../components/button.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { useSize } from '../../components/use-size.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { count } from '../../model/text/format.ts';
import { useCluster, useInterface, useIsSimulated, useMode, usePanel } from '../../store/panel-context.tsx';
import { DiskRow } from './disk-row.tsx';
import { useDiskSlot } from './disk-slot.tsx';
import { NodeFiles } from './node-files.tsx';
import { type DiskSelection, type Disks, indexOf, NEWEST, readDisks, selectRecord } from './read-disks.ts';
import { RecordBytes } from './record-bytes.tsx';
import { usePolled } from './use-polled.ts';

/** The width of a row without its records, and the least average width of a record. */
const ROW_MARGIN_PX = 200;
const RECORD_PX = 58;
const RECORDS_MIN = 4;

export function DiskPanel() {
  const { cluster } = usePanel();
  // A place in one cluster's files has no meaning in another's.
  return <ClusterDisks key={useCluster(() => cluster.clusterId)} />;
}

function ClusterDisks() {
  const { ui, cluster, actions } = usePanel();
  const request = useInterface((state) => state.diskRequest);
  const [selection, select] = useState<DiskSelection>(request ?? { nodeId: null, anchor: NEWEST });
  useEffect(() => {
    if (request === null) return;
    select(request);
    ui.setState({ diskRequest: null });
  }, [ui, request]);
  const { ref, size } = useSize<HTMLDivElement>();
  const limit = Math.max(RECORDS_MIN, Math.floor((size.width - ROW_MARGIN_PX) / RECORD_PX));
  const read = useCallback(
    () => readDisks(actions, { nodes: cluster.liveNodes, selection, limit }),
    [actions, cluster, selection, limit],
  );
  const { value: disks, error } = usePolled(size.width > 0 ? read : null);
  const navigate = (anchor: DiskAnchor): void =>
    select({ nodeId: disks?.selected.process.nodeId ?? null, anchor });
  const selectNode = (nodeId: NodeId): void => {
    const index = selection.anchor.kind !== 'newest' && disks?.detail && indexOf(disks.detail.record);
    select({ nodeId, anchor: index ? { kind: 'index', index } : NEWEST });
  };
  return (
    <div ref={ref} className="disk" data-testid="disk">
      <Toolbar disks={disks} anchor={selection.anchor} onNavigate={navigate} />
      {disks === null ? (
        <p className="px-4 text-dim">
          {error === null ? 'Reading the files…' : `Could not read the files: ${error}`}
        </p>
      ) : (
        <>
          <div className="disk-rows">
            {disks.rows.map((disk) => (
              <DiskRow
                key={disk.process.nodeId}
                disk={disk}
                isSelected={disk === disks.selected}
                selectedRecord={disk === disks.selected ? disks.detail?.record : undefined}
                onSelectNode={() => selectNode(disk.process.nodeId)}
                onSelectRecord={(record) => select(selectRecord(disks.rows, disk.process.nodeId, record))}
                onNavigate={(anchor) => select({ nodeId: disk.process.nodeId, anchor })}
              />
            ))}
          </div>
          <Details disks={disks} anchor={selection.anchor} onNavigate={navigate} />
        </>
      )}
    </div>
  );
}

interface Navigation {
  anchor: DiskAnchor;
  onNavigate: (anchor: DiskAnchor) => void;
}

function Toolbar({ disks, anchor, onNavigate }: Navigation & { disks: Disks | null }) {
  const isSimulated = useIsSimulated();
  const isPast = useMode().time === 'past';
  const page = disks?.selected.view?.page;
  // `disabled` would drop the keyboard focus at the end of the log.
  const button = (label: string, target: DiskAnchor | null | undefined) => (
    <Button size="small" aria-disabled={!target} onClick={() => target && onNavigate(target)}>
      {label}
    </Button>
  );
  return (
    <div className="disk-toolbar">
      <h2 className="text-title font-semibold">Write-ahead logs{isSimulated ? ' (simulated)' : ''}</h2>
      {isPast ? (
        <p className="font-medium text-warn">These are the current files, not those of the replay.</p>
      ) : (
        <p className="disk-legend">
          Each frame is one batch. <span>End of durable data</span>
        </p>
      )}
      <div className="ml-auto flex gap-1.5">
        {button('Older', page?.older)}
        {button('Newer', page?.newer)}
        {button('Follow the end', anchor.kind === 'newest' ? null : NEWEST)}
      </div>
    </div>
  );
}

function Details({
  disks: { selected, detail, isMissing },
  anchor,
  onNavigate,
}: Navigation & { disks: Disks }) {
  const { slot } = useDiskSlot();
  const name = nodeName(selected.process.nodeId);
  const files = <NodeFiles disk={selected} onNavigate={onNavigate} />;
  return (
    <ScrollRegion label="Selected record" className="disk-details">
      {detail ? (
        <RecordBytes name={name} detail={detail} onNavigate={onNavigate} />
      ) : (
        <p className="text-dim">
          {(isMissing && missingText(name, anchor)) || 'Select a record to see its bytes.'}
        </p>
      )}
      {slot ? createPortal(files, slot) : files}
    </ScrollRegion>
  );
}

function missingText(name: string, anchor: DiskAnchor): string | null {
  if (anchor.kind === 'index') return `The log of ${name} does not contain entry ${count(anchor.index)}.`;
  if (anchor.kind !== 'around') return null;
  if (anchor.place.file.startsWith('snapshot-'))
    return `The fault affected a snapshot of ${name}, at offset ${count(anchor.place.offsetBytes)}. This tab shows only the bytes of the log.`;
  return `The log of ${name} has no record at offset ${count(anchor.place.offsetBytes)} of ${anchor.place.file}.`;
}
