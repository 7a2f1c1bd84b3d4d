// Names the rule that decided a step.
import type { Explanation } from '../../protocol/control/step-request.ts';

export const RULES = {
  staleTerm: 'A message from an earlier term is rejected (§5.1)',
  laterTerm: 'A later term makes a node a follower (§5.1)',
  electionTimeout: 'Election timeout (§5.2)',
  oneVote: 'One vote per term (§5.2)',
  majority: 'A majority of votes elects a leader (§5.2)',
  oneLeader: 'One leader per term (§5.2)',
  heartbeat: 'Heartbeats prevent elections (§5.2)',
  consistency: 'Consistency check (§5.3)',
  conflict: "The leader's entries replace conflicting ones (§5.3)",
  commit: "An entry of the leader's term is committed when a majority stores it (§5.3, §5.4.2)",
  joint: 'Joint consensus needs a majority of each configuration (§6)',
  restriction: 'Election restriction (§5.4.1)',
  currentTerm: 'Only entries of the current term are committed by counting replicas (§5.4.2)',
  snapshot: 'A snapshot replaces compacted entries (§7)',
  read: 'A majority confirms the leader before a read (§8)',
  preVote: 'Pre-vote (thesis §9.6)',
  stickiness: 'A node that knows a leader does not help to replace it (thesis §4.2.3)',
  checkQuorum: 'Check quorum (thesis §6.2)',
  transfer: 'Leadership transfer (thesis §3.10)',
} as const;

export function say(text: string, rule: keyof typeof RULES | null = null): Explanation {
  return { text, rule: rule === null ? null : RULES[rule] };
}

/** As `say`, for a result that the rule forbids. */
export function despite(text: string, rule: keyof typeof RULES): Explanation {
  return { text, rule: `Turned off: ${RULES[rule]}` };
}

/** As `say`, for a result that an edited version of the rule decided. */
export function byEdit(text: string, rule: keyof typeof RULES): Explanation {
  return { text, rule: `Edited: ${RULES[rule]}` };
}
