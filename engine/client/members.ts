// The client's calls about the members of the cluster. Whether a change is possible is decided by the leader.
import type { ListedMember, MemberCommand } from '../protocol/json-lines/members.ts';
import type { CallOptions, Receipt, Settled } from './call.ts';

/** A node's ID and its client and peer addresses, as `host:port`. */
export interface MemberPlace {
  id: number;
  client: string;
  peer: string;
}

export interface MemberList {
  members: readonly ListedMember[];
  /** The leader's node ID, or null if there is no leader. */
  leaderId: number | null;
  /** True during joint consensus, when decisions need a majority of both the old and the new voters. */
  joint: boolean;
  /** False while a membership change is in progress. */
  committed: boolean;
  receipt: Receipt;
}

/**
 * Membership operations. A change resolves when it is committed. It rejects with `REFUSED` if it is unsafe (a learner
 * is behind, or the quorum would be lost), `INVALID_ARGUMENT` for an invalid ID, or `TIMEOUT` if the reply was lost.
 * After a timeout the outcome is unknown, so list the members before retrying.
 */
export interface Members {
  /** Lists the members and their replication lag as reported by the leader, or by the node at `address`. */
  list(options?: CallOptions & { address?: string | undefined }): Promise<MemberList>;
  /** Adds a learner: a non-voting member that replicates all data. Start its process with `--join`. */
  add(member: MemberPlace, options?: CallOptions): Promise<{ receipt: Receipt }>;
  /** Promotes a learner that has caught up to a voter. */
  promote(id: number, options?: CallOptions): Promise<{ receipt: Receipt }>;
  /** Removes a voter or learner. A leader that is removed transfers leadership. */
  remove(id: number, options?: CallOptions): Promise<{ receipt: Receipt }>;
  /** Removes the voter `id` and promotes the learner `by` in a single change. */
  replace(id: number, by: number, options?: CallOptions): Promise<{ receipt: Receipt }>;
  /** Changes the addresses of a member. */
  update(member: MemberPlace, options?: CallOptions): Promise<{ receipt: Receipt }>;
}

export type SubmitMemberCommand = (
  command: MemberCommand,
  options: CallOptions & { address?: string | undefined },
) => Promise<Settled>;

export function createMembers(submit: SubmitMemberCommand): Members {
  const change = async (command: MemberCommand, options: CallOptions = {}): Promise<{ receipt: Receipt }> => {
    const { receipt } = await submit(command, options);
    return { receipt };
  };
  const placed = ({ id, client, peer }: MemberPlace) => ({
    node_id: id,
    client_address: client,
    peer_address: peer,
  });
  return {
    async list(options = {}) {
      const { reply, receipt } = await submit({ command: 'member_list' }, options);
      const { members, leader_id, joint, committed } = reply.fields;
      return {
        members: Array.isArray(members) ? members : [],
        leaderId: typeof leader_id === 'number' ? leader_id : null,
        joint: joint === true,
        committed: committed === true,
        receipt,
      };
    },
    add: (member, options) => change({ command: 'member_add', ...placed(member) }, options),
    promote: (id, options) => change({ command: 'member_promote', node_id: id }, options),
    remove: (id, options) => change({ command: 'member_remove', node_id: id }, options),
    replace: (id, by, options) => change({ command: 'member_replace', node_id: id, by }, options),
    update: (member, options) => change({ command: 'member_update', ...placed(member) }, options),
  };
}
