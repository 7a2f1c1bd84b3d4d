// Expectations about the state of Figure 2 of the Raft paper, pending requests and the checkers' findings.

import type { NodeStatus, RaftStatus } from '../../../engine/protocol/control/node-status.ts';
import { HOLDABLE_TYPES } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { counted } from '../../analysis/model/counted.ts';
import { isDown } from '../../analysis/model/process-state.ts';
import { RULES } from '../../checkers/recording/rules.ts';

const VIOLATIONS = { ...RULES, impossibleState: 'the assertions of the Raft core hold' };

/** One form of expectation, which is evaluated on a `Seen`. */
export interface Condition<Seen = { view: ClusterView }> {
  /** An example for authors of lessons. */
  example: string;
  /** Matches the text in lower case, without its time limit. */
  pattern: RegExp;
  label(match: RegExpExecArray): string;
  holds(seen: Seen, match: RegExpExecArray): boolean | null;
  instead(seen: Seen, match: RegExpExecArray): string;
  found?(seen: Seen, match: RegExpExecArray): string | undefined;
}

/** Longer logs are described by their length. */
const LOG_ENTRIES_MAX = 100;

const MESSAGE_TYPES = [...HOLDABLE_TYPES, 'PreVote', 'Heartbeat', 'InstallSnapshot', 'TimeoutNow'];

export const STATE_EXPECTATIONS: readonly Condition[] = [
  nodeState('n1 has term 2', 'has term \\d+', ({ currentTerm }) => `has term ${currentTerm}`),
  nodeState(
    'n2 voted for n1',
    'voted for (?:n\\d+|nobody)',
    ({ votedFor }) => `voted for ${votedFor === 0 ? 'nobody' : `n${votedFor}`}`,
  ),
  nodeState('n1 n2 have log 1 1 2', 'has (?:log(?: \\d+)+|an empty log)', describeLog),
  nodeState(
    'n1 has commit index 2',
    'has commit index \\d+',
    ({ commitIndex }) => `has commit index ${commitIndex}`,
  ),
  nodeState(
    'n1 has snapshot index 5',
    'has snapshot index \\d+',
    ({ lastIncludedIndex }) => `has snapshot index ${lastIncludedIndex}`,
  ),
  nodeState(
    'n1 has 2 snapshots',
    'has (?:1 snapshot|(?!1 )\\d+ snapshots)',
    (_, { disk }) => `has ${counted(disk.snapshots.length, 'snapshot')}`,
  ),
  nodeState(
    'n1 has 1 failed snapshot',
    'has (?:1 failed snapshot|(?!1 )\\d+ failed snapshots)',
    (_, { snapshots }) =>
      snapshots
        ? `has ${counted(snapshots.failedTotal, 'failed snapshot')}`
        : 'does not report failed snapshots',
  ),
  nodeState(
    'n3 has 1 received snapshot',
    'has (?:1 received snapshot|(?!1 )\\d+ received snapshots)',
    (_, { snapshots }) =>
      snapshots
        ? `has ${counted(snapshots.receivedTotal, 'received snapshot')}`
        : 'does not report received snapshots',
  ),
  nodeState(
    'n1 has committed over 1000 entries',
    'has committed over \\d+ entries',
    ({ commitIndex }, _, written) =>
      commitIndex > Number(/\d+/.exec(written)) ? written : `has commit index ${commitIndex}`,
  ),
  nodeState(
    'n1 has voters n1 n2 n3',
    'has (?:voters(?: n\\d+)+(?: and(?: n\\d+)+)?|no voters)',
    describeVoters,
  ),
  nodeState(
    'n1 has learners n4',
    'has (?:learners(?: n\\d+)+|no learners)',
    ({ configuration: { learners } }) =>
      learners.length === 0 ? 'has no learners' : `has learners ${namesOf(learners)}`,
  ),
  {
    example: 'n1 sends InstallSnapshot to n3',
    pattern: new RegExp(`^n(\\d+) sends (${MESSAGE_TYPES.join('|').toLowerCase()}) to n(\\d+)$`),
    label: ([, from, type, to]) =>
      `${MESSAGE_TYPES.find((known) => known.toLowerCase() === type)} from n${from} to n${to} is held`,
    holds: ({ view }, match) => heldTypes(view, match).some((type) => type.toLowerCase() === match[2]),
    instead: ({ view }, match) => `held on that link: ${heldTypes(view, match).join(', ') || 'nothing'}`,
  },
  {
    example: 'pending',
    pattern: /^pending$/,
    label: () => 'A client is waiting for its reply',
    holds: ({ view }) => pendingIn(view).length > 0,
    instead: () => 'no request is pending',
  },
  {
    example: 'nothing pending',
    pattern: /^nothing pending$/,
    label: () => 'Every client has its reply',
    holds: ({ view }) => pendingIn(view).length === 0,
    instead: ({ view }) => `still pending: ${pendingIn(view).join(', ')}`,
  },
  {
    example: 'no violation',
    pattern: /^no violation$/,
    label: () => 'The checkers find no violation',
    holds: ({ view }) => violationsIn(view).length === 0,
    instead: ({ view }) => describeViolations(view),
  },
  {
    example: 'violates oneLeaderATerm',
    pattern: new RegExp(`^violates (${Object.keys(VIOLATIONS).join('|').toLowerCase()})$`),
    label: ([, rule]) =>
      `Violated: ${Object.entries(VIOLATIONS).find(([id]) => id.toLowerCase() === rule)?.[1]}`,
    holds: ({ view }, [, rule]) => findingOf(view, rule) !== undefined,
    instead: ({ view }) => describeViolations(view),
    found: ({ view }, [, rule]) => findingOf(view, rule),
  },
];

