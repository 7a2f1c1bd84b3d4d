// Chooses the nodes and the index whose history accompanies a rejected or missing apply, a panic or an early exit.
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import type { LinkResult } from './diagnosis.ts';
import type { Failure } from './failed-wait.ts';
import { type HistorySubject, historyOf, type IndexHistory } from './index-history.ts';
import { type Apply, findRejectedApply, lastSnapshots } from './rejected-apply.ts';
import type { Run } from './run.ts';

/** These limits keep the report of a test on one screen. */
const NODES_MAX = 2;
const EVENTS_MAX = 12;

export function failureHistories(
  run: Run,
  lines: readonly NumberedLine[],
  failure: Failure,
  broken: LinkResult | null,
): IndexHistory[] {
  const subjects = subjectsOf(run, lines, failure, broken).slice(0, NODES_MAX);
  return subjects
    .map((subject) => historyOf(run, lines, subject, EVENTS_MAX / subjects.length))
    .filter(({ events }) => events.length > 0);
}

function subjectsOf(
  run: Run,
  lines: readonly NumberedLine[],
  failure: Failure,
  broken: LinkResult | null,
): HistorySubject[] {
  const { check, outcome, wait } = failure;
  const atEnd = (node: string, index: number | null = null) => ({
    node,
    index,
    until: { line: Infinity, t: wait.to },
  });
  const evidence = broken?.evidence;
  if (evidence?.kind === 'neverApplied') return evidence.nodes.map((node) => atEnd(node, evidence.index));
  // An early exit, or a message of the tester that is not known here, has no broken link.
  const isUnexplained = check === null && wait.for === 'unknown' && broken === null && !failure.isUnfinished;
  if (check === null && !isUnexplained) return [];
  const subjectOf = (apply: Apply) => ({
    node: apply.node,
    index: apply.isSnapshot ? null : apply.index,
    until: apply,
  });
  const rejected = findRejectedApply(run, outcome?.message ?? '');
  // Either node of a conflict may have the wrong entry.
  if (rejected?.kind === 'conflict') return [rejected.other, rejected.apply].map(subjectOf);
  if (rejected !== null) return [subjectOf(rejected.apply)];
  if (check !== null && check !== 'panic' && check !== 'snapshot') return [];
  const delivered = check === 'panic' ? [] : lastSnapshots(run, wait.to);
  if (delivered.length > 0) return delivered.map(subjectOf);
  if (outcome?.panicked !== undefined) return [atEnd(outcome.panicked)];
  // The node is unknown, so report the nodes that have applied nothing since a restart, the latest first.
  const idle = [...new Set(run.stops.map(({ node }) => node).reverse())]
    .map((node) => atEnd(node))
    .filter((subject) => historyOf(run, lines, subject, 0).idleSinceRestartMs !== null);
  const last = run.applies.at(-1);
  return idle.length === 0 && isUnexplained && last !== undefined ? [atEnd(last.node)] : idle;
}
