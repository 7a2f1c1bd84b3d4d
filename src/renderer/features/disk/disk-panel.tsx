// The Disk tab: each node's write-ahead log as it is in the files.
import { useCallback, useEffect, useState } from 'react';
import type { DiskAnchor } from '../../../../engine/protocol/control/disk-page.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { Button } from '../../components/button.tsx';
import { InInspector } from '../../components/inspector-slot.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import {
  useCluster,
  useInterface,
  useIsSandbox,
  useIsSimulated,
  usePanel,
  useStateOf,
} from '../../hooks/panel-context.tsx';
import { useLayout } from '../../hooks/use-layout.ts';
import { useOpenLesson } from '../../hooks/use-open-lesson.ts';
import { useSize } from '../../hooks/use-size.ts';
import { indexOf } from '../../model/cluster/disk-records.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { count } from '../../model/text/format.ts';
import { DISK_STATE } from '../../store/disk-state.ts';
import { DiskRow } from './disk-row.tsx';
import { KeyField } from './key-field.tsx';
import { NodeFiles } from './node-files.tsx';
import { type DiskSelection, type Disks, NEWEST, readDisks, selectRecord } from './read-disks.ts';
import { RecordBytes } from './record-bytes.tsx';
import { usePolled } from './use-polled.ts';

/** The width of a row without its records, and the least average width of a record. */
const ROW_MARGIN_PX = 200;
/** In a presented lesson, a row has its note below its records, if the height suffices for that many rows. */
const STACKED_ROW_MARGIN_PX = 70;
const STACKED_ROWS_MAX = 5;
const RECORD_PX = 58;
const RECORDS_MIN = 4;
/** The height of a row, and the height that the toolbar and a record's bytes need. */
const ROW_PX = 40;
const TOOLBAR_AND_BYTES_PX = 160;

export function DiskPanel() {
  const { cluster } = usePanel();
  // A place in one cluster's files has no meaning in another's.
  const clusterId = useCluster(() => cluster.clusterId);
  return <ClusterDisks key={clusterId} />;
}

function ClusterDisks() {
  const { stores, ui, cluster, actions } = usePanel();
  const request = useStateOf(DISK_STATE, (state) => state.diskRequest);
  const [selection, setSelection] = useState<DiskSelection>(request ?? { nodeId: null, anchor: NEWEST });
  const isStacked = useLayout() === 'stacked';
  const isSandbox = useIsSandbox();
  // In Present, a lesson needs the whole column, so only the user's selection opens the details.
  const hasLesson = useOpenLesson() !== null;
  const opensDetails = !useInterface(({ isPresenting }) => isPresenting && hasLesson);
  // Opening the tab replaces neither another selection nor the sandbox's controls.
  const [isInspecting, setInspecting] = useState(() => {
    const { why, selectedNode } = ui.getState();
    return opensDetails && !isSandbox && why === null && selectedNode === null;
  });
  const select = (next: DiskSelection): void => {
    setSelection(next);
    setInspecting(true);
  };
  useEffect(() => {
    if (request === null) return;
    setSelection(request);
    setInspecting(opensDetails);
    stores.of(DISK_STATE).setState({ diskRequest: null });
  }, [stores, request, opensDetails]);
  const { ref, size } = useSize<HTMLDivElement>();
  const hasStackedRows = useCluster(() => cluster.liveNodes.length <= STACKED_ROWS_MAX) && !opensDetails;
  const marginPx = hasStackedRows ? STACKED_ROW_MARGIN_PX : ROW_MARGIN_PX;
  const limit = Math.max(RECORDS_MIN, Math.floor((size.width - marginPx) / RECORD_PX));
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
  const showsBytes =
    isStacked || (opensDetails && size.height >= TOOLBAR_AND_BYTES_PX + (disks?.rows.length ?? 0) * ROW_PX);
  const onlySnapshots = selection.focus === 'snapshots';
  const record = disks && !onlySnapshots && (
    <SelectedRecord disks={disks} anchor={selection.anchor} onNavigate={navigate} />
  );
  const files = disks && (
    <NodeFiles disk={disks.selected} onlySnapshots={onlySnapshots} onNavigate={navigate} />
  );
  const hasInlineFiles = isStacked || (onlySnapshots && showsBytes);
  return (
    <div ref={ref} className="disk" data-testid="disk" data-stacked-rows={hasStackedRows}>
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
          {showsBytes && (
            <ScrollRegion label={onlySnapshots ? 'Snapshots' : 'Selected record'} className="disk-details">
              {record}
              {hasInlineFiles && files}
            </ScrollRegion>
          )}
          {isInspecting && !hasInlineFiles && (
            <InInspector
              title={`Disk of ${nodeName(disks.selected.process.nodeId)}`}
              onClose={() => setInspecting(false)}
            >
              <div className="flex flex-col gap-3">
                {!showsBytes && record}
                {files}
              </div>
            </InInspector>
          )}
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
  const page = disks?.selected.view?.page;
  // `disabled` would drop the keyboard focus at the end of the log.
  const button = (label: string, target: DiskAnchor | null | undefined) => (
    <Button kind="quiet" size="small" aria-disabled={!target} onClick={() => target && onNavigate(target)}>
      {label}
    </Button>
  );
  return (
    <div className="disk-toolbar">
      {isSimulated && <p className="text-small text-dim">Simulated disks</p>}
      <p className="disk-legend">
        Each frame is one batch. <span>End of durable data</span>
      </p>
      <div className="ml-auto flex items-center gap-1.5">
        <KeyField selectedId={disks?.selected.process.nodeId} />
        {button('Older', page?.older)}
        {button('Newer', page?.newer)}
        {button('Follow the end', anchor.kind === 'newest' ? null : NEWEST)}
      </div>
    </div>
  );
}

function SelectedRecord({
  disks: { selected, detail, isMissing },
  anchor,
  onNavigate,
}: Navigation & { disks: Disks }) {
  const name = nodeName(selected.process.nodeId);
  if (detail) return <RecordBytes name={name} detail={detail} onNavigate={onNavigate} />;
  return (
    <p className="text-dim">
      {(isMissing && missingText(name, anchor)) || 'Select a record to see its bytes.'}
    </p>
  );
}

function missingText(name: string, anchor: DiskAnchor): string | null {
  if (anchor.kind === 'index') return `The log of ${name} does not contain entry ${count(anchor.index)}.`;
  if (anchor.kind !== 'around') return null;
  if (anchor.place.file.startsWith('snapshot-'))
    return `The fault affected a snapshot of ${name}, at offset ${count(anchor.place.offsetBytes)}. This tab shows only the bytes of the log.`;
  return `The log of ${name} has no record at offset ${count(anchor.place.offsetBytes)} of ${anchor.place.file}.`;
}
