// Describes the moment at which a leader was killed.

import type { KillPointReport } from '../../../../engine/protocol/control/kill-point.ts';
import { count } from './format.ts';

/** Returns a clause that follows the leader's name. */
export function killPointClause({ point, index }: Pick<KillPointReport, 'point' | 'index'>): string {
  return point === 'after-commit'
    ? `was killed after it committed entry ${count(index)}, before any reply`
    : `was killed before it stored or sent entry ${count(index)}`;
}
