import type { Core } from './core.ts';
import { PAPER_REPLICATION } from './paper-replication.ts';
import { PIPELINED_REPLICATION } from './pipelined-replication.ts';
import type { ReplicationPolicy } from './send-append.ts';

/** Returns the policy in effect. Both keep their state in `Progress`, so the policy can change during a term. */
export function replicationPolicy(core: Core): ReplicationPolicy {
  return core.options.extensions.pipelining ? PIPELINED_REPLICATION : PAPER_REPLICATION;
}
