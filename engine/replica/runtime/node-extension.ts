// The optional extension of a node that has a parent. It may set the hooks of the client port and of the loop.

import type { Keyspace } from '../../kv/keyspace.ts';
import type { Clock } from '../../platform/clock.ts';
import type { ParentMessage } from '../../protocol/control/control.ts';
import type { Raft } from '../../raft/raft.ts';
import type { Replica } from '../replica.ts';

/** The parts of a node that its extension uses. */
export interface ExtendedNode {
  clock: Clock;
  raft: Raft;
  keyspace: Keyspace;
  replica: Replica;
  /** Sends the node's status to its parent. */
  reportStatus(): void;
}

export type ExtensionRequest = Extract<
  ParentMessage,
  { type: 'armKill' | 'armClientFaults' | 'releaseRequest' }
>;

export interface NodeExtension {
  execute(request: ExtensionRequest): Promise<void>;
}
