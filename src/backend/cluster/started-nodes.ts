// Sends a request to every node that has started, without waiting for those that cannot reply.

import { isResponsive } from '../../analysis/model/process-state.ts';
import type { ManagedNode } from '../../cluster/local/managed-node.ts';

/** Resolves when every responsive node has replied. A paused node reads the request when it is resumed. */
export async function sendToStarted(
  nodes: readonly ManagedNode[],
  send: (node: ManagedNode) => Promise<void>,
): Promise<void> {
  const started = nodes.filter(({ alive, view }) => alive && view.state !== 'starting');
  const replies: Promise<void>[] = [];
  for (const node of started) {
    const isAwaited = isResponsive({ process: node.view });
    const reply = send(node).catch((error: unknown) => {
      if (isAwaited && node.alive) throw error;
    });
    if (isAwaited) replies.push(reply);
  }
  await Promise.all(replies);
}
