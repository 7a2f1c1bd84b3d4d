// Follows a backend as a window does, and runs console commands on it.
import type { ClusterBatch, ClusterView, NodeView } from '../../../src/analysis/model/cluster-view.ts';
import { leaderOf } from '../../../src/analysis/model/leader.ts';
import { reduceBatch } from '../../../src/analysis/reducer/reduce.ts';
import type { PanelHost } from '../../../src/backend/cluster-backend.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** The backend that `watch` received last. Tests of one file share it. */
export let host: PanelHost;
/** Its first view, with every later batch applied. */
export let view: ClusterView;
export let batches: ClusterBatch[];

/** Resolves when the nodes of the backend have started. */
export async function watch(backend: PanelHost): Promise<void> {
  host = backend;
  batches = [];
  view = await backend.call('cluster:view', undefined);
  backend.onBatch((batch) => {
    if (host !== backend) return;
    batches.push(batch);
    view = reduceBatch(view, batch);
  });
  await backend.started;
}

/** Returns the text of the reply, or throws it if the command failed. */
export async function run(line: string): Promise<string> {
  const reply = await host.call('console:execute', { line, confirmed: true });
  const text = reply.lines.map((part) => part.text).join('\n');
  if (!reply.ok) throw new Error(text);
  return text;
}

export function allUp(): Promise<void> {
  const follows = ({ process, status }: NodeView) => process.state === 'running' && status?.raft.leaderId;
  return waitUntil('all nodes run and one leads', () => leaderOf(view) !== null && view.nodes.every(follows));
}

/** Returns 0 if no node leads. */
export const leaderId = (): number => leaderOf(view)?.process.nodeId ?? 0;

export const nodeIds = (): number[] => view.nodes.map(({ process }) => process.nodeId);

export function node(nodeId: number): NodeView {
  const found = view.nodes.find(({ process }) => process.nodeId === nodeId);
  if (found === undefined) throw new Error(`There is no n${nodeId}.`);
  return found;
}
