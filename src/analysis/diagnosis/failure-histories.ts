// Chooses the nodes and the index whose history accompanies a rejected apply or a panic.
import type { NumberedLine } from '../recording/reader.ts';
import type { Failure } from './failed-wait.ts';
import { type HistorySubject, historyOf, type IndexHistory } from './index-history.ts';
import { type Apply, findRejectedApply, lastSnapshots } from './rejected-apply.ts';
import type { Run } from './run.ts';

/** These limits keep the report of a test on one screen. */
const NODES_MAX = 2;
const EVENTS_MAX = 12;

export function failureHistories(run: Run, lines: readonly NumberedLine[], failure: Failure): IndexHistory[] {
  const subjects = subjectsOf(run, lines, failure).slice(0, NODES_MAX);
  return subjects
    .map((subject) => historyOf(run, lines, subject, EVENTS_MAX / subjects.length))
    .filter(({ events }) => events.length > 0);
}

function subjectsOf(run: Run, lines: readonly NumberedLine[], failure: Failure): HistorySubject[] {
  const { check, outcome, wait } = failure;
  if (check === null) return [];
  const subjectOf = (apply: Apply) => ({
    node: apply.node,
    index: apply.isSnapshot ? null : apply.index,
    until: apply,
  });
  const rejected = findRejectedApply(run, outcome?.message ?? '');
  // Either node of a conflict may have the wrong entry.
  if (rejected?.kind === 'conflict') return [rejected.other, rejected.apply].map(subjectOf);
  if (rejected !== null) return [subjectOf(rejected.apply)];
  if (check !== 'panic' && check !== 'snapshot') return [];
  const delivered = check === 'snapshot' ? lastSnapshots(run, wait.to) : [];
  if (delivered.length > 0) return delivered.map(subjectOf);
  const atEnd = (node: string) => ({ node, index: null, until: { line: Infinity, t: wait.to } });
  if (outcome?.panicked !== undefined) return [atEnd(outcome.panicked)];
  // The node is unknown, so report the nodes that have applied nothing since a restart, the latest first.
  return [...new Set(run.stops.map(({ node }) => node).reverse())]
    .map(atEnd)
    .filter((subject) => historyOf(run, lines, subject, 0).idleSinceRestartMs !== null);
}
