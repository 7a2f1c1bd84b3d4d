// Explains a step that delivered an AppendEntries or its reply.
import type { Explanation } from '../../protocol/control/step-request.ts';
import { quorumValue } from '../../raft/quorum.ts';
import type { CoreStatus } from '../../raft/status.ts';
import type { AppendEntries, AppendEntriesResponse, NodeId } from '../../raft/types.ts';
import { decisionOf, type StepFacts } from './step-facts.ts';
import { byEdit, despite, say } from './step-rules.ts';

export function appendResult(message: AppendEntries, facts: StepFacts): Explanation {
  const { before, after, events, sent } = facts;
  const decision = decisionOf(facts, 'consistency-check');
  const name = `n${message.to}`;
  const { prevLogIndex, prevLogTerm, entries } = message;
  const ownTerm = termAt(before, prevLogIndex);
  const mismatch =
    prevLogIndex > before.lastIndex
      ? `it has no entry at index ${prevLogIndex}`
      : `its entry at index ${prevLogIndex} ${ownTerm === null ? 'does not have term' : `has term ${ownTerm}, not`} ${prevLogTerm}`;
  if (decision?.result === false) return byEdit(`${name} rejected the AppendEntries.`, 'consistency');
  if (sent.some((reply) => reply.type === 'AppendEntriesResponse' && !reply.success))
    return say(`${name} rejected the AppendEntries, because ${mismatch}.`, 'consistency');
  if (entries.length > 0 && prevLogIndex + entries.length > after.lastIndex)
    return say(`${name} appended nothing. Its log still ends at index ${after.lastIndex}.`);
  const cut = events.find((event) => event.type === 'logTruncated');
  const truncation = decisionOf(facts, 'truncation');
  if (truncation !== undefined && truncation.result !== truncation.paperResult) {
    const did = cut
      ? `deleted its ${range(cut.fromIndex, cut.toIndex)} without a conflict`
      : 'kept its conflicting entries';
    return byEdit(`${name} accepted the AppendEntries and ${did}.`, 'conflict');
  }
  const firstNew = cut?.fromIndex ?? before.lastIndex + 1;
  const deleted =
    cut === undefined ? '' : `deleted its conflicting ${range(cut.fromIndex, cut.toIndex)} and `;
  const did =
    after.lastIndex >= firstNew
      ? `${name} ${deleted}appended ${range(firstNew, after.lastIndex)}`
      : `${name} accepted the AppendEntries, which has no ${entries.length > 0 ? 'new ' : ''}entries`;
  if (ownTerm !== null && ownTerm !== prevLogTerm)
    return (decision ? byEdit : despite)(`${did}, although ${mismatch}.`, 'consistency');
  if (entries.length === 0) return say(`${did}, and reset its election timer.`, 'heartbeat');
  return say(`${did}.`, cut === undefined ? 'consistency' : 'conflict');
}

export function acknowledgementResult(message: AppendEntriesResponse, facts: StepFacts): Explanation {
  const { nodeId, before, after } = facts;
  const [name, peer] = [`n${nodeId}`, `n${message.from}`];
  const progressOf = (id: NodeId) => after.progress.find((each) => each.id === id);
  if (!message.success) {
    const retry = facts.sent.find((each) => each.type === 'AppendEntries');
    const nextIndexBefore = before.progress.find(({ id }) => id === message.from)?.nextIndex;
    if (facts.sent.length === 0 && progressOf(message.from)?.nextIndex === nextIndexBefore)
      return say(
        `${name} received a rejection at index ${message.prevLogIndex} and kept nextIndex ${nextIndexBefore} for ${peer}.`,
      );
    // An edited rule can reject a request although the logs match.
    const isMatch =
      message.conflictIndex === message.prevLogIndex &&
      message.conflictTerm === (termAt(before, message.prevLogIndex) ?? 0);
    const finding = isMatch ? `${peer} rejected the request` : `the log of ${peer} does not match`;
    const learned = `${name} learned that ${finding} at index ${message.prevLogIndex}`;
    return say(
      `${learned}${retry ? `, and retried from index ${retry.prevLogIndex + 1}` : ''}.`,
      'consistency',
    );
  }
  if (message.matchIndex > before.lastIndex)
    return say(
      `${name} did not record index ${message.matchIndex} for ${peer}, because its own log ends at index ${before.lastIndex}.`,
    );
  // A leader that stepped down in this step no longer tracks its followers.
  const kept = progressOf(message.from)?.matchIndex ?? message.matchIndex;
  if (kept > message.matchIndex)
    return say(
      `${name} kept matchIndex ${kept} for ${peer}, because this late reply confirms only index ${message.matchIndex}.`,
    );
  const recorded =
    message.matchIndex === 0
      ? `${name} recorded that ${peer} accepts it as the leader.`
      : `${name} recorded that ${peer} stores the log up to index ${message.matchIndex}.`;
  const isCommitted = after.commitIndex > before.commitIndex;
  // With these edits, a commit does not show that a majority stores the entry.
  if (decisionOf(facts, 'quorum') || message.term < before.currentTerm)
    return byEdit(isCommitted ? recorded : `${recorded} It committed nothing new.`, 'commit');
  const isJoint = before.configuration.votersOutgoing.length > 0;
  const [majority, rule] = isJoint
    ? (['majority of each configuration', 'joint'] as const)
    : (['majority', 'commit'] as const);
  const index = isCommitted
    ? after.commitIndex
    : quorumValue(after.configuration, (id) =>
        id === nodeId ? after.stableIndex : (progressOf(id)?.matchIndex ?? 0),
      );
  if (index <= before.commitIndex)
    return message.matchIndex > after.commitIndex
      ? say(`${recorded} Entry ${after.commitIndex + 1} still needs the confirmation of a ${majority}.`, rule)
      : say(recorded);
  const stored = `${recorded} A ${majority} stores entry ${index}`;
  const term = termAt(after, index);
  if (decisionOf(facts, 'current-term-commit'))
    return byEdit(
      `${stored}, ${isCommitted ? `and ${name} committed` : `but ${name} did not commit`} it.`,
      'currentTerm',
    );
  if (term === null || term === after.currentTerm) return say(`${stored}.`, rule);
  return isCommitted
    ? despite(`${stored}, and ${name} committed it although it is from term ${term}.`, 'currentTerm')
    : say(`${stored}, but it is from term ${term}, so ${name} cannot commit it yet.`, 'currentTerm');
}

export function range(from: number, to: number): string {
  return from === to ? `entry ${from}` : `entries ${from} to ${to}`;
}

/** Null if the status does not tell. */
function termAt({ logTerms, lastIndex }: CoreStatus, index: number): number | null {
  return index > lastIndex ? null : (logTerms.findLast(([first]) => first <= index)?.[1] ?? null);
}
