// The behavior in which a node may differ from a production node. Only src/sandbox defines another variant: no setting,
// flag or request selects one.

import type { Keyspace } from '../../kv/keyspace.ts';
import type { StatePreview } from '../../protocol/control/node-status.ts';
import type { RuleDecision } from '../../protocol/control/stepping.ts';
import type { RaftOptions } from '../../raft/options.ts';
import type { Recovered } from '../../storage/types.ts';
import type { NodeDisk } from './node-disk.ts';

export interface NodeVariant {
  /** Returns overrides for the core. `raiseDiverged` emits an `alarmRaised` event, and throws while the core is being created. */
  raftOptions(
    raiseDiverged: (message: string) => void,
    onDecision: (decision: RuleDecision) => void,
  ): Partial<RaftOptions>;
  wrapDisk(disk: NodeDisk): NodeDisk;
  /** Returns the state with which `wrapDisk` would start the node, given the contents of the files. */
  recover?(recovered: Recovered): Recovered;
  /** Returns the values to include in the node's status. A production node reports none. */
  previewState?(keyspace: Keyspace): StatePreview;
  transfersLeadershipOnStop: boolean;
  /** Whether the leader appends an entry when a key is due to expire. [K8] */
  advancesTime: boolean;
  drawsClusterUid: boolean;
}

export const PRODUCTION_VARIANT: NodeVariant = {
  raftOptions: () => ({}),
  wrapDisk: (disk) => disk,
  transfersLeadershipOnStop: true,
  advancesTime: true,
  drawsClusterUid: true,
};
