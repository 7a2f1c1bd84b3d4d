// Carries out the actions that a parent process may ask of a running node.
import type { NodeAction } from '../../protocol/control/control.ts';
import type { Raft } from '../../raft/raft.ts';
import type { NodeId } from '../../raft/types.ts';

const MAY_NOT_CAMPAIGN =
  'may not ask for votes now. No node does while it has no vote, lacks entries that it had, its disk hangs or is full, or a lease that it gave is running';

export class ActionRefused extends Error {
  override readonly name = 'ActionRefused';
}

export interface NodeActionParts {
  nodeId: NodeId;
  raft: Raft;
  wake(): void;
  powerCut(seed: number): Promise<void>;
  /** Resolves to what went wrong, or to null. */
  takeSnapshot(): Promise<unknown>;
}

/** Rejects with ActionRefused, saying why, when the node cannot do it now. */
export async function carryOutAction(action: NodeAction, parts: NodeActionParts): Promise<void> {
  const { nodeId, raft, wake } = parts;
  switch (action.kind) {
    case 'stepDown': {
      const refusal = raft.transferLeadership(action.target ?? 0);
      if (refusal === 'notLeader') throw new ActionRefused(`n${nodeId} does not lead`);
      if (refusal === 'alreadyLeader') throw new ActionRefused(`n${nodeId} leads already`);
      if (refusal !== null) throw new ActionRefused(`n${action.target} cannot take over: it has no vote`);
      wake();
      return;
    }
    case 'campaign':
      if (raft.role === 'leader') throw new ActionRefused(`n${nodeId} leads already`);
      raft.campaign();
      if (raft.role === 'follower') throw new ActionRefused(`n${nodeId} ${MAY_NOT_CAMPAIGN}`);
      wake();
      return;
    case 'powerCut':
      await parts.powerCut(action.seed);
      return;
    case 'snapshot': {
      const error = await parts.takeSnapshot();
      if (error === null) return;
      throw new ActionRefused(`no snapshot was taken: ${error instanceof Error ? error.message : error}`);
    }
  }
}
