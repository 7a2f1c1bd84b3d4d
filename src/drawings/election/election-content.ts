// Combines an election with the recorded roles and messages into the content of its drawing.
import type { NodeId } from '../../../engine/raft/types.ts';
import { CLOCK_ERROR_MS_MAX } from '../../analysis/model/clock-error.ts';
import { movedTo, type TimedItem } from '../../analysis/model/recording-line.ts';
import { beginOf, messagesIn, type TapeMessage } from '../../analysis/timeline/messages.ts';
import type { OutlineSpan } from '../../analysis/timeline/outline.ts';
import { ALIGNMENT_SLACK_MS, alignClocks, type ClockShift } from './clock-alignment.ts';
import type { Election, ElectionContent, ElectionMessage, ElectionStep, LaneSpan } from './election.ts';
import { type DrawnMessage, messagesOnPath, pairedMessages } from './election-messages.ts';
import { firstCommitAt } from './election-steps.ts';

/** A long lane keeps this many spans at each end. */
const END_SPANS = 20;
/** These roles and steps are timed by the supervisor's clock, and all others by their node's. */
const SUPERVISED = ['dead', 'gone', 'starting', 'paused', 'unresponsive', 'died', 'stopped', 'fault'];

interface Recorded {
  /** The items of the election's range, with a margin for late reports. */
  items: readonly TimedItem[];
  spans: readonly OutlineSpan[];
  nodeIds: readonly NodeId[];
  /** The position of a replay, or any later time while reports may still arrive. */
  now?: number | undefined;
  /** Whether to include more than the election's path. */
  showsAll?: boolean;
}

export function electionContent(election: Election, recorded: Recorded): ElectionContent {
  const { items, spans, nodeIds, showsAll, now = Number.POSITIVE_INFINITY } = recorded;
  const { episode, state, range } = election;
  const committedAt = state.kind === 'won' ? firstCommitAt(items, state, now) : null;
  const awaitsCommit = state.kind !== 'won' || (state.firstIndex !== undefined && committedAt === null);
  const isOver = state.kind === 'won' && !(awaitsCommit && Number.isFinite(now));
  const endAt =
    state.kind !== 'won' ? now : (committedAt ?? Math.min(now, awaitsCommit ? (range.to ?? now) : state.at));
  const shiftOf = alignClocks(election, items, spans, endAt);
  const lanes = [...new Set([...episode.nodes, ...nodeIds])]
    .sort((a, b) => a - b)
    .map((nodeId) => ({
      nodeId,
      spans: laneOf(election, nodeId, alignedSpans(nodeId, spans, shiftOf), endAt),
    }));
  const aligned = items.map((item) => alignedItem(item, shiftOf));
  const known = messagesIn(aligned, episode.linkTroubles).map((message) => withLoss(message, lanes));
  const all = pairedMessages(election, known, { endAt, now, isOver, shiftOf });
  const selected = showsAll ? all : messagesOnPath(election, all, awaitsCommit ? now : endAt);
  // A loss decides an election only if it leaves no majority.
  const messages = selected.map(
    (each): DrawnMessage => (each.lost ? { ...each, isFaint: state.kind !== 'blocked' } : each),
  );
  const steps = election.steps.map((step) => alignedStep(step, election.originAt, shiftOf));
  const rounds = [...election.rounds];
  if (state.kind === 'won') {
    if (committedAt !== null) steps.push({ kind: 'firstCommit', nodeId: state.leaderId, at: committedAt });
    const last = messages.findLast(({ type }) => type.startsWith('AppendEntries'));
    if (last)
      rounds.push({
        kind: 'AppendEntries',
        index: state.firstIndex ?? 0,
        at: state.at,
        until: isOver ? (committedAt ?? beginOf(last)) : null,
      });
  }
  return { lanes, messages, steps, rounds, missing: missingIn(election, messages) };
}

function alignedItem(timed: TimedItem, shiftOf: ClockShift): TimedItem {
  const { at, item } = timed;
  if (item.type !== 'event') return timed;
  const { event } = item;
  const shiftMs = shiftOf(event.nodeId, event.at);
  return shiftMs === 0 ? timed : { at, item: { ...item, event: movedTo(event, event.at + shiftMs) } };
}

/** The step from which the others count never moves past the origin. */
function alignedStep(step: ElectionStep, originAt: number, shiftOf: ClockShift): ElectionStep {
  if (SUPERVISED.includes(step.kind)) return step;
  const at = step.at + shiftOf(step.nodeId, step.at);
  return { ...step, at: step.at === originAt ? Math.min(at, originAt) : at };
}

