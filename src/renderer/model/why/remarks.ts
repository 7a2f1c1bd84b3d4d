// What the `fault` and `action` lines of another program's tape say about the time before an election. They are its writer's
// own words: a card quotes them, and does not call them the cause.
import { durationsOf } from '../../../../engine/protocol/control/durations.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import type { Context, Step } from './explanation.ts';

/** The last of them. */
const REMARKS_MAX = 5;

/** The faults since the election before that were not over, and what somebody did just before. */
export function remarkSteps({ id, from, to, timing }: Episode, { episodes }: Context): readonly Step[] {
  const { nearMs } = durationsOf(timing);
  const items = episodes.flatMap((episode) => episode.items);
  // What is done to Quorumlab's own nodes, which give reasons, is told by what came of it.
  const isOwn = items.some(
    (item) => item.source === 'node' && item.event.type === 'roleChanged' && item.event.reason !== '',
  );
  const former = episodes.findLast((other) => other.id !== id && other.after !== null && other.from < from);
  const remarks = items
    .flatMap((item) => (item.source === 'userAction' && (item.isFault || !isOwn) ? item : []))
    .filter(({ at }) => (former?.to ?? at) <= at && at <= (to ?? at))
    .sort((left, right) => left.at - right.at);
  const isOver = (text: string, nodeId: number | null, since: number) =>
    remarks.some(
      (other) =>
        other.ends === text && other.nodeId === nodeId && since <= other.at && other.at < from - nearMs,
    );
  return remarks
    .filter(
      ({ at, text, nodeId, isFault, ends }) =>
        at >= from - nearMs || (isFault && ends === undefined && !isOver(text, nodeId, at)),
    )
    .slice(-REMARKS_MAX)
    .map(({ at, nodeId, text }) => ({ at, nodeId, text: `“${text}”`, rules: [] }));
}
