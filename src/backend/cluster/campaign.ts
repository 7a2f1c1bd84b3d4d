// Starts an election when the user asks for one. While there is a leader that works, the others refuse their votes. Then the
// user gets an error that says so.

import { sleep } from '../../../engine/client/timer.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../analysis/model/leader.ts';
import type { Supervisor } from './supervisor.ts';

/** A successful election takes much less time. */
const OUTCOME_MS_MAX = 600;
const LOOK_INTERVAL_MS = 20;

/** Rejects when the old leader still leads afterwards. */
export async function campaign(
  { supervisor, view }: { supervisor: Pick<Supervisor, 'act'>; view: () => ClusterView },
  nodeId: NodeId,
): Promise<void> {
  const leads = () => leaderOf(view())?.process.nodeId ?? null;
  const before = leads();
  await supervisor.act(nodeId, { kind: 'campaign' });
  // In step mode the user decides how the election continues.
  if (view().step !== undefined) return;
  const deadline = performance.now() + OUTCOME_MS_MAX;
  while (leads() === before && performance.now() < deadline) {
    await sleep(LOOK_INTERVAL_MS);
  }
  if (before === null || leads() !== before) return;
  throw new Error(
    `n${nodeId} started an election, but it was rejected because the leader, n${before}, is healthy (leader stickiness, thesis §4.2.3). ` +
      `To make n${nodeId} the leader, transfer leadership: step-down leader n${nodeId}.`,
  );
}
