// The replies of `heal` and `resume`, which name the conditions that remain afterwards.
import { sleep } from '../../../engine/client/timer.ts';
import type { Alarm } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { assess, type Problem } from '../../analysis/model/assessment.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { isUnresponsive } from '../../analysis/model/process-state.ts';

/** The alarm of an injected fault lasts until the node has retried its write and reported again. */
const CLEAR_MS_MAX = 2000;
const POLL_MS = 50;

const CONDITIONS: Partial<Record<Alarm | Problem['kind'], string>> = {
  noSpace: 'still reports a full disk; free some space',
  storeFull: 'still reports a full store; delete some keys',
  diskHung: 'still reports a stalled disk',
  diverged: 'still reports a diverged log',
  dataDiffers: 'still reports a data mismatch',
  unreachable: 'is unreachable',
  down: 'is down',
};

/** Returns `success` if no condition remains. `advice` is appended in either case. */
export async function healReply(
  view: () => ClusterView,
  success: string,
  advice: string,
): Promise<ConsoleLine[]> {
  await waitWhile(() => conditionsOf(view()).length > 0);
  const conditions = conditionsOf(view());
  if (conditions.length === 0) return [{ tone: 'ok', text: success + advice }];
  return [{ tone: 'note', text: `Injected faults removed, but ${conditions.join('. ')}${advice}` }];
}

export async function resumeReply(view: () => ClusterView, nodeId: NodeId): Promise<ConsoleLine[]> {
  const isSilent = (): boolean =>
    view().nodes.some((node) => node.process.nodeId === nodeId && isUnresponsive(node));
  await waitWhile(isSilent);
  return [
    isSilent() ? { tone: 'note', text: silenceText(nodeId) } : { tone: 'ok', text: `n${nodeId} resumed` },
  ];
}

async function waitWhile(holds: () => boolean): Promise<void> {
  for (let ms = 0; ms < CLEAR_MS_MAX && holds(); ms += POLL_MS) await sleep(POLL_MS);
}

function silenceText(nodeId: NodeId): string {
  return `n${nodeId} is still unresponsive; run "kill n${nodeId}" and then "restart n${nodeId}"`;
}

function conditionsOf(view: ClusterView): string[] {
  // A sandbox has only injected faults, and its alarms do not clear until the next move.
  if (view.step !== undefined) return [];
  return assess(view).problems.flatMap((problem) => {
    if (problem.kind === 'unresponsive') return silenceText(problem.nodeId);
    const text = CONDITIONS[problem.kind === 'alarm' ? problem.alarm : problem.kind];
    return text === undefined ? [] : `n${problem.nodeId} ${text}`;
  });
}
