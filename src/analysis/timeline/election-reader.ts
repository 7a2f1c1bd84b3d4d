// Sorts requests for votes, votes and the ends of leaders into elections. Each election is about one leader: once its
// successor is elected, nothing new is added to what was open under it. A term does not identify an election, because nodes
// whose fsync lied forget their terms in a power cut.

import { durationsOf, type NodeTiming } from '../../../engine/protocol/control/durations.ts';
import type { NodeId, RaftEvent } from '../../../engine/raft/types.ts';
import type { FailoverGap, FeedItem } from '../model/cluster-view.ts';
import {
  beginsTerm,
  type Draft,
  draft,
  type ElectionDraft,
  endsLeadership,
  hasEnded,
  isNear,
  type Leadership,
} from './episode-draft.ts';

export class ElectionReader {
  /** In the order in which they began. */
  readonly all: ElectionDraft[] = [];
  /** The cluster's timing at the item that is being read. */
  timing: NodeTiming | undefined;
  readonly #begun: (election: Draft) => void;
  /** The elections in which each node has asked for each term, by `nodeId term`. */
  readonly #asked = new Map<string, ElectionDraft>();
  /** The election that each node has last won since its start. */
  readonly #wins = new Map<NodeId, ElectionDraft>();
  #leadership: Leadership | null;
  /** Of a leader whose process has ended since it was elected. Its node may run again, and never leads that term again. */
  #ended: Leadership | null = null;

  /** `leadership`: who led before the first item. */
  constructor(leadership: Leadership | null, begun: (election: Draft) => void) {
    this.#leadership = leadership;
    this.#begun = begun;
  }

  /** Whether it is the last one that was elected. */
  isLeader(nodeId: NodeId): boolean {
    return this.#leadership?.leaderId === nodeId;
  }

  /** The last election in which the node has asked for votes. */
  of(candidate: NodeId): ElectionDraft | undefined {
    return this.all.findLast(({ candidates }) => candidates.has(candidate));
  }

  /** The one in which somebody has asked for this term. */
  forTerm(term: number): ElectionDraft | null {
    const last = this.all.at(-1);
    const isAsked = (nodeId: NodeId) => this.#asked.get(`${nodeId} ${term}`) === last;
    return last !== undefined && [...last.candidates.keys()].some(isAsked) ? last : null;
  }

  ask(item: FeedItem & { source: 'node' }, term: number): Draft {
    const { at, nodeId } = item;
    const { electionMs, nearMs, contactMs } = durationsOf(this.timing);
    const isOpen = ({ isLost, candidates, from, to, cause }: ElectionDraft) => {
      if (isLost) return true;
      // Who goes on asking when a paused leader is back has a reason of its own.
      if (to !== null && cause !== null && !beginsTerm(item)) return false;
      return to === null ? at - (candidates.get(nodeId) ?? from) < electionMs : at - to < nearMs;
    };
    // It has not heard yet that its term has a leader.
    const isJustWon = ({ winner, from, to }: ElectionDraft) =>
      term <= (winner?.term ?? 0) && (at - from < electionMs || at - (to ?? at) < nearMs);
    // Or that the leader is back, which it had missed.
    const isJustBack = ({ candidates, to, cause }: ElectionDraft) =>
      cause !== null && to !== null && candidates.has(nodeId) && at - to < contactMs;
    // Candidates of one term compete in one election, however long step mode holds their messages.
    const isSameTerm = ({ items, to }: ElectionDraft) =>
      to === null && beginsTerm(item) && items.some((other) => beginsTerm(other) && termOf(other) === term);
    const open = this.#growing().findLast((each) => isOpen(each) || isSameTerm(each));
    if (open !== undefined) open.to = null;
    const election =
      open ?? this.#growing().findLast(isJustBack) ?? this.all.findLast(isJustWon) ?? this.#begin(at);
    election.candidates.set(nodeId, at);
    election.nodes.add(nodeId);
    this.#asked.set(`${nodeId} ${term}`, election);
    return election;
  }

  vote({ candidate, term }: RaftEvent & { type: 'voteCast' }): Draft | null {
    const asked = this.#asked.get(`${candidate} ${term}`) ?? this.of(candidate);
    // A member that was started by hand does not tell that it asks.
    const isIts = ({ winner, isLost }: ElectionDraft) =>
      winner === null ? isLost : winner.leaderId === candidate && winner.term === term;
    return asked ?? this.all.slice(-1).find(isIts) ?? null;
  }

