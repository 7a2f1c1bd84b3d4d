// Carries out the actions that a parent process may ask of a running node.
import type { NodeAction } from '../../protocol/control/control.ts';
import type { Raft } from '../../raft/raft.ts';
import type { NodeId } from '../../raft/types.ts';

const MAY_NOT_CAMPAIGN =
  'cannot start an election now. A node does not campaign while it is not a voter, is recovering lost entries, has a hung or full disk, or has granted a lease that has not expired';

export class ActionRefused extends Error {
  override readonly name = 'ActionRefused';
}

export interface NodeActionParts {
  nodeId: NodeId;
  raft: Raft;
  wake(): void;
  powerCut(seed: number | null): Promise<void>;
  /** Resolves to what went wrong, or to null. */
  takeSnapshot(options: { compact: boolean }): Promise<unknown>;
}

/** A node that knows a leader need not campaign, and one with a fence or a backlog lets others go first. [E15] [L12] */
function onlyAwaitsTimeout({ role, leaderId, hasDiverged, hasBacklog }: Raft): boolean {
  return role === 'follower' && leaderId === 0 && !hasDiverged && !hasBacklog;
}

/** Rejects with ActionRefused, saying why, when the node cannot do it now. */
export async function carryOutAction(action: NodeAction, parts: NodeActionParts): Promise<void> {
  const { nodeId, raft, wake } = parts;
  switch (action.kind) {
    case 'stepDown': {
      const refusal = raft.transferLeadership(action.target ?? 0);
      if (refusal === 'notLeader') throw new ActionRefused(`n${nodeId} is not the leader`);
      if (refusal === 'alreadyLeader') throw new ActionRefused(`n${nodeId} is already the leader`);
      if (refusal !== null)
        throw new ActionRefused(`n${action.target} cannot become leader because it is not a voter`);
      wake();
      return;
    }
    case 'campaign':
      if (raft.role === 'leader') throw new ActionRefused(`n${nodeId} is already the leader`);
      if (action.isAtStart && !onlyAwaitsTimeout(raft))
        throw new ActionRefused(`n${nodeId} is not waiting for its first election timeout`);
      raft.campaign(action.isAtStart ? 'clusterStarted' : 'campaignRequested');
      if (raft.role === 'follower') throw new ActionRefused(`n${nodeId} ${MAY_NOT_CAMPAIGN}`);
      wake();
      return;
    case 'powerCut':
      await parts.powerCut(action.seed);
      return;
    case 'snapshot': {
      const error = await parts.takeSnapshot({ compact: action.compact === true });
      if (action.compact) wake();
      if (error === null) return;
      throw new ActionRefused(`could not take a snapshot: ${error instanceof Error ? error.message : error}`);
    }
  }
}
