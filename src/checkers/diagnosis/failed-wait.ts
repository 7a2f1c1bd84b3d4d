// Finds what a failed test, or the clients of a run, were waiting for.
import type { TapeLine, TestOutcome, WaitBegin } from '../../analysis/model/recording-line.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import type { FailedWait } from './diagnosis.ts';

/** What the tester rejected: an apply, a commit or a leader without a majority, or the index of a command. */
export type FailedCheck =
  | 'applyConflict'
  | 'applyOrder'
  | 'snapshot'
  | 'noCommit'
  | 'noLeader'
  | 'index'
  | 'panic';

export interface Failure {
  wait: FailedWait;
  /** The test hung or was stopped, so it has no failure of its own. */
  isUnfinished: boolean;
  /** Null if the tester's message names none of these. */
  check: FailedCheck | null;
  outcome?: TestOutcome;
}

/** The course's tester waits this long for an agreement, and half as long for a leader. */
const AGREEMENT_MS = 10_000;
const LEADER_MS = 5000;
/** Clients may wait this long for a fault to end and for an election before a run counts as stalled. */
const STALL_MS = 10_000;
/** Go reports a hang as a panic. */
const HANG = /test timed out|all goroutines are asleep/;
/** The messages of the course's testers, from 2020 on. */
const CHECKS: readonly (readonly [FailedCheck, RegExp])[] = [
  ['applyConflict', /commit index=|committed values .*do not match/],
  [
    'snapshot',
    /snapshot doesn't match|^(?!panic).*(?:nil snapshot|snapshot decode(?:\(\))? error)|^decode error/i,
  ],
  ['applyOrder', /apply error|apply out of order/],
  ['panic', /^(?:panic|fatal error):/],
  ['noCommit', /committed but no majority|commit incorrectly|unexpected agreement/],
  ['noLeader', /expected no leader/],
  ['index', /cmd .* missing in|wrong value .* committed for index/],
];

export function findFailure(lines: readonly NumberedLine[]): Failure | null {
  const last = lines.findLast(({ line }) => line.outcome !== undefined)?.line;
  if (last?.outcome === undefined) {
    const wait = stalledClients(lines);
    return wait && { wait, isUnfinished: false, check: null };
  }
  const { result, message = '' } = last.outcome;
  if (result === 'passed') return null;
  const isUnfinished = result === 'unfinished' || HANG.test(message);
  const named = waitInMessage(message, last.t);
  const checks = isUnfinished ? [] : CHECKS;
  const check = checks.find(([, pattern]) => pattern.test(message.slice(0, 1000)))?.[0] ?? null;
  // These failures end the test whatever it is waiting for.
  const wait = check === null ? recordedWait(lines, last.t, named.for !== 'unknown') : null;
  return { wait: wait ?? named, isUnfinished, check, outcome: last.outcome };
}

/** `hasExpired`: the tester's message reports a wait that ran out of time. */
function recordedWait(lines: readonly NumberedLine[], end: number, hasExpired: boolean): FailedWait | null {
  const open = new Map<unknown, WaitBegin & { t: number }>();
  const waitOf = (
    { for: kind, t, command, index, servers }: WaitBegin & { t: number },
    to: number,
  ): FailedWait => ({
    for: kind === 'leader' || kind === 'agreement' || kind === 'commit' ? kind : 'unknown',
    from: t,
    to,
    isRecorded: true,
    ...(command !== undefined && { command }),
    ...(index !== undefined && { index }),
    ...(servers !== undefined && { servers }),
  });
  for (const { line } of lines) {
    const { wait, t } = line;
    if (wait === undefined) continue;
    const begin = open.get(wait.id);
    if (!('over' in wait)) open.set(wait.id, { ...wait, t });
    else if (begin !== undefined && !wait.isMet) return waitOf(begin, t);
    else open.delete(wait.id);
  }
  const [oldest] = open.values();
  // A panic or a time limit can interrupt a wait that would have been met.
  return oldest !== undefined && (hasExpired || end - oldest.t >= LEADER_MS) ? waitOf(oldest, end) : null;
}

/** Recognizes the two messages with which the course's tester ends a wait. */
function waitInMessage(message: string, to: number): FailedWait {
  const period = (ms: number) => ({ from: Math.max(0, to - ms), to, isRecorded: false });
  if (message.includes('expected one leader, got none')) return { for: 'leader', ...period(LEADER_MS) };
  const command = /one\((.{0,10000})\) failed to reach agreement/s.exec(message)?.[1];
  if (command === undefined) return { for: 'unknown', ...period(AGREEMENT_MS) };
  return { for: 'agreement', ...period(AGREEMENT_MS), ...(/^\w{1,20}$/.test(command) && { command }) };
}

/** Returns the period at the end of a run in which clients tried to write and no write succeeded. */
function stalledClients(lines: readonly NumberedLine[]): FailedWait | null {
  let from: number | null = null;
  let to = 0;
  let hasSucceeded = false;
  let hasNodes = false;
  const writers = new Set<unknown>();
  for (const { line } of lines) {
    // Quorumlab's own nodes report their messages in events, which a diagnosis does not read.
    if ((line.frame ?? line.status ?? line.event) !== undefined) return null;
    hasNodes ||= line.life === 'up';
    if (line.process === undefined) continue;
    const { type, f, t } = line as TapeLine & { f?: unknown };
    if (type === 'invoke' && f !== 'read') {
      writers.add(line.process);
      from ??= t;
    }
    if (!writers.has(line.process)) continue;
    to = t;
    if (type !== 'invoke') writers.delete(line.process);
    if (type !== 'ok') continue;
    from = null;
    hasSucceeded = true;
  }
  if (from === null || !hasNodes || (hasSucceeded && to - from < STALL_MS)) return null;
  return { for: 'clients', from, to, isRecorded: true };
}
