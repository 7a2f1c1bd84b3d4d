// Reads the content of the Disk tab: a page of each node's log, and the bytes of the selected record.

import {
  type DiskAnchor,
  type DiskBatch,
  type DiskPlace,
  type DiskRecord,
  isDamaged,
  type RecordDetail,
} from '../../../../engine/protocol/control/disk-page.ts';
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { NodeView } from '../../../analysis/model/cluster-view.ts';
import type { DiskView } from '../../../shared/disk-view.ts';
import type { Actions } from '../../actions/actions.ts';
import { indexOf, isAt } from '../../model/cluster/disk-records.ts';
import { isDown } from '../../model/text/appearance.ts';
import type { DiskRequest } from '../../store/disk-state.ts';
import { removalOf } from './disk-text.ts';

export const NEWEST: DiskAnchor = { kind: 'newest' };
const FOLDED: DiskAnchor = { kind: 'newest', foldsBatches: true };

export interface DiskSelection extends DiskRequest {
  /** The pages that stay in place. Any other node shows the same entries as the selected node. */
  pinned?: ReadonlyMap<NodeId, DiskAnchor>;
  record?: DiskPlace;
}

export interface NodeDisk {
  process: ProcessView;
  view: DiskView | null;
  error: string | null;
  isFull: boolean;
  /** Whether the page has only the last entry of each intact batch. */
  isFolded: boolean;
}

export interface Disks {
  rows: NodeDisk[];
  selected: NodeDisk;
  detail: RecordDetail | null;
  /** The log does not contain the requested record. */
  isMissing: boolean;
}

interface DisksRequest {
  nodes: readonly NodeView[];
  selection: DiskSelection;
  limit: number;
}

export async function readDisks(
  actions: Pick<Actions, 'readDiskPage' | 'readDiskRecord'>,
  { nodes, selection, limit }: DisksRequest,
): Promise<Disks | null> {
  const node = nodes.find(({ process }) => process.nodeId === selection.nodeId) ?? defaultNode(nodes);
  if (node === undefined) return null;
  const read = ({ process, status }: NodeView, anchor: DiskAnchor): Promise<NodeDisk> => {
    const isFull = status?.alarms.includes('noSpace') ?? false;
    const wanted = selection.pinned?.get(process.nodeId) ?? anchor;
    const isFolded = wanted.kind === 'newest';
    return actions.readDiskPage({ nodeId: process.nodeId, anchor: isFolded ? FOLDED : wanted, limit }).then(
      (view) => ({ process, view, error: null, isFull, isFolded }),
      (error: Error) => ({ process, view: null, error: error.message, isFull, isFolded }),
    );
  };
  const { anchor, record } = selection;
  const reading = read(node, anchor);
  const followsEnd =
    anchor.kind === 'newest' || (anchor.kind === 'around' && !record && isUnwritten(await reading));
  const aligned = followsEnd ? NEWEST : alignedWith(await reading);
  const rows = await Promise.all(nodes.map((each) => (each === node ? reading : read(each, aligned))));
  const selected = await reading;
  const isRequested =
    record !== undefined || (anchor.kind === 'around' && !followsEnd) || anchor.kind === 'index';
  const place = isRequested ? (record ?? targetOf(selected)) : defaultRecord(selected);
  const detail =
    place && selected.view ? await actions.readDiskRecord({ nodeId: node.process.nodeId, place }) : null;
  const isMissing = isRequested && selected.view !== null && detail === null;
  const isHidden = selection.focus !== undefined && detail !== null && !isDamaged(detail.record);
  return { rows, selected, detail: isHidden ? null : detail, isMissing };
}

/** Whether the requested place is that of a write for which the disk has no space. */
function isUnwritten({ isFull, view }: NodeDisk): boolean {
  return isFull && view?.page.newer === null && !view.page.target;
}

function defaultNode(nodes: readonly NodeView[]): NodeView | undefined {
  const exitedAt = ({ process }: NodeView): number => process.exit?.at ?? 0;
  const latestFirst = nodes.toSorted((a, b) => exitedAt(b) - exitedAt(a));
  return (
    nodes.find(({ process }) => process.damage !== undefined) ??
    latestFirst.find(isDown) ??
    latestFirst.find((node) => exitedAt(node) > 0 || node.status?.raft.role === 'leader') ??
    nodes[0]
  );
}

/** Returns the damaged record, if there is one. */
function defaultRecord(disk: NodeDisk): DiskPlace | undefined {
  const records = recordsOf(disk).filter(({ isDiscarded }) => !isDiscarded);
  const { damage } = disk.process;
  return records.find(isDamaged) ?? (damage?.cause === 'unsynced' ? undefined : damagePlaceOf(disk));
}

/** Returns the requested record. A torn write is located by its start, so its invalid record takes precedence. */
function targetOf({ view }: NodeDisk): DiskPlace | null | undefined {
  const torn = view?.page.batches.find((batch) => batch.damage === 'torn' && isAt(batch, view.page.target));
  return torn?.records.find(({ kind }) => kind === 'bad') ?? view?.page.target;
}

/** Returns the place of the injected damage, unless a power cut or compaction has removed it from the log. */
export function damagePlaceOf({ process, view }: NodeDisk): DiskPlace | undefined {
  const place = process.damage?.place;
  const file = view?.page.files.find(({ name }) => name === place?.file);
  if (place === undefined || file?.kind !== 'segment') return undefined;
  return place.offsetBytes < (file.usedBytes ?? file.sizeBytes) ? place : undefined;
}

function alignedWith(disk: NodeDisk): DiskAnchor {
  const entries = recordsOf(disk).filter(indexOf);
  const middle =
    entries.find((record) => isAt(record, disk.view?.page.target)) ?? entries[entries.length >> 1];
  const index = middle && indexOf(middle);
  return index ? { kind: 'index', index } : NEWEST;
}

/** Selects a record and keeps every row on its current page, unless the row has to unfold a batch. */
export function selectRecord(rows: readonly NodeDisk[], nodeId: NodeId, record: DiskPlace): DiskSelection {
  const pinned = new Map<NodeId, DiskAnchor>();
  for (const row of rows) {
    const [place] = recordsOf(row);
    if (place && !row.view?.page.batches.some((batch) => isSummarized(row, batch)))
      pinned.set(row.process.nodeId, { kind: 'from', place });
  }
  return { nodeId, anchor: { kind: 'around', place: record }, pinned, record };
}

/** Whether a row shows the batch as a count of its writes. A replaced entry stays visible. */
export function isSummarized({ isFolded }: NodeDisk, { entries, damage, records }: DiskBatch): boolean {
  const last = records.at(-1);
  return (
    isFolded &&
    entries > 1 &&
    damage === null &&
    last?.kind === 'entry' &&
    removalOf(last) === null &&
    !records.some(isDamaged)
  );
}

export function recordsOf({ view }: NodeDisk): DiskRecord[] {
  return view?.page.batches.flatMap(({ records }) => records) ?? [];
}
