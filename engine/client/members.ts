// The client's calls about the members of the cluster. Whether a change is possible is decided by the leader.
import type { ListedMember, MemberCommand } from '../protocol/json-lines/members.ts';
import type { CallOptions, Receipt, Settled } from './call.ts';

/** A node and its ports, `host:port`. */
export interface MemberPlace {
  id: number;
  client: string;
  peer: string;
}

export interface MemberList {
  members: readonly ListedMember[];
  /** Null while nobody leads. */
  leaderId: number | null;
  /** A change of voters is under way, during which the old and the new voters must both agree. */
  joint: boolean;
  /** False: a change is under way. */
  committed: boolean;
  receipt: Receipt;
}

/**
 * Changes resolve when they are committed. They reject with a ClientError: `REFUSED` when the present members do not allow
 * the change (a learner is behind, or a majority would be lost), `INVALID_ARGUMENT` for a wrong id, and `TIMEOUT` with an
 * unknown outcome when the reply was lost: look at the list before trying again.
 */
export interface Members {
  /** As the leader knows them, with how far each is behind. With `address`, as the node there knows them. */
  list(options?: CallOptions & { address?: string | undefined }): Promise<MemberList>;
  /** Adds a learner: a member without a vote, which gets all data. Its process must be started with `join`. */
  add(member: MemberPlace, options?: CallOptions): Promise<{ receipt: Receipt }>;
  /** Gives a vote to a learner that has caught up. */
  promote(id: number, options?: CallOptions): Promise<{ receipt: Receipt }>;
  /** Removes any member. A leader that removes itself hands leadership over. */
  remove(id: number, options?: CallOptions): Promise<{ receipt: Receipt }>;
  /** Removes the voter `id` and gives its vote to the learner `by`, in one step. */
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
