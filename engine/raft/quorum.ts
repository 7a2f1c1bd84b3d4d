// Majorities, of one set of voters or of both during joint consensus (Raft paper §6).
import { RAFT_SAFETY_RULES, type SafetyRules } from './safety-rules.ts';
import type { Configuration, NodeId } from './types.ts';

export type VoteResult = 'won' | 'lost' | 'pending';

export function isVoter(configuration: Configuration, id: NodeId): boolean {
  return configuration.voters.includes(id) || configuration.votersOutgoing.includes(id);
}

/** Returns whether the node is the only voter. */
export function isOnlyVoter({ voters, votersOutgoing }: Configuration, id: NodeId): boolean {
  return voters.length === 1 && voters[0] === id && votersOutgoing.length === 0;
}

/** Returns the IDs of all voters (both sets in joint consensus) and learners, in ascending order. */
export function members(configuration: Configuration): NodeId[] {
  return [
    ...new Set([...configuration.voters, ...configuration.votersOutgoing, ...configuration.learners]),
  ].sort((a, b) => a - b);
}

/** Returns whether both configurations give the same nodes the same roles. */
export function haveSameMembers(left: Configuration, right: Configuration): boolean {
  return (['voters', 'votersOutgoing', 'learners'] as const).every(
    (role) => left[role].length === right[role].length && left[role].every((id) => right[role].includes(id)),
  );
}

/**
 * Returns whether the node was removed. This is final once the configuration is committed, because IDs are not reused.
 * [M9]
 */
export function hasLeft(configuration: Configuration, id: NodeId): boolean {
  return configuration.former?.includes(id) === true && !members(configuration).includes(id);
}

/** Returns the highest value above `floor` that a quorum has reached, or `floor`. Joint consensus needs both sets. */
export function quorumValue(
  configuration: Configuration,
  reached: (id: NodeId) => number,
  rules: SafetyRules = RAFT_SAFETY_RULES,
  floor = 0,
): number {
  const incoming = majorityValue(configuration.voters, reached, rules, floor);
  if (configuration.votersOutgoing.length === 0) return incoming;
  return Math.min(incoming, majorityValue(configuration.votersOutgoing, reached, rules, floor));
}

/** This runs on every acknowledgement, so it allocates nothing. */
function majorityValue(
  voters: readonly NodeId[],
  reached: (id: NodeId) => number,
  rules: SafetyRules,
  floor: number,
): number {
  let highest = floor;
  for (const voter of voters) {
    const value = reached(voter);
    if (value <= highest) continue;
    let count = 0;
    for (const id of voters) if (reached(id) >= value) count++;
    if (rules.isQuorum(count, voters.length, false)) highest = value;
  }
  return highest;
}

/** Counts votes; `undefined` stands for a voter that has not answered yet. */
export function voteResult(
  configuration: Configuration,
  voteOf: (id: NodeId) => boolean | undefined,
  rules: SafetyRules = RAFT_SAFETY_RULES,
): VoteResult {
  const incoming = majorityVote(configuration.voters, voteOf, rules);
  if (configuration.votersOutgoing.length === 0) return incoming;
  const outgoing = majorityVote(configuration.votersOutgoing, voteOf, rules);
  if (incoming === 'lost' || outgoing === 'lost') return 'lost';
  return incoming === 'won' && outgoing === 'won' ? 'won' : 'pending';
}

function majorityVote(
  voters: readonly NodeId[],
  voteOf: (id: NodeId) => boolean | undefined,
  rules: SafetyRules,
): VoteResult {
  let granted = 0;
  let refused = 0;
  for (const id of voters) {
    const vote = voteOf(id);
    if (vote === true) granted++;
    else if (vote === false) refused++;
  }
  if (rules.isQuorum(granted, voters.length, true)) return 'won';
  return refused * 2 >= voters.length ? 'lost' : 'pending';
}
