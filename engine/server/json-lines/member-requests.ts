// Carries out clients' requests about the members. The list is answered at once. A change is proposed to the core, and
// answered when it is committed. The core allows one change at a time, so at most one client waits for its reply.

import type { MemberStatus } from '../../protocol/control/node-status.ts';
import {
  type MemberRequest,
  memberChangedReply,
  memberListReply,
  memberRefusedReply,
} from '../../protocol/json-lines/members.ts';
import { errorReply, redirectReply } from '../../protocol/json-lines/reply.ts';
import type { ChangeResult } from '../../raft/membership.ts';
import type { Raft } from '../../raft/raft.ts';
import type { MemberAddress, NodeId, RaftEvent } from '../../raft/types.ts';
import type { MemberForwarder } from './member-forwarder.ts';
import { type ReplyTo, sendReply } from './session.ts';

/** Who the members are, as this node knows it. */
export interface MemberDirectory {
  clientAddressOf(id: NodeId): string | null;
  list(): MemberStatus[];
}

export interface MemberRequestsOptions {
  raft: Raft;
  addresses: MemberDirectory;
  /** Whether this node's link to the member stands, at the address that is in use now. */
  isConnected(id: NodeId): boolean;
  forwarder: Pick<MemberForwarder, 'forward'>;
  requestTimeoutMs: number;
  wake(): void;
}

interface ChangeUnderWay {
  to: ReplyTo;
  /** Index and term of its first configuration entry. */
  index: number;
  term: number;
  arrivedAt: number;
}

export class MemberRequests {
  readonly #options: MemberRequestsOptions;
  #underWay: ChangeUnderWay | null = null;
  /** The member that the last change has moved. */
  #moved: NodeId | null = null;

  constructor(options: MemberRequestsOptions) {
    this.#options = options;
  }

  /** `arrivedAt`: milliseconds of the node's monotonic clock. */
  take(request: MemberRequest, to: ReplyTo, arrivedAt: number): void {
    if (request.type === 'memberList') {
      sendReply(to, this.#list(to));
      return;
    }
    const { raft, addresses, forwarder, wake } = this.#options;
    if (raft.role !== 'leader') {
      const leader = raft.leaderId === 0 ? null : addresses.clientAddressOf(raft.leaderId);
      if (request.forwardLine === undefined || leader === null) this.#redirect(to);
      else forwarder.forward(request.forwardLine, leader, to);
      return;
    }
    const { change } = request;
    const refusal =
      this.#refusalAfterMove() ?? (change.type === 'relocate' ? this.#refusalToMove(change.member) : null);
    const result = refusal ?? raft.proposeConfiguration(change);
    if (!result.accepted) {
      sendReply(to, memberRefusedReply(to.id, result));
      return;
    }
    this.#moved = change.type === 'relocate' ? change.member.id : null;
    this.#replyUnknown('a later membership change has started');
    this.#underWay = { to, index: result.index, term: result.term, arrivedAt };
    wake();
  }

  /** For a while, answers from its old address make a member pass for one that is up. [M8] */
  #refusalAfterMove(): ChangeResult | null {
    const { raft, isConnected } = this.#options;
    const moved = raft.status().progress.find(({ id }) => id === this.#moved);
    if (moved?.recentActive !== true || isConnected(moved.id)) return null;
    const reason = `n${moved.id} has not been reached at its new address yet; try again`;
    return { accepted: false, why: 'notReady', reason, rule: 'M8' };
  }

  /**
   * A new address is in force at once. Were it wrong, and the member needed for a majority, no change could correct it. The core
   * cannot judge this: it does not know which addresses are in use. [M8] [M10]
   */
  #refusalToMove(member: MemberAddress): ChangeResult | null {
    const { raft, addresses } = this.#options;
    const { id, peer } = member;
    const others = addresses.list().flatMap((each) => (each.id === id ? [] : [each.client, each.peer]));
    if (peer === member.client || others.includes(peer) || others.includes(member.client)) {
      return {
        accepted: false,
        why: 'addressTaken',
        reason: `n${id} needs separate client and peer addresses that no other member uses`,
        rule: 'M8',
      };
    }
    const { voters } = raft.configuration;
    const inUse = addresses.list().find((each) => each.id === id)?.peer;
    if (peer === inUse || voters.length === 1 || !voters.includes(id)) return null;
    const refusal = raft.refusalWithout(id);
    if (refusal?.accepted !== false || refusal.why === 'notReady') return refusal;
    const reason = `the cluster has no quorum without n${id}, whose current address is ${inUse}; restart the nodes with ${peer} as its address in --peers, then try again`;
    return { accepted: false, why: 'wouldLoseMajority', reason, rule: 'M8' };
  }

  #redirect(to: ReplyTo): void {
    const { leaderId } = this.#options.raft;
    const leader =
      leaderId === 0 ? null : { id: leaderId, address: this.#options.addresses.clientAddressOf(leaderId) };
    sendReply(to, redirectReply(to.id, leader));
  }

  #list(to: ReplyTo): string {
    const { raft, addresses } = this.#options;
    const { configuration, configurationIndex, commitIndex, lastIndex, progress, leaderId } = raft.status();
    return memberListReply(to.id, {
      node_id: raft.id,
      leader_id: leaderId === 0 ? null : leaderId,
      index: configurationIndex,
      committed: configurationIndex <= commitIndex,
      joint: configuration.votersOutgoing.length > 0,
      members: addresses.list().map((member) => {
        const known = progress.find(({ id }) => id === member.id);
        // A new leader knows nothing of the log of one that has never answered it.
        const isKnown = known !== undefined && (known.matchIndex > 0 || known.state !== 'probe');
        return {
          ...member,
          matchIndex: known?.matchIndex ?? null,
          behind: !isKnown ? null : Math.max(0, lastIndex - known.matchIndex),
          active: known?.recentActive ?? null,
          caughtUp: known === undefined ? null : raft.isCaughtUp(member.id),
        };
      }),
    });
  }

  /** Replies when the events say that the change is committed. To be called before `leadershipLost`. */
  handleEvents(events: readonly RaftEvent[]): void {
    const underWay = this.#underWay;
    if (underWay === null) return;
    for (const event of events) {
      if (event.type !== 'configurationChanged' || !event.committed) continue;
      if (event.index < underWay.index || event.configuration.votersOutgoing.length > 0) continue;
      this.#underWay = null;
      const { index } = event;
      const { term } = underWay;
      const members = this.#options.addresses.list();
      sendReply(underWay.to, memberChangedReply(underWay.to.id, { index, term, members }));
      return;
    }
  }

  leadershipLost(): void {
    this.#replyUnknown('leadership was lost before the change was committed');
  }

  /** `now` as in `take`. */
  expire(now: number): void {
    if (this.#underWay === null || now - this.#underWay.arrivedAt < this.#options.requestTimeoutMs) return;
    this.#replyUnknown(`the change was not committed within ${this.#options.requestTimeoutMs} ms`);
  }

  /** Tells the client that waits that its change may or may not take place. */
  #replyUnknown(reason: string): void {
    const underWay = this.#underWay;
    this.#underWay = null;
    if (underWay === null) return;
    const message = `${reason}; the outcome is unknown, so check the member list`;
    sendReply(underWay.to, errorReply(underWay.to.id, 'TIMEOUT', message));
  }
}
