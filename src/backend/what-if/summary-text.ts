// The text of a search's report, for the window and the command line.

import {
  DEFAULT_RULES,
  EDITABLE_RULES,
  EXTENSIONS,
  SAFETY_RULES,
} from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { listed } from '../../analysis/checks/messages/sentences.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type {
  ScheduleEntry,
  ScheduleEvent,
  SearchRequest,
  SearchViolation,
  StuckFinding,
  UnsafeFinding,
} from '../../sandbox/search/types.ts';
import { counted } from '../../shared/console/counted.ts';
import type { SummaryStep, WhatIfReport } from '../../shared/what-if/report.ts';

type Description = Pick<WhatIfReport, 'headline' | 'detail'>;

const VIOLATIONS: Readonly<Record<SearchViolation, string>> = {
  oneLeaderATerm: 'one term has two leaders',
  logsMatch: 'two logs violate Log Matching',
  committedEntryLost: 'a committed entry is lost',
  linearizable: 'a read is not linearizable',
};

const SYMPTOMS: Readonly<Record<StuckFinding['symptom'], string>> = {
  noLeader: 'Each of them times out repeatedly, and none wins an election.',
  noReplication: 'They time out in turn. A leader appends a new write, but it does not reach all of them.',
  noCommit: 'They time out in turn. A leader copies a new write to all of them, but it is not committed.',
};

export function describeSettings({ rules, edits, sizes, seed }: SearchRequest): string {
  const changes = [
    ...EDITABLE_RULES.filter((rule) => rules[rule] && edits[rule] !== undefined).map(
      (rule) => `${rule} edited`,
    ),
    ...[...SAFETY_RULES, ...EXTENSIONS]
      .filter((rule) => rules[rule] !== DEFAULT_RULES[rule])
      .map((rule) => `${rule} ${rules[rule] ? 'on' : 'off'}`),
  ];
  const changed = changes.length === 0 ? '' : ` with ${listed(changes)}`;
  return `Search settings: the paper's rules${changed}; ${listed(sizes.map(String))} nodes; seed ${seed}.`;
}

export function describeNothingFound(moves: number): Description {
  return {
    headline: `Nothing found in ${counted(moves, 'move')}`,
    detail:
      'This is not a proof. The search tries random schedules, without snapshots or membership changes, and can miss a bug.',
  };
}

/** `end` is the sandbox that confirmed the finding in `moves` moves. */
export function describeFinding(
  finding: UnsafeFinding | StuckFinding,
  moves: number,
  end: ClusterView,
): Description {
  if (finding.verdict === 'stuck')
    return {
      headline: `Stuck: a majority ${finding.symptom === 'noLeader' ? 'elects no leader' : 'commits no new write'}`,
      detail: `${namesOf(finding.majority)} are a majority of the ${finding.nodes} nodes and can communicate, so they should make progress.`,
    };
  const message = end.step?.violations.find(({ rule }) => rule === finding.violation)?.message ?? '';
  return {
    headline: `Unsafe: ${VIOLATIONS[finding.violation]} after ${counted(moves, 'move')}`,
    detail: `${message.replace(/^(?!n\d)[a-z]/, (letter) => letter.toUpperCase())}.`,
  };
}

/** Returns one sentence for each run of events of one node. The last step ends with the schedule. */
export function summarySteps(finding: UnsafeFinding | StuckFinding): SummaryStep[] {
  const events = finding.events.filter(({ move }) => finding.verdict === 'unsafe' || move < finding.fromMove);
  const turns = runsOf(events, (first, event) => actorOf(first) === actorOf(event));
  const steps = turns.map(
    (turn): SummaryStep => ({
      text: `n${actorOf(turn[0])} ${joinClauses(runsOf(turn, isSameAction).map(clauseOf))}.`,
      move: Math.max(...turn.map(({ move }) => move)),
    }),
  );
  const move = finding.lines.length;
  if (finding.verdict === 'unsafe')
    return steps.map((step) => (step === steps.at(-1) ? { ...step, move } : step));
  return [
    ...steps,
    {
      text: `Only ${namesOf(finding.majority)} are running. ${SYMPTOMS[finding.symptom]}`,
      move,
    },
  ];
}

type Run = [ScheduleEvent, ...ScheduleEvent[]];

function runsOf(
  events: readonly ScheduleEvent[],
  continues: (first: ScheduleEvent, event: ScheduleEvent) => boolean,
): Run[] {
  const runs: Run[] = [];
  for (const event of events) {
    const run = runs.at(-1);
    if (run !== undefined && continues(run[0], event)) run.push(event);
    else runs.push([event]);
  }
  return runs;
}

function actorOf(event: ScheduleEvent): NodeId {
  return event.kind === 'copied' ? event.leaderId : event.nodeId;
}

function isSameAction(first: ScheduleEvent, event: ScheduleEvent): boolean {
  if (first.kind !== 'copied' || event.kind !== 'copied')
    return first.kind === 'wrote' && event.kind === 'wrote';
  return (
    entriesText(first.entries) === entriesText(event.entries) &&
    entriesText(first.replaced) === entriesText(event.replaced)
  );
}

function clauseOf(run: Run): string {
  const [event] = run;
  switch (event.kind) {
    case 'elected':
      return `wins term ${event.term} with the ${event.voters.length === 1 ? 'vote' : 'votes'} of ${namesOf(event.voters)}`;
    case 'wrote':
      return `appends ${entriesText(run.flatMap((each) => (each.kind === 'wrote' ? each.entry : [])))}`;
    case 'copied': {
      const replaced = event.replaced.length === 0 ? '' : ` in place of ${entriesText(event.replaced)}`;
      return `copies ${entriesText(event.entries)} to ${namesOf(run.map(({ nodeId }) => nodeId))}${replaced}`;
    }
    case 'committed':
      return `commits ${entriesText(event.entries)}`;
    case 'crashed':
      if (event.lost.length > 0) return `loses ${entriesText(event.lost)} in a power cut`;
      return event.isPowerCut ? 'loses power' : 'crashes';
    case 'restarted':
      return 'restarts';
    case 'read':
      return `answers a read of x with ${event.value ?? 'no value'}`;
  }
}

/** Unlike `listed`, it puts a comma before the last clause, because clauses contain lists. */
function joinClauses(clauses: readonly string[]): string {
  return clauses
    .map((clause, index) => (index > 0 && index === clauses.length - 1 ? `and ${clause}` : clause))
    .join(', ');
}

function entriesText(entries: readonly ScheduleEntry[]): string {
  return listed(
    entries.map(({ term, value }) => (value === null ? `the no-op of term ${term}` : `x←${value}`)),
  );
}

function namesOf(nodeIds: readonly NodeId[]): string {
  return listed(nodeIds.toSorted((a, b) => a - b).map((id) => `n${id}`));
}