/** Creates an expectation that holds if `describe` returns the written predicate for each of the named nodes. */
function nodeState(
  example: string,
  predicate: string,
  describe: (raft: RaftStatus, status: NodeStatus, written: string) => string,
): Condition {
  const mismatches = (view: ClusterView, [, names = '', written = '']: RegExpExecArray): string[] =>
    names.split(' ').flatMap((name) => {
      const node = view.nodes.find(({ process }) => `n${process.nodeId}` === name);
      if (node === undefined) return `there is no ${name}`;
      const status = node.status ?? (isDown(node) ? node.lastWords : null);
      const expected = written.replace(/^have/, 'has');
      const actual = status ? describe(status.raft, status, expected) : 'has not reported its state';
      return actual === expected ? [] : `${name} ${actual}`;
    });
  return {
    example,
    pattern: new RegExp(`^(n\\d+(?: n\\d+)*) (${predicate.replace(/^has/, '(?:has|have)')})$`),
    label: ([, names = '', written = '']) =>
      `${names.replaceAll(' ', ', ')} ${written.replace(/log (?=\d)/, 'a log with the terms ')}`,
    holds: ({ view }, match) => mismatches(view, match).length === 0,
    instead: ({ view }, match) => mismatches(view, match).join(', '),
  };
}

/** Describes the entries after the snapshot. */
function describeLog({ firstIndex, lastIndex, logTerms }: RaftStatus): string {
  const length = lastIndex - firstIndex + 1;
  if (length <= 0) return 'has an empty log';
  if (length > LOG_ENTRIES_MAX || logTerms[0]?.[0] !== firstIndex)
    return `has a log that ends at ${lastIndex}`;
  const termAt = (index: number): number | undefined => logTerms.findLast(([first]) => first <= index)?.[1];
  return `has log ${Array.from({ length }, (_, position) => termAt(firstIndex + position)).join(' ')}`;
}

/** A joint configuration lists the old voters first. */
function describeVoters({ configuration: { voters, votersOutgoing } }: RaftStatus): string {
  const sets = [votersOutgoing, voters].filter((ids) => ids.length > 0);
  return sets.length === 0 ? 'has no voters' : `has voters ${sets.map(namesOf).join(' and ')}`;
}

function namesOf(nodeIds: readonly number[]): string {
  return nodeIds.map((id) => `n${id}`).join(' ');
}

function heldTypes({ step }: ClusterView, [, from, , to]: RegExpExecArray): string[] {
  return (step?.held ?? [])
    .filter((held) => held.from === Number(from) && held.to === Number(to))
    .map(({ type }) => type);
}

function pendingIn(view: ClusterView): readonly string[] {
  return view.step?.pending ?? [];
}

function violationsIn({ step, judgement }: ClusterView): readonly { rule: string; message: string }[] {
  return step?.violations ?? (judgement?.broken ? [judgement.broken] : []);
}

function findingOf(view: ClusterView, lowerCaseRule: string | undefined): string | undefined {
  return violationsIn(view).find(({ rule }) => rule.toLowerCase() === lowerCaseRule)?.message;
}

function describeViolations(view: ClusterView): string {
  const all = violationsIn(view).map(({ rule, message }) => `${rule}: ${message}`);
  return all.length === 0 ? 'the checkers found no violation' : all.join('; ');
}
