// The state of a node's process.
import type { ProcessState } from '../../../engine/protocol/control/process-view.ts';
import type { NodeView } from './cluster-view.ts';

export type ObservedState = ProcessState | 'unresponsive';

/** Nothing is to be heard of it, whether it is dead or only out of reach. */
export function isDown({ process: { state } }: Pick<NodeView, 'process'>): boolean {
  return state === 'crashed' || state === 'stopped' || state === 'unreachable';
}

/** Whether the process is running but has stopped reporting, so that its status is out of date. */
export function isUnresponsive({ process }: Pick<NodeView, 'process'>): boolean {
  return process.silentSince !== undefined;
}

/** Returns the state that the window shows. Only a node that also reports counts as `running`. */
export function observedState(node: Pick<NodeView, 'process'>): ObservedState {
  return isUnresponsive(node) ? 'unresponsive' : node.process.state;
}

/** Whether the node is running and reporting. */
export function isResponsive(node: Pick<NodeView, 'process'>): boolean {
  return observedState(node) === 'running';
}

/** Whether the node is paused or unresponsive, so that Resume applies to it. */
export function isSuspended(node: Pick<NodeView, 'process'>): boolean {
  return node.process.state === 'paused' || isUnresponsive(node);
}
