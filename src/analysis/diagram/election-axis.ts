// The time axis of an election. A timeout can be 1,000 times as long as a vote, so the axis keeps only the order of events.
// The position of an event depends on earlier events alone, and therefore stays in place while later ones arrive.
import type { ElectionContent } from '../election/election.ts';
import { beginOf, endOf } from '../timeline/messages.ts';

/** Distances, as multiples of the width of one arrow. */
const GAP = { event: 0.04, send: 0.15, reply: 0.3, step: 0.9, failedRound: 2.4, start: 0.9, end: 0.6 };
/** The width of an ordinary election: the loss of the leader, a pre-vote, a vote and the first commit. */
const RESERVED = { base: 10.2, perNode: 0.3 };
/** A longer election gets this much more room at a time. */
const EXTENSION = 3;

export interface ElectionAxis {
  /** Returns the left edge for a time before the first event, and `end` for a time after the last. */
  xOf(at: number): number;
  /** The x coordinate at which the lanes end. */
  end: number;
}

/** Places the event at `at` at least `gap` after the event at `after`, by default the previous one. */
interface Constraint {
  at: number;
  gap: number;
  after?: number | undefined;
}

export function electionAxis(
  content: ElectionContent,
  isGrowing: boolean,
  left: number,
  right: number,
): ElectionAxis {
  const offsets = new Map<number, number>();
  let last = GAP.start;
  for (const { at, gap, after } of constraintsOf(content, isGrowing).sort((a, b) => a.at - b.at)) {
    if (offsets.size > 0 && after !== at)
      last = Math.max(last + GAP.event, (offsets.get(after ?? at) ?? last) + gap);
    offsets.set(at, last);
  }
  const used = last + GAP.end;
  const reserved = RESERVED.base + RESERVED.perNode * content.lanes.length;
  const total = isGrowing
    ? reserved + Math.max(0, Math.ceil((used - reserved) / EXTENSION)) * EXTENSION
    : used;
  const toPixels = (offset: number): number => left + (offset / total) * (right - left);
  const [times, places] = [[...offsets.keys()], [...offsets.values()].map(toPixels)];
  const end = toPixels(used);
  const xOf = (at: number): number => {
    const next = times.findIndex((each) => each >= at);
    if (next < 0) return times.length === 0 && Number.isFinite(at) ? left : end;
    if (times[next] === at) return places[next] ?? end;
    if (next === 0) return left;
    const [low = 0, high = 0] = times.slice(next - 1, next + 1);
    const [from = 0, to = 0] = places.slice(next - 1, next + 1);
    return from + ((at - low) / (high - low)) * (to - from);
  };
  return { xOf, end };
}

function constraintsOf(
  { steps, rounds, messages, lanes }: ElectionContent,
  isGrowing: boolean,
): Constraint[] {
  const events: Constraint[] = steps.map(({ at }, position) => ({
    at,
    gap: GAP.step,
    after: steps[position - 1]?.at ?? at,
  }));
  for (const { kind, at, until } of rounds) {
    events.push({ at, gap: GAP.step, after: Math.min(at, steps[0]?.at ?? at) });
    // The room comes before the end of a failed round, because a rival may start the next one slightly earlier.
    if (until !== null && (kind === 'failed' || kind === 'folded'))
      events.push({ at: until - (until - at) / 10, gap: GAP.failedRound, after: at });
  }
  for (const message of messages) {
    const { reply, delivery } = message;
    const at = beginOf(message);
    const after = reply ? endOf(reply.request) : rounds.findLast((round) => round.at <= at)?.at;
    events.push({ at, gap: reply ? GAP.reply : GAP.send, after });
    // A request can be stamped slightly before the first round.
    if (after === undefined) events.push({ at, gap: GAP.step, after: Math.min(at, steps[0]?.at ?? at) });
    if (delivery === 'delivered') events.push({ at: endOf(message), gap: 1, after: at });
  }
  // The axis of a growing election also covers the changes of role since its last message.
  const lastAt = Math.max(...events.map(({ at }) => at));
  const changes = isGrowing
    ? lanes.flatMap(({ spans }) => spans.slice(1).filter(({ at }) => at > lastAt))
    : [];
  return [...events, ...changes.map(({ at }) => ({ at, gap: 0 }))];
}
