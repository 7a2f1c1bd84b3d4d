// The replies that a step of a lesson can expect: that of its last command, and those of requests that were pending.

import type { FinishedRequest } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';

export interface Reply {
  ok: boolean;
  text: string;
  /** The pending requests that any command of the step has finished. */
  finished?: readonly FinishedRequest[];
  /** In a goal, the immediate replies to the moves before the last. */
  earlier?: readonly Pick<Reply, 'ok' | 'text'>[];
}

export function repliesIn(reply: Reply | null): readonly Pick<Reply, 'ok' | 'text'>[] {
  return reply === null ? [] : [reply, ...(reply.finished ?? []), ...(reply.earlier ?? [])];
}

export function describeReply({ text, finished = [] }: Reply): string {
  return finished.length === 0 ? `the reply was ${text}` : finished.map(resultText).join('; ');
}

/** Returns the requests that finished between the two views. After a reset or an undo, there are none. */
export function finishedBetween(
  before: Pick<ClusterView, 'step'>,
  after: Pick<ClusterView, 'step'>,
): readonly FinishedRequest[] {
  if ((after.step?.moves?.count ?? 0) < (before.step?.moves?.count ?? 0)) return [];
  const known = before.step?.finished?.at(-1)?.number ?? 0;
  return after.step?.finished?.filter(({ number }) => number > known) ?? [];
}

export function resultLines(finished: readonly FinishedRequest[]): ConsoleLine[] {
  return finished.map((request) => ({ tone: 'value', text: resultText(request) }));
}

export function resultText({ line, ok, text }: Omit<FinishedRequest, 'number'>): string {
  return `${line} ${ok ? 'returned' : 'failed:'} ${text}`;
}
