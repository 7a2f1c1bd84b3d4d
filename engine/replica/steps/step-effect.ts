// Classifies what a node did in one step, so that a display can choose the most important of many outcomes.
import type { StepEffect } from '../../protocol/control/stepping.ts';
import type { StepFacts } from './step-facts.ts';

/** Returns the effect as a property, which is absent if nothing notable happened. */
export function effectOf({ before, after, events }: StepFacts): { effect?: StepEffect } {
  const [wasLeader, isLeader] = [before.role === 'leader', after.role === 'leader'];
  const vote = events.find((event) => event.type === 'voteCast' && !event.preVote);
  if (events.some(({ type }) => type === 'logTruncated')) return { effect: { kind: 'overwrite' } };
  if (wasLeader && after.currentTerm === before.currentTerm && after.commitIndex > before.commitIndex)
    return { effect: { kind: 'commit', fromIndex: before.commitIndex + 1, toIndex: after.commitIndex } };
  if (isLeader !== wasLeader) return { effect: { kind: isLeader ? 'leader' : 'stepDown' } };
  if (vote?.type === 'voteCast') return { effect: { kind: vote.granted ? 'vote' : 'voteRefused' } };
  return after.lastIndex > before.lastIndex ? { effect: { kind: 'append' } } : {};
}
