// The scheduler behind Play. It gives each held message a delivery time and each timer a deadline in virtual
// milliseconds. A schedule is immutable, and depends only on its seed and on the moves so far.

import { Random } from '../../../engine/platform/random.ts';
import type { HeldMessage, MovesView, PlayedMove } from '../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from '../../analysis/model/cluster-view.ts';

const LATENCY_MS = [10, 21] as const;
const ELECTION_TIMEOUT_MS = [150, 301] as const;
const HEARTBEAT_MS = 50;
const FROM_LEADER: readonly HeldMessage['type'][] = ['AppendEntries', 'Heartbeat', 'InstallSnapshot'];

interface Timer {
  nodeId: NodeId;
  kind: 'election' | 'heartbeat';
  fromMs: number;
  atMs: number;
  /** The node's latest vote when the timer started, with its term. */
  vote: string | null;
}

interface Delivery {
  message: HeldMessage;
  atMs: number;
}

export interface Schedule {
  readonly seed: number;
  /** The number of moves since the schedule began. */
  readonly moves: number;
  readonly timeMs: number;
  /** Only running nodes have a timer. */
  readonly timers: readonly Timer[];
  readonly deliveries: readonly Delivery[];
  /** Null if no node is running and nothing can be delivered. */
  readonly due: PlayedMove | null;
  /** The number of deliveries that are due before any timer, and within one message latency of `due`. */
  readonly concurrent: number;
}

/** What a move did, as far as it affects the timers. */
export interface MoveEffects {
  line: string;
  /** The node whose timer fired or whose process was replaced. */
  restarted: NodeId | null;
  delivered: readonly HeldMessage[];
}

/** `view` shows new nodes, which have sent nothing. */
export function beginSchedule(seed: number, view: ClusterView): Schedule {
  const empty: Schedule = { seed, moves: 0, timeMs: 0, timers: [], deliveries: [], due: null, concurrent: 0 };
  return advanceSchedule(empty, { line: '', restarted: null, delivered: [] }, { ...view, step: undefined });
}

/** `view` shows the state after the move. Time advances only with the due move, made by Play or by the user. */
export function advanceSchedule(before: Schedule, move: MoveEffects, view: ClusterView): Schedule {
  const timeMs = before.due?.line === move.line ? before.due.atMs : before.timeMs;
  const random = new Random(before.seed).fork(`move ${before.moves}`);
  const timers = view.nodes.flatMap(({ process: { nodeId, state }, status }): Timer[] => {
    if (state !== 'running' || status === null) return [];
    const { role, currentTerm, votedFor, leaderId } = status.raft;
    const kind = role === 'leader' ? 'heartbeat' : 'election';
    const known = before.timers.find((timer) => timer.nodeId === nodeId);
    const vote = votedFor === 0 ? (known?.vote ?? null) : `${votedFor}@${currentTerm}`;
    const hasHeardLeader = move.delivered.some(
      (message) =>
        message.to === nodeId &&
        message.from === leaderId &&
        message.term === currentTerm &&
        FROM_LEADER.includes(message.type) &&
        !linkEffects(view.nodes, message).some((effect) => effect.kind === 'cut'),
    );
    if (known?.kind === kind && known.vote === vote && !hasHeardLeader && move.restarted !== nodeId)
      return [known];
    const durationMs = kind === 'heartbeat' ? HEARTBEAT_MS : random.within(ELECTION_TIMEOUT_MS);
    return [{ nodeId, kind, fromMs: timeMs, atMs: timeMs + durationMs, vote }];
  });
  const scheduled = new Map(before.deliveries.map(({ message, atMs }) => [message.id, atMs]));
  // A link keeps the order of its messages, as a TCP connection does.
  const lastOnLink = new Map<string, number>();
  const deliveries = (view.step?.held ?? []).map((message): Delivery => {
    const link = `${message.from} ${message.to}`;
    const atMs =
      scheduled.get(message.id) ??
      Math.max(timeMs + latencyMs(view.nodes, message, random), lastOnLink.get(link) ?? 0);
    lastOnLink.set(link, atMs);
    return { message, atMs };
  });
  const { due, concurrent } = firstDue({ timeMs, timers, deliveries }, view.nodes);
  return { seed: before.seed, moves: before.moves + 1, timeMs, timers, deliveries, due, concurrent };
}

export function scheduleView(
  schedule: Schedule,
): Pick<MovesView, 'timeMs' | 'timers' | 'due' | 'concurrent'> {
  const { timeMs, due, concurrent } = schedule;
  const timers = schedule.timers.map(({ nodeId, kind, fromMs, atMs }) => ({
    nodeId,
    kind,
    atMs,
    remaining: (atMs - timeMs) / (atMs - fromMs),
  }));
  return { timeMs, timers, due, ...(concurrent > 1 && { concurrent }) };
}

/** At equal times, messages come before timers, and lower IDs first. A message to a paused node waits. */
function firstDue(
  { timeMs, timers, deliveries }: Pick<Schedule, 'timeMs' | 'timers' | 'deliveries'>,
  nodes: readonly NodeView[],
): Pick<Schedule, 'due' | 'concurrent'> {
  const isPaused = (id: NodeId): boolean =>
    nodes.some(({ process }) => process.nodeId === id && process.state === 'paused');
  const arrivals = deliveries
    .filter(({ message }) => !isPaused(message.to))
    .map(({ message, atMs }) => ({ line: `deliver ${message.id}`, atMs: Math.max(atMs, timeMs) }));
  const candidates = [
    ...arrivals,
    ...timers.map(({ nodeId, atMs }) => ({ line: `timeout n${nodeId}`, atMs })),
  ];
  const due = candidates.reduce<PlayedMove | null>(
    (first, each) => (first === null || each.atMs < first.atMs ? each : first),
    null,
  );
  const untilMs = Math.min((due?.atMs ?? 0) + LATENCY_MS[1], ...timers.map(({ atMs }) => atMs));
  return { due, concurrent: arrivals.filter(({ atMs }) => atMs <= untilMs).length };
}

function latencyMs(nodes: readonly NodeView[], message: HeldMessage, random: Random): number {
  return linkEffects(nodes, message).reduce(
    (sum, effect) => (effect.kind === 'delay' ? sum + effect.delayMs : sum),
    random.within(LATENCY_MS),
  );
}

/** The effects of the faults at both ends of the message's link. */
function linkEffects(
  nodes: readonly NodeView[],
  { from, to }: HeldMessage,
): NodeView['links'][number]['effect'][] {
  return nodes.flatMap(({ process: { nodeId }, links }) =>
    links
      .filter(({ peer, direction }) =>
        nodeId === from
          ? peer === to && direction !== 'inbound'
          : nodeId === to && peer === from && direction !== 'outbound',
      )
      .map(({ effect }) => effect),
  );
}
