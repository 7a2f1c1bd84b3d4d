// Predicts a node's next start by running the production recovery on a copy-on-write view of its data directory.
import type { RecoveryReport } from '../../protocol/control/recovery-report.ts';
import { type FileSystem, joinPath } from '../../storage/files/file-system.ts';
import { OverlayFileSystem } from '../../storage/files/overlay-file-system.ts';
import { openStorage, type StorageOptions } from '../../storage/open-storage.ts';
import { listRecoverySteps } from '../../storage/recovery-steps.ts';
import { readKeyspace } from '../driver/snapshot-receiver.ts';
import { refuseForeignSnapshot } from './cluster-origin.ts';
import type { NodeOwner } from './directory-markers.ts';
import { requireOwner } from './folder-owner.ts';
import type { NodeVariant } from './node-variant.ts';

/** The settings of the next start. See NodeConfig. */
export interface PredictionRequest {
  folder: string;
  clusterId: string;
  nodeId: number;
  wasMember: boolean;
}

/** The size of new segments, which exist only in the overlay. It does not affect recovery. */
const SEGMENT_BYTES = 4096;
/** A prediction must not use the timers or random numbers of a deterministic cluster. */
const STOPPED_CLOCK: StorageOptions['clock'] = { now: () => 0, random: () => 0, after: () => () => {} };

/**
 * Returns what the next start will keep and discard. Reads the entire log and snapshot, but writes nothing and takes no
 * lock, so the caller must discard the result if the files change meanwhile. `owner` is the content of `node.json`.
 */
export async function predictRecovery(
  fs: FileSystem,
  { folder, clusterId, nodeId, wasMember }: PredictionRequest,
  owner: NodeOwner | null,
  variant?: Pick<NodeVariant, 'recover'>,
): Promise<RecoveryReport> {
  try {
    const { log, recovered } = await openStorage({
      fs: new OverlayFileSystem(fs),
      folder,
      wasMember,
      segmentBytes: SEGMENT_BYTES,
      idleMarkMs: 0,
      clock: STOPPED_CLOCK,
      onFatal: () => {},
      load: async ({ name }, reader) => {
        const { origin } = await readKeyspace(reader);
        refuseForeignSnapshot({ readOwner: () => owner }, joinPath(folder, name), origin);
      },
      reset: () => {},
    });
    await log.close();
    if (owner !== null) requireOwner(owner, { clusterId, nodeId, dataDir: folder });
    return {
      outcome: 'recovered',
      steps: listRecoverySteps(variant?.recover?.(recovered) ?? recovered),
    };
  } catch (error) {
    return { outcome: 'failed', message: error instanceof Error ? error.message : String(error) };
  }
}
