// A node's timer in a sandbox, which drains while Play waits for the next move.
import type { MovesView } from '../../../../engine/protocol/control/stepping.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { useView } from '../../hooks/panel-context.tsx';
import { usePlayState } from '../../store/play-store.ts';

interface ShownTimer {
  kind: MovesView['timers'][number]['kind'];
  /** The fraction from 0 to 1 that is left after `durationMs`. */
  remaining: number;
  durationMs: number;
}

/** Returns null outside a sandbox, and for a node that is not running. */
export function useSandboxTimer(nodeId: NodeId): ShownTimer | null {
  const moves = useView(({ step }) => step?.moves);
  const wait = usePlayState((state) => state.wait);
  const timer = moves?.timers.find((each) => each.nodeId === nodeId);
  if (moves === undefined || timer === undefined) return null;
  const { kind, atMs, remaining } = timer;
  if (wait?.count !== moves.count || atMs <= moves.timeMs) return { kind, remaining, durationMs: 0 };
  const share = Math.max(0, atMs - wait.toMs) / (atMs - moves.timeMs);
  return { kind, remaining: remaining * share, durationMs: wait.durationMs };
}
