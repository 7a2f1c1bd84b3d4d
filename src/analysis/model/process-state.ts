// The state of a node's process.
import type { NodeView } from './cluster-view.ts';

/** Nothing is to be heard of it, whether it is dead or only out of reach. */
export function isDown({ process: { state } }: Pick<NodeView, 'process'>): boolean {
  return state === 'crashed' || state === 'stopped' || state === 'unreachable';
}

/** Whether the process is running but has stopped reporting, so that its status is out of date. */
export function isUnresponsive({ process }: Pick<NodeView, 'process'>): boolean {
  return process.silentSince !== undefined;
}
