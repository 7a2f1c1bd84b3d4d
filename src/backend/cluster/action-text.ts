// What a person did to a node, in words for the feed.
import type { NodeAction } from '../../../engine/protocol/control/control.ts';
import { type LinkFault, linkEffectWords } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ManagedNode } from '../../cluster/local/managed-node.ts';

export function actionWords(action: NodeAction, nodeId: NodeId): string {
  switch (action.kind) {
    case 'stepDown':
      return `Asked n${nodeId} to transfer leadership${action.target ? ` to n${action.target}` : ''}`;
    case 'campaign':
      return `Asked n${nodeId} to start an election`;
    case 'powerCut':
      return `Cut the power of n${nodeId}`;
    case 'snapshot':
      return `Asked n${nodeId} to take a snapshot`;
  }
}

export function linkWords(nodeId: NodeId, { peer, direction, effect }: LinkFault): string {
  const arrow = { both: '–', outbound: '→', inbound: '←' }[direction];
  return `n${nodeId} ${arrow} n${peer} ${linkEffectWords(effect)}`;
}

/** An unresponsive node has resumed only when it reports again. */
export function resumeWords({ name, view, pausesBySignal }: ManagedNode): string {
  const verb = view.silentSince === undefined ? 'Resumed' : 'Resuming';
  return `${verb} ${name}${pausesBySignal ? ' (SIGCONT)' : ''}`;
}