/** Returns the spans of a node in their reported order, which a shift does not change. */
function alignedSpans(nodeId: NodeId, all: readonly OutlineSpan[], shiftOf: ClockShift): OutlineSpan[] {
  const spans = all.filter((span) => span.nodeId === nodeId);
  let earliestAt = 0;
  return spans.map((span, position) => {
    const shiftMs = SUPERVISED.includes(span.role) ? 0 : shiftOf(nodeId, span.at);
    const end = shiftMs > 0 ? spans.slice(position).find(({ role }) => SUPERVISED.includes(role)) : undefined;
    earliestAt = Math.max(earliestAt, Math.min(span.at + shiftMs, end?.at ?? Number.POSITIVE_INFINITY));
    return { ...span, at: earliestAt };
  });
}

/** Marks a message to a node that is down as lost. */
function withLoss(message: TapeMessage, lanes: ElectionContent['lanes']): TapeMessage {
  const { to, receivedAt } = message;
  if (receivedAt !== null) return message;
  const at = beginOf(message);
  const role = lanes.find(({ nodeId }) => nodeId === to)?.spans.findLast((span) => span.at <= at)?.role;
  return role === 'dead' ? { ...message, lost: true } : message;
}

function missingIn(
  { state, term, majority }: Election,
  messages: readonly ElectionMessage[],
): ElectionContent['missing'] {
  if (state.kind !== 'won') return 'none';
  const votes = messages.filter(
    (each) =>
      each.type === 'RequestVoteResponse' &&
      each.reply?.isAccepted &&
      each.delivery === 'delivered' &&
      each.to === state.leaderId &&
      each.term === term,
  );
  if (new Set(votes.map(({ from }) => from)).size + 1 >= majority) return 'none';
  return messages.length === 0 ? 'all' : 'some';
}

function laneOf(election: Election, nodeId: NodeId, own: readonly OutlineSpan[], endAt: number): LaneSpan[] {
  const { episode, originAt, steps, polledIds } = election;
  let spans: LaneSpan[] = [...own];
  const loss = steps.find((step) => step.nodeId === nodeId && step.kind === 'died');
  const next = spans.find(({ at }) => at >= (loss?.at ?? originAt));
  if (polledIds.includes(nodeId)) {
    // A poll fails only after a timeout, so the old leader's last response says nothing about the election.
    if (nodeId === episode.before?.leaderId && (next?.role ?? 'dead') === 'dead')
      spans.push({ nodeId, at: originAt, role: 'unknown', term: episode.before.term });
    spans = spans.map((span) =>
      ['dead', 'starting'].includes(span.role) ? { ...span, role: 'unknown' } : span,
    );
  } else if (loss && next?.role === 'dead') {
    // The exit may be reported only after the election.
    spans = spans.map((span) => (span === next ? { ...span, at: loss.at } : span));
  } else if (
    steps[0]?.nodeId === nodeId &&
    ['unresponsive', 'lostQuorum', 'deposed'].includes(steps[0].kind)
  ) {
    // The span that this step begins can start slightly before the origin, which would hide that the node was the leader.
    const first = spans.findLast(({ at }) => at <= originAt);
    spans = spans.map((span) =>
      span === first && span.role !== 'leader' ? { ...span, at: originAt } : span,
    );
  }
  // A node reports its new role before the campaign that dates the cause, and a rival's clock may be behind.
  const cause = steps.find(
    (step) =>
      step.nodeId === nodeId && ['connectionClosed', 'timedOut', 'clusterStarted'].includes(step.kind),
  );
  const causeAt = cause?.at ?? originAt;
  const early = spans.findIndex(
    ({ role, at }, position) =>
      /candidate/i.test(role) &&
      at >= originAt - CLOCK_ERROR_MS_MAX &&
      (!cause || (spans[position + 1]?.at ?? causeAt) >= causeAt),
  );
  spans = spans
    .filter(({ at }) => at <= endAt + ALIGNMENT_SLACK_MS)
    .map((span, position) =>
      early >= 0 && position >= early ? { ...span, at: Math.max(span.at, causeAt) } : span,
    )
    .sort((a, b) => a.at - b.at);
  spans = spans.slice(
    Math.max(
      0,
      spans.findLastIndex(({ at }) => at < originAt),
    ),
  );
  if (spans[0] === undefined || spans[0].at > originAt)
    spans.unshift({ nodeId, at: originAt, role: 'unknown', term: 0 });
  const [omitted] = spans.slice(END_SPANS, -END_SPANS);
  return omitted
    ? [...spans.slice(0, END_SPANS), { ...omitted, role: 'unknown' }, ...spans.slice(-END_SPANS)]
    : spans;
}
