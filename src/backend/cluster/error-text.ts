// The client's errors in the panel's words. The client knows addresses, and those of nodes that have left too; here nodes
// have names.

import { withoutTlsScheme } from '../../../engine/client/tls/tls-options.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { observedState } from '../../analysis/model/process-state.ts';

export function errorWords(error: unknown, { nodes }: Pick<ClusterView, 'nodes'>): string {
  const states = nodes.map((node) => `n${node.process.nodeId} ${observedState(node)}`).join(', ');
  const names = new Map(
    nodes.map(({ process }) => [withoutTlsScheme(process.clientAddress), `n${process.nodeId}`]),
  );
  return withoutSessionAdvice(error instanceof Error ? error.message : String(error))
    .replace(/ Nodes: .*$/s, ` Nodes: ${states}.`)
    .replace(/[^\s(]+:\d+/g, (address) => names.get(address) ?? address);
}

/** Removes the advice to use a session, which the window and its console cannot do. */
export function withoutSessionAdvice(message: string): string {
  return message
    .replace(/\. Retry the write as seq \d+ of session \S+ which applies it at most once/, '')
    .replace(', and continue in a new session (open_session)', '');
}

/** Throws one error with the messages of all rejections, if there are any. */
export function throwFailures(outcomes: readonly PromiseSettledResult<unknown>[]): void {
  const failures = outcomes.flatMap((outcome) =>
    outcome.status === 'rejected' ? [String(outcome.reason?.message ?? outcome.reason)] : [],
  );
  if (failures.length > 0) throw new Error(failures.join(' '));
}
