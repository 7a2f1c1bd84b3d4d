// Finds what prevents a command in the present state of the nodes.
import type { ClusterView, NodeView } from '../../../engine/analysis/model/cluster-view.ts';
import type { Mode } from '../mode.ts';
import { type ConsoleCommand, findTarget } from './command.ts';
import { COMMAND_TABLE } from './command-table.ts';

export function stateObstacle(command: ConsoleCommand, _mode: Mode, view: ClusterView): string | null {
  if (!('target' in command) || command.target === null) return null;
  const node = findTarget(view, command.target);
  return node === undefined ? 'The cluster has no such node.' : processObstacle(command, node);
}

function processObstacle({ type }: ConsoleCommand, { process }: NodeView): string | null {
  const { needsNode } = COMMAND_TABLE[type];
  const { state, nodeId, isElsewhere } = process;
  if (needsNode === undefined) return null;
  if (isElsewhere) return `n${nodeId} is not managed by this app.`;
  if (state === 'starting') return needsNode === 'alive' ? null : `n${nodeId} is still starting.`;
  if (needsNode === 'any' || needsNode === state) return null;
  if (state !== 'running' && state !== 'paused') return `n${nodeId} is not running. Restart it first.`;
  if (needsNode === 'alive') return null;
  return state === 'paused' ? `n${nodeId} is paused. Resume it first.` : `n${nodeId} is not paused.`;
}
