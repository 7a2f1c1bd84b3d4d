// Derives the expectations of a drafted lesson from what followed a command in the demonstration.

import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';
import { COMMAND_TABLE } from '../console/command-table.ts';
import { claimsBetween } from './elections.ts';
import { highestTerm, type Observation, parseExpectation } from './expectation.ts';
import { idsInState } from './texts.ts';
import type { TypedLine } from './typed-line.ts';

/** At pace 1, as all times here. */
const LOOK_INTERVAL_MS = 50;
/** `no election` is expected only if the user has waited so long without one. */
const CALM_MS = 2_000;
const DEADLINES_S = [2, 5, 10, 20, 30, 60];
const ALARMS = ['noSpace', 'diskHung', 'refetching', 'noQuorum'].map((alarm) => `alarm ${alarm}`);
const ANSWER_CHARS_MAX = 80;

/** The period after a command in which its effects are observed. */
interface Aftermath {
  viewAt: (at: number) => ClusterView;
  until: number;
  /** The view at `until`. */
  after: ClusterView;
  /** Whether the lesson has the client that `writes` needs. */
  hasClient: boolean;
}

/** Returns `answer` for a reply that is one short value. Other replies, such as a TTL, differ between runs. */
export function replyExpectation({ ok, reply = [], shownKeys = [] }: TypedLine): string | undefined {
  const [line] = reply;
  if (!ok || line === undefined || reply.length > 1) return undefined;
  const isValue = line.tone === 'value' && shownKeys.length > 0;
  // A lesson would read a variable after a dollar sign.
  const isWritable = line.text.length <= ANSWER_CHARS_MAX && !line.text.includes('$');
  return (isValue || line.text === '(nil)') && isWritable ? `answer ${line.text}` : undefined;
}

/** Returns whether the command's fault waits for a write. A run has no pauses, so an earlier write can trigger it. */
export function awaitsTrigger({ command, ok }: TypedLine, after: ClusterView): boolean {
  const isPending = after.faultResult?.faults.some(({ awaits, endedAt }) => awaits && endedAt === null);
  const isArmed = command.type === 'killAt' || command.type === 'clientFault';
  return ok && (isArmed || (command.type === 'fault' && isPending === true));
}

/** Returns the expectations that became true after the command. */
export function observedExpectations(typed: TypedLine, aftermath: Aftermath): string[] {
  const { command, ok, to, pace, before } = typed;
  const { until, after, hasClient } = aftermath;
  const isKeyCommand = COMMAND_TABLE[command.type].isClient === true;
  // A failed key command can still cause a failover, as at a kill point.
  if (!ok && !isKeyCommand) return ['refused'];
  const within = (at: number): string => `within ${deadline((at - to) / pace)}s`;
  const expect = [...firstTimes(typed, aftermath)].map(([text, at]) => `${text} ${within(at)}`);
  const failover = after.failovers.findLast(({ id }) => !before.failovers.some((gap) => gap.id === id));
  if (hasClient && failover?.firstAcknowledgedAt)
    expect.push(`writes ${within(failover.firstAcknowledgedAt)}`);
  if (!ok) return ['refused', ...expect];
  const isCalm = !isKeyCommand && until - to >= CALM_MS * pace && claimsBetween(before, after).length === 0;
  return expect.length === 0 && isCalm && !awaitsTrigger(typed, after)
    ? [`no election for ${CALM_MS / 1000}s`]
    : expect;
}

/** Returns the conditions that changed from false to true, each with the time at which it first held. */
function firstTimes(typed: TypedLine, { viewAt, until, after }: Aftermath): Map<string, number> {
  const { command, from, to, pace, before } = typed;
  const since = { from, at: to, state: before, term: highestTerm(before) };
  const isTrue = (text: string, view: ClusterView): boolean =>
    holds(text, { view, now: view.at, since, pace });
  // These restart all nodes, and then any of them may lead.
  const restartsAll = command.type === 'pace' || command.type === 'timing';
  const conditions = restartsAll ? ['a leader', 'all level'] : conditionsAfter(typed, after);
  const wasFalse = new Set(conditions.filter((text) => restartsAll || !isTrue(text, before)));
  const times = new Map<string, number>();
  const observe = (view: ClusterView, at: number): void => {
    for (const text of conditions.filter((each) => !times.has(each))) {
      if (!isTrue(text, view)) wasFalse.add(text);
      else if (wasFalse.has(text)) times.set(text, at);
    }
  };
  for (let at = to; at < until; at += LOOK_INTERVAL_MS * pace) observe(viewAt(at), at);
  if (to <= until) observe(after, until);
  return times;
}

function conditionsAfter({ command, before }: TypedLine, after: ClusterView): string[] {
  // A run does not repeat the user's pauses, so a leader that had stepped down here may still lead in it.
  const conditions = [latestClaimant(before) === null ? 'a leader' : 'new leader'];
  // A key command is not the reason why nodes catch up, and the next one shares its step.
  if (!COMMAND_TABLE[command.type].isClient) conditions.push('all level');
  conditions.push(...ALARMS);
  // Without a majority the leader steps down in every run, and later lines may address it as a follower.
  if (idsInState(after, 'running').length <= before.nodes.length / 2) conditions.push('no leader');
  return conditions;
}

function holds(text: string, seen: Pick<Observation, 'view' | 'now' | 'since' | 'pace'>): boolean {
  const expectation = parseExpectation(text);
  const writes = { lastAcknowledged: null, writesSince: 0, acknowledged: 0, unknown: 0, lost: null };
  const nothing = { former: null, newest: null, reply: null, problem: null };
  return !('error' in expectation) && expectation.holds({ ...seen, writes, ...nothing }) === true;
}

/** Returns the next longer deadline of DEADLINES_S, with time to spare for a busy machine. */
function deadline(ms: number): number {
  return DEADLINES_S.find((seconds) => seconds * 1000 >= ms * 3 + 1000) ?? 60;
}
