// Sends a read or write to one node in step mode.
import { useCallback } from 'react';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { useMode, usePanel } from '../../hooks/panel-context.tsx';
import { type RequestKind, requestLine } from '../../model/cluster/node-requests.ts';
import { motionEnded } from '../../store/motion-store.ts';

export function useNodeRequest(nodeId: NodeId): (kind: RequestKind) => void {
  const { actions, cluster } = usePanel();
  const mode = useMode();
  return useCallback(
    async (kind) => {
      const before = cluster.store.getState().view?.step;
      if (before === undefined) return;
      const { ok, lines } = await actions.execute(requestLine(kind, nodeId, before, mode), { isQuiet: true });
      if (ok) return;
      await motionEnded();
      const after = cluster.store.getState().view?.step;
      // The client's card omits a request that was not sent, or whose rejection is not a move.
      if (after?.requests?.at(-1)?.number === before.requests?.at(-1)?.number)
        actions.notify(`Could not ${kind}`, lines.map(({ text }) => text).join(' '));
    },
    [actions, cluster, nodeId, mode],
  );
}
