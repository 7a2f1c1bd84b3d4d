// Membership changes in a sandbox. Each is one request to the leader, and is pending until its last entry is committed.

import { ClientError } from '../../../engine/client/client-error.ts';
import type { MemberCommand } from '../../../engine/protocol/json-lines/members.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';
import { NODES_MAX, nextNodeId } from '../../analysis/model/membership.ts';
import type { ClusterHost, NodePorts } from '../../cluster/local/cluster-host.ts';
import { prematureChange } from '../../shared/console/member-obstacle.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import type { Supervisor } from '../cluster/supervisor.ts';
import { done, nodeOf } from '../console/console.ts';
import type { MemberChange } from './move-line.ts';
import type { PendingRequests } from './pending-requests.ts';
import type { StepMode } from './step-mode.ts';
import { leaderIdOf } from './step-requests.ts';

const NODE_ID_MAX = 99;

export interface SandboxMembersOptions {
  steps: StepMode;
  requests: PendingRequests;
  view: () => ClusterView;
  supervisor: Pick<Supervisor, 'nodeIds' | 'addNode'>;
  host: Pick<ClusterHost, 'folder' | 'choosePortsOf'>;
}

interface Plan {
  request: MemberCommand;
  /** The reply once the change is committed. */
  result: string;
  /** The node to start if the leader accepts the change. */
  newNode?: NodePorts | undefined;
}

export class SandboxMembers {
  readonly #options: SandboxMembersOptions;

  constructor(options: SandboxMembersOptions) {
    this.#options = options;
  }

  /** A change that the leader rejects leaves the sandbox as it was. */
  async change(command: MemberChange, line: string, requestId?: number): Promise<ConsoleReply> {
    const { steps, requests, view, supervisor } = this.#options;
    const { request, result, newNode } = await this.#plan(command);
    let isPremature = false;
    const sent = await steps.inTurn(() =>
      requests.send(leaderIdOf(view()), line, async (connection) => {
        await connection.changeMembers(request).catch((error: unknown) => {
          isPremature = error instanceof ClientError && error.code === 'UNAVAILABLE';
          throw error;
        });
        return { ok: true, lines: done(result), receipt: null };
      }),
    );
    if (newNode !== undefined && sent.reply?.ok !== false)
      await steps.inTurn(() => supervisor.addNode(newNode));
    const reply = requests.replyTo(sent, requestId);
    if (!isPremature) return reply;
    // The leader advises to try again, but no time passes in a sandbox.
    const name = `n${latestClaimant(view())?.process.nodeId}`;
    const text =
      prematureChange(view()) ??
      `${name} needs a heartbeat response from a majority of the new voters. Time out ${name} and settle first.`;
    return { ...reply, lines: [{ tone: 'error', text }] };
  }

  async #plan(command: MemberChange): Promise<Plan> {
    const { view, supervisor } = this.#options;
    if (command.type === 'memberAdd')
      return this.#planLearner(command.nodeId ?? nextNodeId(supervisor.nodeIds));
    if (command.type === 'memberPromote') {
      const { nodeId } = command;
      return { request: { command: 'member_promote', node_id: nodeId }, result: `n${nodeId} is now a voter` };
    }
    const nodeId = nodeOf(view(), command.target);
    if (command.type === 'memberReplace') {
      const { by } = command;
      return {
        request: { command: 'member_replace', node_id: nodeId, by },
        result: `n${by} has replaced n${nodeId}`,
      };
    }
    if (command.folder === 'delete')
      throw new Error('A removed node stays in the sandbox with its data. Omit --delete.');
    return {
      request: { command: 'member_remove', node_id: nodeId },
      result: `n${nodeId} is no longer a member`,
    };
  }

  /** The node can exist already, if a later leader has overwritten the entry that added it. */
  async #planLearner(nodeId: NodeId): Promise<Plan> {
    const { supervisor, host } = this.#options;
    const isNew = !supervisor.nodeIds.includes(nodeId);
    if (isNew && supervisor.nodeIds.length >= NODES_MAX)
      throw new Error(
        `A sandbox holds at most ${NODES_MAX} nodes, including removed ones. Undo a move, or reset it.`,
      );
    if (nodeId > NODE_ID_MAX)
      throw new Error(`Invalid node ID ${nodeId}. Use an ID from 1 to ${NODE_ID_MAX}.`);
    const ports = await host.choosePortsOf(nodeId);
    const { hostname } = host.folder;
    return {
      request: {
        command: 'member_add',
        node_id: nodeId,
        client_address: `${hostname}:${ports.client}`,
        peer_address: `${hostname}:${ports.peer}`,
      },
      result: `n${nodeId} is now a learner`,
      newNode: isNew ? ports : undefined,
    };
  }
}
