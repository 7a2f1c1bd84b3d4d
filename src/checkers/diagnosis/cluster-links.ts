// The links that every other one depends on: a connected majority, and handlers that return.
import type { LinkResult } from './diagnosis.ts';
import type { Evidence, PendingCall } from './evidence.ts';
import type { Call } from './run.ts';
import { result, type Scene, STEP_MS, timeOnly } from './scene.ts';

export function majorityLink({ run, group, changed, wait, from, to }: Scene): LinkResult {
  const isMajority = group.length >= run.majority;
  // Tests also run without a majority on purpose.
  const isNeeded = wait.for !== 'unknown' && to - from >= STEP_MS;
  const status = isMajority ? 'held' : isNeeded ? 'broken' : 'undecided';
  return result('majority', status, { kind: 'connected', group, size: run.nodes.length, isMajority }, [
    changed,
  ]);
}

/** `nodes` are the nodes that could have delayed the test. */
export function handlersLink(scene: Scene, nodes: readonly string[]): LinkResult {
  const { run, wait, group, from, to } = scene;
  const stuck = nodes
    .map((node) => unanswered(scene, node))
    .filter((calls): calls is [Call, ...Call[]] => to - (calls[0]?.arrived?.t ?? to) >= 1.5 * STEP_MS)
    .sort(([left], [right]) => left.sent.t - right.sent.t);
  // A foreign recording may omit answers, while `lab` records the calls that are never answered as well.
  if (stuck.length > 0 && !run.hasAnswers && run.calls.some(({ replied }) => replied))
    return result('handlers', 'notObserved', { kind: 'notRecorded', what: 'answers' }, [timeOnly(from)]);
  const [first] = stuck[0] ?? [];
  if (first === undefined)
    return result('handlers', 'held', { kind: 'handlersReturned', ...slowestHandler(scene) }, [
      timeOnly(from),
    ]);
  const described = stuck.map(([{ to: node, type, arrived, sent }, ...later]) => ({
    node,
    type,
    count: later.length + 1,
    since: (arrived ?? sent).t,
    ...pendingCall(
      run.calls.filter((call) => call.from === node),
      (arrived ?? sent).t,
      to,
    ),
  }));
  // Clients need only a majority, and a Maelstrom node may ignore a request on purpose.
  const isTolerable = wait.for === 'clients' && group.length - stuck.length >= run.majority;
  const isUncertain = isTolerable || run.unread.some(({ t }) => t >= first.sent.t && wait.for === 'clients');
  const evidence = { kind: 'handlersStuck', nodes: described } as const;
  return result(
    'handlers',
    isUncertain ? 'undecided' : 'broken',
    evidence,
    [first.sent, first.arrived],
    first.to,
  );
}

/** Returns the slowest handler of the scene if it took longer than a typical election timeout. */
function slowestHandler({
  run,
  group,
  from,
  to,
}: Scene): Omit<Extract<Evidence, { kind: 'handlersReturned' }>, 'kind'> {
  let slowest = { node: '', type: 'RequestVote' as Call['type'], since: 0, ms: 0 };
  for (const { to: node, type, arrived, answer } of run.calls) {
    const end = Math.min(answer?.t ?? to, to);
    if (arrived === undefined || !group.includes(node) || (answer ?? arrived).t < from) continue;
    if (answer !== undefined && end - arrived.t > slowest.ms)
      slowest = { node, type, since: arrived.t, ms: end - arrived.t };
  }
  return slowest.ms >= STEP_MS / 2 ? { slowest } : {};
}

/** Returns the calls that a node left unanswered after it last answered a call of the same type. */
function unanswered({ run, to, wait }: Scene, node: string): Call[] {
  const restart = run.stops.findLast((stop) => stop.node === node && stop.t < to)?.t ?? -1;
  const arrivalOf = ({ arrived }: Call): number => arrived?.t ?? -1;
  const calls = run.calls
    .filter((call) => call.to === node && arrivalOf(call) > restart && arrivalOf(call) <= to)
    .sort((left, right) => arrivalOf(left) - arrivalOf(right));
  const keyOf = ({ type }: Call): string => (wait.for === 'clients' ? '' : type);
  const lastAnswered = new Map(
    calls.filter(({ answer }) => answer).map((call) => [keyOf(call), arrivalOf(call)]),
  );
  return calls.filter((call) => !call.answer && arrivalOf(call) > (lastAnswered.get(keyOf(call)) ?? -1));
}

/** Returns the latest of `calls` that was sent by the time `from` and had not returned at the time `to`. */
export function pendingCall(calls: readonly Call[], from: number, to: number): { pending?: PendingCall } {
  const call = calls.findLast(
    ({ sent, replied, lost }) => sent.t <= from && ((replied ?? lost)?.t ?? to) >= to,
  );
  return call === undefined ? {} : { pending: { to: call.to, type: call.type, since: call.sent.t } };
}
