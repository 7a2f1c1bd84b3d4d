// Election messages as flights along links. Real ones take well under a millisecond, so they are slowed down;
// their causal order is kept: no node is seen answering before the question has reached it.

import type { HostEvent, NodeEvent } from '../../../../engine/protocol/control/node-status.ts';
import type { MessageType, NodeId, RaftEvent } from '../../../../engine/raft/types.ts';
import type { NodeView } from '../../../analysis/model/cluster-view.ts';

const ELECTION_MESSAGES = [
  'PreVote',
  'PreVoteResponse',
  'RequestVote',
  'RequestVoteResponse',
  'TimeoutNow',
] as const;

export type ElectionMessage = (typeof ELECTION_MESSAGES)[number];

export interface Flight {
  from: NodeId;
  to: NodeId;
  message: ElectionMessage;
  /** Of a response: what was answered, as the voter's own event said; null when it is no response or unknown. */
  granted: boolean | null;
  /** The window's monotonic clock, milliseconds. */
  startMs: number;
  durationMs: number;
}

export const FLIGHT_MS = 600;
/** The animation is never more than this behind: flights that would be later start at once. */
export const FLIGHT_DELAY_MAX_MS = 2200;
export const FLIGHTS_MAX = 48;

/** What is remembered between batches. */
export interface FlightPlan {
  /** When the last flight to each node lands. */
  landings: ReadonlyMap<NodeId, number>;
  /** What nodes decided and have not sent yet: `voter>candidate>preVote`. A refusal is sent in the voter's own term. */
  votes: ReadonlyMap<string, boolean>;
}

export const EMPTY_PLAN: FlightPlan = { landings: new Map(), votes: new Map() };

const VOTES_MAX = 64;

/** Plans the flights of one batch of events. `inFlight` flights are still under way; the rest are dropped. */
export function planFlights(
  plan: FlightPlan,
  events: readonly NodeEvent[],
  options: { nowMs: number; inFlight: number },
): { plan: FlightPlan; flights: Flight[] } {
  const { nowMs, inFlight } = options;
  const landings = new Map(plan.landings);
  const votes = new Map(plan.votes);
  const flights: Flight[] = [];
  for (const { nodeId, event } of [...events].sort((left, right) => left.at - right.at)) {
    if (event.type === 'voteCast') {
      votes.set(voteKey(nodeId, event.candidate, event.preVote), event.granted);
      const oldest = votes.size > VOTES_MAX ? votes.keys().next().value : undefined;
      if (oldest !== undefined) votes.delete(oldest);
    }
    if (event.type !== 'messageSent' || !isElectionMessage(event.message)) continue;
    if (inFlight + flights.length >= FLIGHTS_MAX) continue;
    const wanted = Math.max(nowMs, landings.get(nodeId) ?? 0);
    const startMs = Math.min(wanted, nowMs + FLIGHT_DELAY_MAX_MS);
    landings.set(event.peer, Math.max(landings.get(event.peer) ?? 0, startMs + FLIGHT_MS));
    flights.push({
      from: nodeId,
      to: event.peer,
      message: event.message,
      granted: takeDecision(votes, nodeId, event),
      startMs,
      durationMs: FLIGHT_MS,
    });
  }
  return { plan: { landings, votes }, flights };
}

/**
 * Returns whether the cards have moved past the phase of the election that a message belongs to. Its label would then
 * contradict them, as a PreVote from a node whose card says Leader does.
 */
export function isOutdated(
  { message, from, to }: { message: string; from: NodeId; to: NodeId },
  nodes: readonly NodeView[],
): boolean {
  const roleOf = (nodeId: NodeId) =>
    nodes.find(({ process }) => process.nodeId === nodeId)?.status?.raft.role;
  switch (message) {
    case 'PreVote':
      return roleOf(from) !== 'preCandidate';
    case 'PreVoteResponse':
      return roleOf(to) !== 'preCandidate';
    case 'RequestVote':
      return roleOf(from) !== 'candidate';
    case 'RequestVoteResponse':
      return roleOf(to) !== 'candidate';
    case 'TimeoutNow':
      return roleOf(from) !== 'leader';
    default:
      return false;
  }
}

function isElectionMessage(message: MessageType): message is ElectionMessage {
  return ELECTION_MESSAGES.some((each) => each === message);
}

function voteKey(voter: NodeId, candidate: NodeId, preVote: boolean): string {
  return `${voter}>${candidate}>${preVote}`;
}

function takeDecision(
  votes: Map<string, boolean>,
  voter: NodeId,
  sent: Extract<RaftEvent | HostEvent, { type: 'messageSent' }>,
): boolean | null {
  if (sent.message !== 'PreVoteResponse' && sent.message !== 'RequestVoteResponse') return null;
  const key = voteKey(voter, sent.peer, sent.message === 'PreVoteResponse');
  const granted = votes.get(key) ?? null;
  votes.delete(key);
  return granted;
}
