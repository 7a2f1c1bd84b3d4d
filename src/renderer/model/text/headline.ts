// Chooses the most important outcome of the latest move in step mode.

import type { StepEffect, StepOutcome, StepView } from '../../../../engine/protocol/control/stepping.ts';
import type { ClusterView, NodeView } from '../../../analysis/model/cluster-view.ts';
import { nodeName } from './appearance.ts';
import { listed } from './format.ts';

export interface Headline {
  kind: StepEffect['kind'] | 'violation' | 'splitVote' | 'action' | 'other';
  text: string;
  rule: string | null;
}

/** The most important comes first. */
const ORDER: readonly Headline['kind'][] = [
  'overwrite',
  'commit',
  'leader',
  'splitVote',
  'stepDown',
  'vote',
  'voteRefused',
  'append',
  'other',
  'lost',
];

/** Returns null before the first move. Among outcomes of equal importance, the latest one is chosen. */
export function headlineOf(step: StepView, nodes: ClusterView['nodes']): Headline | null {
  const violation = step.violations.at(-1);
  const isOnlyNews = step.outcomes.length === 0 && step.action === undefined;
  if (violation !== undefined && (step.hasNewViolation || isOnlyNews))
    return { kind: 'violation', text: violation.message, rule: null };
  if (step.action !== undefined) return { kind: 'action', text: step.action, rule: null };
  const headlines = [...step.outcomes.map(describe), ...splitVote(step, nodes)];
  return headlines.reduce<Headline | null>(moreImportant, null);
}

/** Of two equally important headlines, returns the later one. */
export function moreImportant(earlier: Headline | null, later: Headline): Headline {
  // An outcome that a rule decided says more than a plain acknowledgement.
  const rank = ({ kind, rule }: Headline) => 2 * ORDER.indexOf(kind) + Number(rule === null);
  return earlier === null || rank(later) <= rank(earlier) ? later : earlier;
}

/** Whether the headline reports an event that remains worth reading after later moves. */
export function isMilestone({ kind }: Headline): boolean {
  return kind === 'overwrite' || kind === 'commit' || kind === 'leader' || kind === 'stepDown';
}

function describe({ nodeId, effect, text, rule, decisions }: StepOutcome): Headline {
  if (effect?.kind !== 'commit' || decisions !== undefined)
    return { kind: effect?.kind ?? 'other', text, rule };
  const { fromIndex, toIndex } = effect;
  const entries = fromIndex === toIndex ? `entry ${toIndex}` : `entries ${fromIndex} to ${toIndex}`;
  return { kind: 'commit', text: `${nodeName(nodeId)} committed ${entries}.`, rule };
}

/** A vote is split if every running voter has voted in the latest term, and none of several candidates has a majority. */
function splitVote({ outcomes, rules, edits }: StepView, nodes: readonly NodeView[]): Headline[] {
  // Without the paper's rule, a node can vote again.
  if (rules?.['one-vote'] === false || edits?.['one-vote'] !== undefined) return [];
  const states = nodes.flatMap(({ process: { nodeId }, status, lastWords }) => {
    const raft = (status ?? lastWords)?.raft;
    return raft === undefined ? [] : [{ ...raft, nodeId, isUp: status !== null }];
  });
  const term = Math.max(...states.map(({ currentTerm }) => currentTerm));
  const inTerm = states.filter(({ currentTerm }) => currentTerm === term);
  const candidates = inTerm.filter(({ nodeId, votedFor }) => votedFor === nodeId);
  const configuration = candidates[0]?.configuration;
  if (configuration === undefined || candidates.length < 2 || configuration.votersOutgoing.length > 0)
    return [];
  const { voters } = configuration;
  const isAboutElection = outcomes.some(
    ({ message }) =>
      message === null ||
      (message.term === term && (message.type === 'RequestVote' || message.type === 'RequestVoteResponse')),
  );
  const isUndecided = states.some(
    ({ nodeId, isUp, currentTerm, votedFor }) =>
      isUp && voters.includes(nodeId) && (currentTerm < term || votedFor === 0),
  );
  const majority = Math.floor(voters.length / 2) + 1;
  const tallies = candidates.map(({ nodeId }) => ({
    nodeId,
    votes: inTerm.filter(({ votedFor }) => votedFor === nodeId).length,
  }));
  const isWon =
    inTerm.some(({ role }) => role === 'leader') || tallies.some(({ votes }) => votes >= majority);
  if (!isAboutElection || isUndecided || isWon) return [];
  const counts = listed(tallies.map(({ nodeId, votes }) => `${votes} for ${nodeName(nodeId)}`));
  return [
    {
      kind: 'splitVote',
      text: `Split vote in term ${term}: ${counts}. A leader needs ${majority} votes, and every running voter has voted.`,
      rule: 'A majority of votes elects a leader (§5.2)',
    },
  ];
}
