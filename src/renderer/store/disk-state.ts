// The state of the Disk tab, which other features open at a place in a node's files.
import type { DiskAnchor } from '../../../engine/protocol/control/disk-page.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { closeInspector, INTERFACE_STATE, showDiskSubject } from './interface-store.ts';
import type { StateDefinition, Stores } from './stores.ts';

export interface DiskRequest {
  /** Null selects a node that is damaged or down, or else the one that exited last, or else the leader. */
  nodeId: NodeId | null;
  anchor: DiskAnchor;
  /** Set if a fault opens the tab. The details then show only a damaged record, or the node's snapshots. */
  focus?: 'damage' | 'snapshots';
}

interface DiskState {
  /** The place that the Disk tab shows next. The tab clears it. */
  diskRequest: DiskRequest | null;
  /** Group commit shows the comparison of modes in place of the leader's fsync calls. */
  isComparingModes: boolean;
}

export const DISK_STATE: StateDefinition<DiskState> = {
  initial: { diskRequest: null, isComparingModes: false },
  perSource: ['diskRequest', 'isComparingModes'],
};

/** Opens the Disk tab at a place in a node's log. Without a node, the tab chooses one. */
export function showOnDisk(
  stores: Stores,
  nodeId: NodeId | null,
  anchor: DiskAnchor = { kind: 'newest' },
): void {
  const ui = stores.of(INTERFACE_STATE);
  closeInspector(ui);
  stores.of(DISK_STATE).setState({ diskRequest: { nodeId, anchor } });
  showDiskSubject(ui, 'disk');
}