  won(winner: Leadership, at: number): Draft {
    const { leaderId, term } = winner;
    const own = this.#wins.get(leaderId);
    // A node reports its win twice: as a change of role, and with its votes.
    if (own?.winner?.term === term) return own;
    const election = this.#addWinner(winner, at);
    this.#wins.set(leaderId, election);
    return election;
  }

  /** The node's process has ended, so a later win of the same term is another election. */
  exited(nodeId: NodeId): void {
    this.#wins.delete(nodeId);
  }

  #addWinner(winner: Leadership, at: number): ElectionDraft {
    const { leaderId, term } = winner;
    const asked = this.#asked.get(`${leaderId} ${term}`);
    const undecided = this.#undecided();
    const last = this.all.findLast((each) => each.winner !== null && each.winner === this.#leadership);
    if (last?.winner?.term === term && !undecided.some(({ isLost }) => isLost))
      return addSecondLeader(last, asked, winner, at);
    // Slow votes can elect a node after the leader of a later term. A node that asks only afterwards repeats a forgotten term.
    const askedAt = asked?.candidates.get(leaderId) ?? Infinity;
    const isOvertaken = (last?.winner?.term ?? 0) > term && askedAt <= (last?.to ?? 0);
    const open = undecided.findLast(({ isLost, candidates }) => isLost || candidates.has(leaderId));
    const election = isOvertaken ? this.#begin(at, asked?.before) : (open ?? this.#begin(at));
    election.winner = winner;
    election.to = at;
    election.nodes.add(leaderId);
    // It asked during an election that another one has won, in a term before or after its own.
    if (asked?.winner != null && asked !== election) {
      const own = asked.items.filter((item) => isCampaignOf(winner, item));
      election.items = [...own, ...election.items].sort((left, right) => left.at - right.at);
      asked.items = asked.items.filter((item) => !own.includes(item));
    }
    if (isOvertaken) return Object.assign(election, { isOvertaken });
    this.#leadership = winner;
    for (const other of undecided) other.to ??= Math.max(other.from, election.from);
    return election;
  }

  /** The present leader is lost, or about to be. */
  end(at: number): ElectionDraft {
    const { effectiveTimeoutMs, nearMs, contactMs } = durationsOf(this.timing);
    // Others may have noticed a little earlier. Who has long been cut off asks for votes for another reason.
    const isThis = ({ to, isLost, from, items }: ElectionDraft) =>
      to === null
        ? isLost || at - from < Math.max(nearMs, effectiveTimeoutMs[1]) || items.some(beginsTerm)
        : at - to < contactMs && items.some(beginsTerm);
    const election = this.#growing().findLast(isThis) ?? this.#begin(at);
    election.to = null;
    election.isLost = true;
    return election;
  }

