// The reply of `heal`, which names the conditions that remain after the injected faults are removed.
import { sleep } from '../../../engine/client/timer.ts';
import type { Alarm } from '../../../engine/protocol/control/node-status.ts';
import { assess, type Problem } from '../../analysis/model/assessment.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';

/** The alarm of an injected fault lasts until the node has retried its write and reported again. */
const CLEAR_MS_MAX = 2000;
const POLL_MS = 50;

const CONDITIONS: Partial<Record<Alarm | Problem['kind'], string>> = {
  noSpace: 'still reports a full disk; free some space',
  storeFull: 'still reports a full store; delete some keys',
  diskHung: 'still reports a stalled disk',
  diverged: 'still reports a diverged log',
  dataDiffers: 'still reports a data mismatch',
  unresponsive: 'is not responding',
  unreachable: 'is unreachable',
  down: 'is down',
};

/** Returns `success` if no condition remains. `advice` is appended in either case. */
export async function healReply(
  view: () => ClusterView,
  success: string,
  advice: string,
): Promise<ConsoleLine[]> {
  for (let ms = 0; ms < CLEAR_MS_MAX && conditionsOf(view()).length > 0; ms += POLL_MS) await sleep(POLL_MS);
  const conditions = conditionsOf(view());
  if (conditions.length === 0) return [{ tone: 'ok', text: success + advice }];
  return [{ tone: 'note', text: `Injected faults removed, but ${conditions.join('. ')}${advice}` }];
}

function conditionsOf(view: ClusterView): string[] {
  // A sandbox has only injected faults, and its alarms do not clear until the next move.
  if (view.step !== undefined) return [];
  return assess(view).problems.flatMap((problem) => {
    const text = CONDITIONS[problem.kind === 'alarm' ? problem.alarm : problem.kind];
    return text === undefined ? [] : `n${problem.nodeId} ${text}`;
  });
}
