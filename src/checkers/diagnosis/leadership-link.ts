// Explains whether a leader stayed, and what ended its tenure.
import { pendingCall } from './cluster-links.ts';
import type { LinkResult } from './diagnosis.ts';
import type { LeadershipEvidence } from './evidence.ts';
import { measureIntervals, TOO_LATE_MS } from './intervals.ts';
import { result, type Scene, STEP_MS, type Tenure, timeOnly } from './scene.ts';

/** The lower end of the paper's election timeouts. A node that campaigns sooner did not time out. */
const TIMEOUT_MS_MIN = 150;

type Deposed = Extract<LeadershipEvidence, { kind: 'deposed' }>;

export function ledLink(scene: Scene, { leader, term, from, to, first }: Tenure): LinkResult {
  const isThroughout = from <= scene.wait.from && to >= scene.wait.to;
  return result('leadership', 'held', { kind: 'led', leader, term, from, to, isThroughout }, [first], leader);
}

/** Returns null unless the leader sent nothing in the last part of its tenure. */
export function silenceLink({ leader, term, calls, to }: Tenure): LinkResult | null {
  const last = calls.findLast(({ sent }) => sent.t <= to)?.sent;
  if (last === undefined || to - last.t < 1.5 * STEP_MS) return null;
  const evidence = {
    kind: 'leaderSilent',
    leader,
    term,
    since: last.t,
    to,
    ...pendingCall(calls, last.t, to),
  } as const;
  return result('leadership', 'broken', evidence, [last], leader);
}

/** Returns null unless the leader kept sending to the end of the scene, long after a later term had reached it. */
export function outdatedLink({ to }: Scene, { leader, term, calls }: Tenure): LinkResult | null {
  const last = calls.at(-1)?.sent;
  const { answer, replied } = calls.find((call) => call.replied && (call.answer?.term ?? 0) > term) ?? {};
  if (!last || !replied || answer?.term === undefined) return null;
  if (last.t - replied.t < STEP_MS || to - last.t > STEP_MS) return null;
  const evidence = {
    kind: 'outdatedLeader',
    leader,
    term,
    laterTerm: answer.term,
    since: replied.t,
    to: last.t,
  } as const;
  return result('leadership', 'broken', evidence, [last, replied], leader);
}

/** Describes the most common way in which the tenures ended. Returns null if no later term ended any of them. */
export function deposedLink(
  scene: Scene,
  tenures: readonly Tenure[],
): { tenure: Tenure; link: LinkResult } | null {
  const endings = tenures.flatMap((tenure) =>
    tenure.successor ? [{ tenure, how: endingOf(scene, tenure) }] : [],
  );
  const countOf = (by: string): number => endings.filter(({ how }) => how.by === by).length;
  const [ending] = endings.toSorted((left, right) => countOf(right.how.by) - countOf(left.how.by));
  if (ending?.tenure.successor === undefined) return null;
  const { tenure, how } = ending;
  const { leader, term } = tenure;
  const { node, t: at } = ending.tenure.successor;
  // A correct leader is also replaced after lost messages, or when a node returns with a later term.
  const status = how.by === 'lostRequests' || how.by === 'otherTerm' ? 'undecided' : 'broken';
  const timedOut = endings.filter((other) => other.how.by === 'lostRequests').map((other) => other.tenure);
  const intervals = how.by === 'lostRequests' && measureIntervals(scene.run, timedOut);
  const evidence = {
    kind: 'deposed',
    leader,
    term,
    node,
    at,
    count: endings.length,
    how,
    ...intervals,
  } as const;
  const moments = [tenure.first, tenure.successor ?? timeOnly(at)];
  return { tenure, link: result('leadership', status, evidence, moments, how.by === 'gap' ? leader : node) };
}

function endingOf({ changed }: Scene, { leader, calls, first, successor }: Tenure): Deposed['how'] {
  if (!successor?.isCampaign) return { by: 'otherTerm' };
  const { node, t } = successor;
  if (node === leader) return { by: 'leader' };
  const toNode = calls.filter((call) => call.to === node && call.sent.t <= t);
  const heard = toNode.findLast(({ answer }) => answer !== undefined && answer.t <= t - TOO_LATE_MS);
  const since = heard?.answer?.t ?? first.t;
  if (since < changed.t || (heard === undefined && t - since < TIMEOUT_MS_MIN)) return { by: 'otherTerm' };
  const ms = t - since;
  if (ms < TIMEOUT_MS_MIN) return { by: 'heardLeader', ms, wasRejected: heard?.answer?.isYes === false };
  if (toNode.some(({ sent }) => sent.t > since && sent.t < t - 30)) return { by: 'lostRequests' };
  return { by: 'gap', ms, ...pendingCall(calls, t - TIMEOUT_MS_MIN / 2, t) };
}