  /** The present leader's process has ended, or is paused. */
  struck(outage: Draft, how: 'death' | 'stop' | 'pause', at: number): void {
    const [election, leadership] = [this.end(at), this.#leadership];
    // What befalls it after it has stepped down or died is not why it did. But one that is told to stop hands over first.
    const end = election.items.find((item) => item.nodeId === leadership?.leaderId && endsLeadership(item));
    const hasLostQuorum = end?.source === 'node' && end.event.type === 'quorumLost';
    const isStopping =
      how === 'stop' && !hasLostQuorum && at - (end?.at ?? at) < durationsOf(this.timing).nearMs;
    const hasSteppedDown = hasEnded({ ...election, cause: null }, leadership?.leaderId ?? 0);
    if (this.#ended === leadership || (hasSteppedDown && !isStopping)) return;
    election.cause = outage;
    // Of one that led before the first item, it is not known since when.
    if (how !== 'pause' && this.all.some(({ winner }) => winner === leadership)) this.#ended = leadership;
  }

  /** `isGoing`: it has handed over, or stops all the same. */
  transferEnded(nodeId: NodeId, isGoing: boolean, at: number): Draft | null {
    const election = this.all.findLast(({ before }) => before?.leaderId === nodeId);
    if (election?.winner !== null || isGoing) return election ?? null;
    // It may give up waiting when its successor has begun a term already.
    if (!hasEnded(election, nodeId) && !election.items.some(beginsTerm)) leadsOn(election, at);
    return election;
  }

  /** A leader that no majority has given up goes on, and no node says anything about it. */
  resumed(outage: Draft, nodeId: NodeId, at: number): void {
    const election = this.all.at(-1);
    if (election?.cause !== outage || election.items.some(beginsTerm)) return;
    if (election.before?.leaderId === nodeId) this.followed(election.before, at);
  }

  /** If it leads the term that it led before, it was never replaced. */
  followed({ leaderId, term }: Leadership, at: number): void {
    const election = this.#undecided().at(-1);
    if (election?.before?.leaderId !== leaderId || election.before.term !== term) return;
    // Over a slow link, a leader is still heard when it has long stepped down or died.
    const isOver = this.#ended === this.#leadership || hasEnded(election, leaderId);
    // A node that has missed the votes of a later term still follows it.
    const isOutvoted = election.items.some((item) => isVoteAfter(term, item));
    if (election.isLost && !isOver && !isOutvoted) leadsOn(election, at);
  }

  /** The node follows a leader now, and no longer asks for votes. */
  follows(nodeId: NodeId, at: number): void {
    const asked = this.#growing().findLast(({ candidates }) => candidates.has(nodeId));
    if (asked?.isLost === false && isNear(asked, at)) asked.to = at;
  }

  /** The election during which clients could not write. */
  ofGap(gap: FailoverGap, at: number): Draft | null {
    const { fromLeader, fromTerm, toTerm, lastAcknowledgedAt, firstAcknowledgedAt } = gap;
    const elections = this.all
      // Not those whose requests were given to a fault.
      .filter(({ items, cause }) => items.length > 0 || cause !== null)
      // Nor earlier or later elections of the same terms.
      .filter(({ from, to, timing }) => {
        const { nearMs } = durationsOf(timing);
        return (
          (to ?? Infinity) >= lastAcknowledgedAt - nearMs && from <= (firstAcknowledgedAt ?? from) + nearMs
        );
      });
    const isWon = ({ winner, to }: ElectionDraft) =>
      winner?.term === toTerm && (toTerm !== fromTerm || (to ?? 0) > lastAcknowledgedAt);
    // The leader went on, and may have been away more than once in its term.
    const isIts = (each: ElectionDraft) =>
      toTerm === fromTerm
        ? each.winner === null && isNear(each, at)
        : each.before?.leaderId === fromLeader && each.before.term === fromTerm;
    return elections.findLast(isWon) ?? elections.findLast(isIts) ?? null;
  }

  /** Those about the present leader. */
  #undecided(): ElectionDraft[] {
    return this.all.filter(({ before, winner }) => winner === null && before === this.#leadership);
  }

  /** Of these, the ones that can take more: what has ended before a later one began stays as it is. */
  #growing(): ElectionDraft[] {
    return this.#undecided().filter(({ to }, position, all) => to === null || position === all.length - 1);
  }

  #begin(at: number, before = this.#leadership): ElectionDraft {
    const nodes = new Set(before === null ? [] : [before.leaderId]);
    const more = { before, isLost: before === null, candidates: new Map(), winner: null };
    const election = { ...draft('election', at), nodes, timing: this.timing, ...more };
    this.all.push(election);
    this.#begun(election);
    return election;
  }
}

/** A second leader of one term does not succeed the first, so it joins that election. `asked` holds its campaign. */
function addSecondLeader(
  election: ElectionDraft,
  asked: ElectionDraft | undefined,
  leader: Leadership,
  at: number,
): ElectionDraft {
  election.nodes.add(leader.leaderId);
  if (asked === undefined || asked === election) return election;
  const own = asked.items.filter(
    (item) =>
      isCampaignOf(leader, item) ||
      (beginsTerm(item) && item.nodeId === leader.leaderId && termOf(item) === leader.term),
  );
  election.items.push(...own);
  asked.items = asked.items.filter((item) => !own.includes(item));
  if (asked.items.length === 0 && !asked.isLost) asked.to ??= at;
  return election;
}

function termOf(item: FeedItem): number | null {
  return item.source === 'node' && 'term' in item.event ? item.event.term : null;
}

function leadsOn(election: ElectionDraft, at: number): void {
  election.isLost = false;
  election.to = at;
}

function isVoteAfter(term: number, item: FeedItem): boolean {
  if (item.source !== 'node' || item.event.type !== 'voteCast') return false;
  return item.event.granted && !item.event.preVote && item.event.term > term;
}

function isCampaignOf({ leaderId, term }: Leadership, item: FeedItem): boolean {
  if (item.source !== 'node') return false;
  const { nodeId, event } = item;
  if (event.type === 'electionStarted') return nodeId === leaderId && event.term === term;
  return event.type === 'voteCast' && event.candidate === leaderId && event.term === term;
}
