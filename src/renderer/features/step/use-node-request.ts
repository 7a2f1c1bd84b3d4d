// Sends a read or write to one node in step mode, and follows that node's latest request.
import { useCallback, useEffect, useMemo, useState } from 'react';
import type { ClusterView } from '../../../../engine/analysis/model/cluster-view.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { motionEnded } from '../../store/motion-store.ts';
import { usePanel, useView } from '../../store/panel-context.tsx';
import { latestRequestTo, type RequestKind, requestLine, type ShownRequest } from './node-requests.ts';

interface NodeRequest {
  latest: ShownRequest | undefined;
  send: (kind: RequestKind) => void;
}

/** The view lists only requests that had to wait, so an immediate reply is kept here until the view changes. */
interface ImmediateReply {
  request: ShownRequest;
  moves: number;
  context: string;
}

function contextOf({ clusterId, step, nodes }: ClusterView, nodeId: NodeId): string {
  if (step === undefined) return '';
  const node = nodes.find(({ process }) => process.nodeId === nodeId);
  return JSON.stringify([
    clusterId,
    node?.process.state,
    node?.status?.raft.role,
    step.pending,
    step.finished,
  ]);
}

export function useNodeRequest(nodeId: NodeId): NodeRequest {
  const { actions, cluster } = usePanel();
  const step = useView((view) => view.step);
  const context = useView((view) => contextOf(view, nodeId));
  const [immediate, setImmediate] = useState<ImmediateReply | null>(null);
  const isCurrent = immediate?.context === context && immediate.moves <= (step?.moves?.count ?? 0);
  useEffect(() => {
    if (!isCurrent) setImmediate((known) => (known === immediate ? null : known));
  }, [isCurrent, immediate]);
  const listed = useMemo(() => step && latestRequestTo(nodeId, step), [step, nodeId]);
  const request = useCallback(
    async (kind: RequestKind): Promise<void> => {
      const before = cluster.store.getState().view?.step;
      if (before === undefined) return;
      const line = requestLine(kind, nodeId, before);
      const { ok, isPending, lines } = await actions.execute(line);
      if (isPending) return;
      await motionEnded();
      const { view } = cluster.store.getState();
      if (view === null) return;
      setImmediate({
        request: { line, state: ok ? 'ok' : 'failed', reply: lines[0]?.text ?? '' },
        moves: view.step?.moves?.count ?? 0,
        context: contextOf(view, nodeId),
      });
    },
    [actions, cluster, nodeId],
  );
  const send = useCallback((kind: RequestKind) => void request(kind), [request]);
  return { latest: isCurrent ? immediate.request : listed, send };
}
