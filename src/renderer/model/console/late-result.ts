// The console line for a write whose result arrived after its reply.
import type { ConsoleLine } from '../../../analysis/model/console-line.ts';
import type { TypedWrite } from '../../../analysis/model/typed-write.ts';
import { decisiveAttempt } from '../../../drawings/write/write-progress.ts';
import { count } from '../text/format.ts';

/** Returns the result of a write that received no reply, once the nodes have reported it. */
export function lateResultLine(write: TypedWrite): ConsoleLine | null {
  const attempt = decisiveAttempt(write);
  if (write.outcome?.type !== 'unknown' || attempt?.fate === undefined) return null;
  const failure = write.outcome.code === 'TIMEOUT' ? 'Timed out' : 'No reply';
  return attempt.fate === 'committed' && !attempt.isLost
    ? { tone: 'ok', text: `${failure}, but committed as entry ${count(attempt.index)}.` }
    : {
        tone: 'error',
        text: `${failure}, and entry ${count(attempt.index)} was ${attempt.isLost ? 'committed and then lost' : 'replaced'}.`,
      };
}
