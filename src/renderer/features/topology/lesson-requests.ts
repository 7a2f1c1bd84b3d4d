// The reads and writes that a lesson has sent to real nodes, for the client's card.
import type { LessonView } from '../../../analysis/model/lesson-view.ts';
import { commandOf, type ShownRequest } from '../../model/cluster/node-requests.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { milliseconds } from '../../model/text/format.ts';

/** A faster reply is shown without its time. */
const SLOW_MS = 100;

/** Returns undefined if there are none, or if the clients' lanes show them. */
export function lessonRequests(lesson: LessonView | null): ShownRequest[] | undefined {
  if (lesson?.show?.view === 'clients') return undefined;
  const requests = (lesson?.lines ?? []).flatMap((each, number): ShownRequest[] => {
    if (each.kind !== 'did' || !isRequest(each.line)) return [];
    const { line, ok, reply, receipt } = each;
    // The first line of a transaction's reply names the branch that ran.
    const text = (reply.split('\n')[0] || 'OK').replace(/^then: .*/, 'true').replace(/^else: .*/, 'false');
    const result = { kind: ok ? 'ok' : 'error', text } as const;
    // Every Redis reply has a receipt, even an error.
    if (receipt === undefined && commandOf(line)?.type === 'redis')
      return [{ number, nodeId: 0, line, result, summary: 'no reply' }];
    const from = receipt === undefined ? '' : ` from ${nodeName(receipt.node)}`;
    const time =
      receipt !== undefined && receipt.elapsedMs >= SLOW_MS
        ? ` after ${milliseconds(receipt.elapsedMs)}`
        : '';
    return [{ number, nodeId: receipt?.node ?? 0, line, result, summary: `${text}${from}${time}` }];
  });
  return requests.length === 0 ? undefined : requests;
}

function isRequest(line: string): boolean {
  const outer = commandOf(line);
  const command = outer?.type === 'at' ? outer.command : outer;
  return command?.type === 'operations' || command?.type === 'txn' || command?.type === 'redis';
}
