// The replies of the `logs` command.

import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { counted } from '../../analysis/model/counted.ts';
import type { Leadership } from '../../sandbox/given-logs/history-search.ts';
import type { BuiltPlan, Impossibility, LogsPlan } from '../../sandbox/given-logs/plan-logs.ts';

export function builtSummary({ history, lastTerm }: BuiltPlan): string {
  return `Built the logs with ${counted(history.length, 'election')}. All nodes are followers in term ${lastTerm + 1}`;
}

export function builtLines(plan: BuiltPlan): ConsoleLine[] {
  const terms = plan.history.map((each, at) => leadershipText(each, plan.history[at - 1]));
  const last = `Term ${plan.lastTerm + 1}: each node votes for itself and restarts`;
  return [
    { tone: 'ok', text: builtSummary(plan) },
    ...[...terms, last].map((text): ConsoleLine => ({ tone: 'note', text })),
  ];
}

function leadershipText(
  { term, leader, voters, logs }: Leadership,
  previous: Leadership | undefined,
): string {
  const changed = [...logs.keys()].filter((node) => logs[node] !== (previous?.logs[node] ?? ''));
  const actions = [
    `${nameOf(leader)} is elected by ${[leader, ...voters].sort().map(nameOf).join(', ')}`,
    ...(changed.includes(leader) ? [`it appends up to index ${logs[leader]?.length}`] : []),
    ...changed
      .filter((node) => node !== leader)
      .map((node) => `${nameOf(node)} receives up to index ${logs[node]?.length}`),
  ];
  return `Term ${term}: ${actions.join('; ')}`;
}

export function failureText(plan: Exclude<LogsPlan, BuiltPlan>): string {
  if (plan.verdict === 'impossible') return `These logs are impossible${reasonText(plan.reason)}`;
  const advice =
    plan.possibleTerm === undefined
      ? 'Try fewer nodes, or consecutive terms.'
      : `A longer history exists: add --last-term ${plan.possibleTerm}.`;
  return `No history was found up to term ${plan.lastTerm}, which does not prove that there is none. ${advice}`;
}

function reasonText(reason: Impossibility): string {
  switch (reason.kind) {
    case 'decreasing':
      return `: the term decreases at index ${reason.index} of ${nameOf(reason.node)}. A leader's log has no entry of a later term than its own.`;
    case 'prefix':
      return `: ${reason.nodes.map(nameOf).join(' and ')} differ at index ${reason.index}, but both have an entry of term ${reason.term} there or later. Up to such an entry, a log is a copy of the log of that term's only leader (§5.3).`;
    case 'election':
      return `: no leader could have written the entries of term ${reason.term}. No history that fits the rest of the logs lets a node with the preceding entries win that term (§5.4.1).`;
    case 'tooEarly':
      return ` by term ${reason.lastTerm}: no sequence of leaders up to that term produces them. Raise or omit --last-term.`;
  }
}

function nameOf(node: number): string {
  return `n${node + 1}`;
}
