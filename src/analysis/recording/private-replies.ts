// Removes what the user only read from the parts of the view that are recorded, because recordings are shared.
import type { ReplySummary } from '../../../engine/protocol/control/request-report.ts';
import type { StepView } from '../../../engine/protocol/control/stepping.ts';
import type { ClientRequest } from '../model/client-request.ts';
import type { DataLoss } from '../model/fault-result.ts';
import type { LessonLine, LessonView } from '../model/lesson-view.ts';

/** Replaces a reply. The window shows it as in "reply from n1". */
const OMITTED = 'reply';
export const NOT_RECORDED = '(not recorded)';

/** A plain acknowledgment holds no value. Any other reply can, also that of a write such as `incr`. */
const withoutValue = (text: string): string => (text === 'OK' ? text : OMITTED);

/** Returns a named client's request with its command and keys, and without the values that it wrote or read. */
export function withoutValues(request: ClientRequest): ClientRequest {
  const { command, keys, reply, fault } = request;
  // An error's code is in capitals, and the rest of its text can quote a value.
  const summary = <Reply extends ReplySummary>(given: Reply): Reply => ({
    ...given,
    text:
      /^(?:OK$|redirected to n\d+$)/.exec(given.text)?.[0] ??
      (given.kind === 'ok' ? NOT_RECORDED : (/^[A-Z_]+/.exec(given.text)?.[0] ?? 'error')),
  });
  return {
    ...request,
    text: [command, ...keys].join(' '),
    ...(reply && { reply: summary(reply) }),
    ...(fault?.lostReply && { fault: { ...fault, lostReply: summary(fault.lostReply) } }),
  };
}

/** Returns the loss without its keys if some of them can come from a backup. */
export function withoutRestoredKeys(loss: DataLoss): DataLoss {
  const { keys: _keys, isAfterRestore, ...counts } = loss;
  return isAfterRestore ? counts : loss;
}

/** Returns the step without the replies of real nodes. A sandbox holds only the values that were typed into it. */
export function withoutReplies(step: StepView): StepView {
  if (step.rules !== null) return step;
  const finished = step.finished?.map((each) => ({ ...each, text: withoutValue(each.text) }));
  const requests = step.requests?.map(({ result, ...request }) => ({
    ...request,
    result: 'text' in result ? { ...result, text: withoutValue(result.text) } : result,
  }));
  return { ...step, ...(finished && { finished }), ...(requests && { requests }) };
}

/** Returns a lesson on the user's cluster without its replies, and without the texts that can quote them. */
export function withoutLessonReplies(lesson: LessonView): LessonView {
  if (!lesson.onOwnCluster) return lesson;
  const { stop, stall: _, ended, lines, ...rest } = lesson;
  return {
    ...rest,
    lines: lines.map(withoutLineReply),
    ended: ended && {
      ...ended,
      why: ended.why && 'The reason is not recorded, because it can quote a value.',
    },
    ...(stop && { stop: { ...stop, happened: null, details: stop.details.map(withoutLineReply) } }),
  };
}

function withoutLineReply<Line extends LessonLine>(line: Line): Line {
  if (line.kind === 'did') return { ...line, reply: line.reply === 'OK' ? line.reply : NOT_RECORDED };
  return line.kind === 'expected' ? { ...line, instead: null } : line;
}
