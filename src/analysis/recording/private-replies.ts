// Removes what the user only read from the parts of the view that are recorded, because recordings are shared.
import type { StepView } from '../../../engine/protocol/control/stepping.ts';

/** Replaces a reply. The window shows it as in "reply from n1". */
const OMITTED = 'reply';

/** A plain acknowledgment holds no value. Any other reply can, also that of a write such as `incr`. */
const withoutValue = (text: string): string => (text === 'OK' ? text : OMITTED);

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
