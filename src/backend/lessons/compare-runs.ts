// Compares the results of one move in two runs of a challenge: with its rule off, and with it on.

import type { RaftStatus } from '../../../engine/protocol/control/node-status.ts';
import type { HeldMessage, StepOutcome } from '../../../engine/protocol/control/stepping.ts';
import type { NodeView } from '../../analysis/model/cluster-view.ts';
import type { ComparisonPrompt, RequestReply, StateChange } from '../../analysis/model/lesson-view.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import { finishedBetween } from '../../shared/lessons/replies.ts';
import { isRequest, type MadeMove } from '../steps/sandbox-moves.ts';

type Difference = NonNullable<ComparisonPrompt['difference']>;

/** Returns null if the move had the same result in both runs. */
export function compareMove(off: MadeMove, on: MadeMove): Omit<Difference, 'move'> | null {
  const changes = [
    ...replyChanges(off, on),
    ...off.after.nodes.flatMap((node) => {
      const other = on.after.nodes.find(({ process }) => process.nodeId === node.process.nodeId);
      return other === undefined ? [] : nodeChanges(node, other);
    }),
    ...messageChanges(off.after.step?.held ?? [], on.after.step?.held ?? []),
  ];
  // A missing fsync has no consequence until a power cut, so the runs continue to that point.
  if (changes.every(({ kind }) => kind === 'syncedIndex')) return null;
  return { line: off.line, changes, outcome: outcomeOf(off, on, changes) };
}

/** The reply to the move's own command, without the checkers' findings. */
export function replyOf({ reply }: MadeMove): RequestReply {
  return { ok: reply?.ok === true, text: reply?.lines.map(({ text }) => text).join(' ') ?? '' };
}

function nodeChanges(offNode: NodeView, onNode: NodeView): StateChange[] {
  const { nodeId } = offNode.process;
  if (offNode.process.state !== onNode.process.state)
    return [{ kind: 'process', nodeId, off: offNode.process.state, on: onNode.process.state }];
  const [off, on] = [offNode.status, onNode.status];
  if (off === null || on === null) return [];
  const all: StateChange[] = [
    { kind: 'role', nodeId, off: off.raft.role, on: on.raft.role },
    { kind: 'term', nodeId, off: off.raft.currentTerm, on: on.raft.currentTerm },
    { kind: 'vote', nodeId, off: off.raft.votedFor || null, on: on.raft.votedFor || null },
    { kind: 'log', nodeId, off: termsOf(off.raft), on: termsOf(on.raft) },
    { kind: 'commitIndex', nodeId, off: off.raft.commitIndex, on: on.raft.commitIndex },
    { kind: 'syncedIndex', nodeId, off: off.disk.syncedIndex, on: on.disk.syncedIndex },
  ];
  return all.filter((change) => !sameJson(change.off, change.on));
}

function termsOf({ logTerms, lastIndex, lastIncludedIndex }: RaftStatus): number[] {
  return logTerms.flatMap(([first, term], position) => {
    const end = logTerms[position + 1]?.[0] ?? lastIndex + 1;
    return Array.from({ length: end - Math.max(first, lastIncludedIndex + 1) }, () => term);
  });
}

function messageChanges(off: readonly HeldMessage[], on: readonly HeldMessage[]): StateChange[] {
  const [onlyOff, onlyOn] = [without(off, on), without(on, off)];
  return onlyOff.length + onlyOn.length === 0 ? [] : [{ kind: 'messages', off: onlyOff, on: onlyOn }];
}

/** Ignores the IDs, because one more message shifts those of all later ones. */
function without(messages: readonly HeldMessage[], others: readonly HeldMessage[]): HeldMessage[] {
  const contentOf = ({ from, to, type, term, fields }: HeldMessage): string =>
    JSON.stringify([from, to, type, term, fields]);
  const unmatched = others.map(contentOf);
  return messages.filter((message) => {
    const position = unmatched.indexOf(contentOf(message));
    if (position !== -1) unmatched.splice(position, 1);
    return position === -1;
  });
}

function replyChanges(offMove: MadeMove, onMove: MadeMove): StateChange[] {
  const [off, on] = [repliesDuring(offMove), repliesDuring(onMove)];
  return [...new Set([...off.keys(), ...on.keys()])]
    .map(
      (line): StateChange => ({ kind: 'reply', line, off: off.get(line) ?? null, on: on.get(line) ?? null }),
    )
    .filter((change) => !sameJson(change.off, change.on));
}

/** The replies that clients received during the move, by their console line. */
function repliesDuring(move: MadeMove): Map<string, RequestReply> {
  const finished = finishedBetween(move.before, move.after);
  const replies = new Map(finished.map(({ line, ok, text }) => [line, { ok, text }]));
  if (isRequest(move) && !move.reply?.isPending) replies.set(move.line, replyOf(move));
  return replies;
}

/** If the explanations of both runs are the same, it is the first of a node whose state differs. */
function outcomeOf(
  offMove: MadeMove,
  onMove: MadeMove,
  changes: readonly StateChange[],
): Difference['outcome'] {
  const [off, on] = [outcomesOf(offMove), outcomesOf(onMove)];
  const pairs = on.map((outcome, position) => {
    const other = off[position];
    const isSameEvent = other?.nodeId === outcome.nodeId && sameJson(other.message, outcome.message);
    return { off: isSameEvent ? other : null, on: outcome };
  });
  const isChanged = ({ nodeId }: StepOutcome): boolean =>
    changes.some((change) => 'nodeId' in change && change.nodeId === nodeId);
  return (
    pairs.find((pair) => pair.off?.decisions?.some(({ result, paperResult }) => result !== paperResult)) ??
    pairs.find((pair) => pair.off?.text !== pair.on.text) ??
    pairs.find((pair) => isChanged(pair.on)) ??
    null
  );
}

/** A move without outcomes leaves the earlier ones in the view. */
function outcomesOf({ before, after }: MadeMove): readonly StepOutcome[] {
  return after.step?.outcomes === before.step?.outcomes ? [] : (after.step?.outcomes ?? []);
}
