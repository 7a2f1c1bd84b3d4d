// The text of a search's report, for the window and the command line.

import {
  DEFAULT_RULES,
  EDITABLE_RULES,
  isRuleOn,
  SWITCHES,
} from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { counted } from '../../analysis/model/counted.ts';
import { listed } from '../../checkers/messages/sentences.ts';
import {
  type Harm,
  type NothingFound,
  type ScheduleEntry,
  type ScheduleEvent,
  type SearchRequest,
  type SearchViolation,
  type StuckFinding,
  searchedRules,
  type UnsafeFinding,
} from '../../sandbox/search/types.ts';
import type { SummaryStep, WhatIfReport } from '../../shared/what-if/report.ts';

type Description = Pick<WhatIfReport, 'headline' | 'detail'>;

const VIOLATIONS: Readonly<Record<SearchViolation, string>> = {
  oneLeaderATerm: 'one term has two leaders',
  logsMatch: 'two logs violate Log Matching',
  committedEntryLost: 'a log lacks a committed entry that it must contain',
  linearizable: 'a read is not linearizable',
  impossibleState: 'a node reaches an impossible state',
};

const HARMS: Readonly<Record<Harm, string>> = {
  overwritten: 'a committed entry is overwritten',
  appliedDifferently: 'two nodes apply different commands',
};

const SYMPTOMS: Readonly<Record<StuckFinding['symptom'], string>> = {
  noLeader: 'Each of them times out repeatedly, and none wins an election.',
  noReplication: 'They time out in turn. A leader appends a new write, but it does not reach all of them.',
  noCommit: 'They time out in turn. A leader copies a new write to all of them, but it is not committed.',
};

export function describeSettings(request: SearchRequest): string {
  const { edits, sizes, seed } = request;
  const rules = searchedRules(request);
  const changes = [
    ...EDITABLE_RULES.filter((rule) => isRuleOn(rules, rule) && edits[rule] !== undefined).map(
      (rule) => `${rule} edited`,
    ),
    ...SWITCHES.filter((rule) => rules[rule] !== DEFAULT_RULES[rule]).map(
      (rule) => `${rule} ${rules[rule] ? 'on' : 'off'}`,
    ),
  ];
  const changed = changes.length === 0 ? '' : ` with ${listed(changes)}`;
  const crashes = rules['fsync-before-reply'] ? 'crashes' : 'power cuts';
  const reason =
    rules['empty-heartbeats'] === request.rules['empty-heartbeats']
      ? ''
      : ' The search turned empty-heartbeats on, so that a request can end before the log does.';
  return `Search settings: the paper's rules${changed}; ${listed(sizes.map(String))} nodes; ${crashes}, and lost and delayed messages; seed ${seed}.${reason}`;
}

export function describeNothingFound({
  moves,
  entriesMax,
  termMax,
}: NothingFound & { moves: number }): Description {
  return {
    headline: `Nothing found in ${counted(moves, 'move')}`,
    detail: `This is not a proof. The search tried random schedules with logs of up to ${entriesMax} entries and terms up to ${termMax}, most of them much smaller, and without snapshots or membership changes.`,
  };
}

/** `end` is the sandbox that confirmed the finding after `setupMoves` moves had set its rules. */
export function describeFinding(
  finding: UnsafeFinding | StuckFinding,
  setupMoves: number,
  end: ClusterView,
): Description {
  if (finding.verdict === 'stuck')
    return {
      headline: `Stuck: a majority ${finding.symptom === 'noLeader' ? 'elects no leader' : 'commits no new write'}`,
      detail: `${namesOf(finding.majority)} are a majority of the ${finding.nodes} nodes and can communicate, so they should make progress.`,
    };
  const message = end.step?.violations.find(({ rule }) => rule === finding.violation)?.message ?? '';
  const { violation, violationMove, harm, lines } = finding;
  const [problem, move] =
    violation === 'committedEntryLost' && harm !== null
      ? [HARMS[harm], lines.length]
      : [VIOLATIONS[violation], violationMove];
  return {
    headline: `Unsafe: ${problem} after ${counted(setupMoves + move, 'move')}`,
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
      if (event.voters.length === 0) return `wins term ${event.term} with its own vote`;
      return `wins term ${event.term} with the ${event.voters.length === 1 ? 'vote' : 'votes'} of ${namesOf(event.voters)}`;
    case 'wrote':
      return `appends ${entriesText(run.flatMap((each) => (each.kind === 'wrote' ? each.entry : [])))}`;
    case 'copied': {
      const replaced = event.replaced.length === 0 ? '' : ` in place of ${entriesText(event.replaced)}`;
      return `copies ${entriesText(event.entries)} to ${namesOf(run.map(({ nodeId }) => nodeId))}${replaced}`;
    }
    case 'committed':
      return `commits ${entriesText(event.entries)}${event.falseHolder ? ` after an acknowledgement from n${event.falseHolder} (whose log differs)` : ''}`;
    case 'crashed':
      if (event.lost.length > 0) return `loses ${entriesText(event.lost)} in a power cut`;
      return event.isPowerCut ? 'loses power' : 'crashes';
    case 'restarted': {
      const lost = [event.lostTerm && 'its term', event.lostVote && 'its vote', entriesText(event.lost)];
      const parts = lost.filter((part) => part !== false && part !== '').map(String);
      return parts.length === 0 ? 'restarts' : `restarts without ${listed(parts)}`;
    }
    case 'deleted':
      return `deletes ${entriesText(event.entries)} on an AppendEntries of n${event.leaderId}`;
    case 'applied':
      return `applies ${entriesText([event.entry])} at index ${event.entry.index}, where n${event.otherId} applied ${entriesText([event.other])}`;
    case 'acceptedStale':
      return `accepts the ${event.type} that n${event.from} sent in term ${event.term}`;
    case 'clearedVote':
      return `clears its vote in term ${event.term}`;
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
