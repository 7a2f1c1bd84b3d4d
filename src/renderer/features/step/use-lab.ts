// Identifies a cluster of the user's own programs.
import type { AppInfo } from '../../../shared/contract.ts';
import { useCluster, useTape } from '../../store/panel-context.tsx';
import { showsOwnCluster } from '../../store/tape-cursor.ts';

/** Returns null unless the window shows the live programs of `quorumlab lab`, or their past. */
export function useLab(): NonNullable<AppInfo['lab']> | null {
  const isOwn = useTape(showsOwnCluster);
  return useCluster(({ info }) => (isOwn ? (info?.lab ?? null) : null));
}
