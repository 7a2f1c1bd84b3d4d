// Opens the Disk tab at the newest record of a key.
import type { DiskPlace } from '../../../engine/protocol/control/disk-page.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { shownKey } from '../../shared/console/quoting.ts';
import { indexOf, isAt } from '../model/cluster/disk-records.ts';
import { showOnDisk } from '../store/disk-state.ts';
import type { Panel } from './panel.ts';

/** Searches the logs of all managed nodes, because only some may still have the record. `preferred` wins a tie. */
export async function showKeyOnDisk(
  { actions, cluster, stores }: Pick<Panel, 'actions' | 'cluster' | 'stores'>,
  key: string,
  preferred?: NodeId,
): Promise<void> {
  const search = async (nodeId: NodeId): Promise<{ nodeId: NodeId; index: number; place: DiskPlace }[]> => {
    const { page } = await actions.readDiskPage({ nodeId, anchor: { kind: 'key', key }, limit: 1 });
    const record = page.batches.flatMap(({ records }) => records).find((each) => isAt(each, page.target));
    const index = record && indexOf(record);
    return index && page.target ? [{ nodeId, index, place: page.target }] : [];
  };
  const nodeIds = cluster.liveNodes.flatMap(({ process }) => (process.isElsewhere ? [] : process.nodeId));
  try {
    const found = (await Promise.all(nodeIds.map(search))).flat();
    const [newest] = found.sort(
      (a, b) => b.index - a.index || Number(b.nodeId === preferred) - Number(a.nodeId === preferred),
    );
    if (newest !== undefined) showOnDisk(stores, newest.nodeId, { kind: 'around', place: newest.place });
    else
      actions.notify(
        `No log has a record of ${shownKey(key)}`,
        'The key was never written, or its records were lost or compacted into a snapshot.',
      );
  } catch (error) {
    actions.notify(`Could not find ${shownKey(key)}`, (error as Error).message);
  }
}
