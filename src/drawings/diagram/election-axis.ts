// Spaces the events of an election on the causal axis.

import { beginOf, endOf } from '../../analysis/timeline/messages.ts';
import type { ElectionContent } from '../election/election.ts';
import type { DrawnMessage } from '../election/election-messages.ts';
import { type CausalAxis, type Constraint, causalAxis } from './causal-axis.ts';

/** Distances, as multiples of the width of one arrow. */
const GAP = { send: 0.15, reply: 0.3, step: 0.9, failedRound: 2.4, candidacy: 0.25, longLabel: 2 };
/** The width of an ordinary election: the loss of the leader, a pre-vote, a vote and the first commit. */
const RESERVED = { base: 10.2, perNode: 0.3 };

export function electionAxis(
  content: ElectionContent,
  isGrowing: boolean,
  left: number,
  right: number,
): CausalAxis {
  const reserved = isGrowing ? RESERVED.base + RESERVED.perNode * content.lanes.length : null;
  return causalAxis(constraintsOf(content, isGrowing), reserved, left, right);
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
  for (const { spans } of lanes) {
    // A rival's last candidacy stays visible, however brief it was.
    const position = spans.findLastIndex(({ role }) => role === 'candidate' || role === 'preCandidate');
    const [span, next] = [spans[position], spans[position + 1]];
    if (span && next?.role === 'follower' && span.at >= (steps[0]?.at ?? 0))
      events.push({ at: span.at, gap: 0 }, { at: next.at, gap: GAP.candidacy, after: span.at });
  }
  // The axis of a growing election also covers the changes of role since its last message.
  const lastAt = Math.max(...events.map(({ at }) => at));
  const changes = isGrowing
    ? lanes.flatMap(({ spans }) => spans.slice(1).filter(({ at }) => at > lastAt))
    : [];
  // The label of a folded exchange needs room after the last arrow.
  if (
    !isGrowing &&
    messages.some(({ folded, isFaint }: DrawnMessage) => !isFaint && (folded?.requests ?? 0) > 1)
  )
    events.push({ at: lastAt + 1, gap: GAP.longLabel });
  return [...events, ...changes.map(({ at }) => ({ at, gap: 0 }))];
}
