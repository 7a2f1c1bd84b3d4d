// The identity of a recovered cluster. replica/runtime/cluster-origin.ts describes the cluster UID.
import { randomInt } from 'node:crypto';
import { CLUSTER_UID_RANGE, isRecoveredClusterId } from '../../replica/runtime/cluster-origin.ts';

export { isRecoveredClusterId };

/**
 * Draws the ID and the UID of a recovered cluster. The UID alone would not exclude the old members, because a node without
 * a UID accepts any. Every release compares the ID. [W15]
 */
export function drawRecoveredIdentity(): { clusterId: string; origin: number } {
  const origin = randomInt(...CLUSTER_UID_RANGE);
  return { clusterId: `recovered-${origin.toString(16).padStart(12, '0')}`, origin };
}
