// Describes a move of step mode that delivers no message and fires no timer, such as a kill or a write.
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { counted } from '../../analysis/model/counted.ts';
import { actionText } from '../../shared/action-text.ts';

/**
 * Returns sentences, or null if the move did nothing that the views show. A reset has no description.
 * `newRequest` is the line of a client request that the move has left pending.
 */
export function actionBetween(before: ClusterView, after: ClusterView, newRequest?: string): string | null {
  if (before.step === undefined || before.clusterId !== after.clusterId) return null;
  const sentences: string[] = [];
  for (const { process, status } of after.nodes) {
    const earlier = before.nodes.find((node) => node.process.nodeId === process.nodeId)?.status?.raft;
    if (earlier === undefined && status !== null) sentences.push(`n${process.nodeId} started.`);
    if (earlier === undefined || status?.raft.role !== 'leader') continue;
    const [first, last] = [earlier.lastIndex + 1, status.raft.lastIndex];
    const entries = first === last ? `entry ${last}` : `entries ${first} to ${last}`;
    if (last >= first) sentences.push(`n${process.nodeId} appended ${entries} to its log.`);
  }
  const knownId = before.feed.at(-1)?.id ?? 0;
  const items = after.feed.slice(after.feed.findLastIndex(({ id }) => id <= knownId) + 1);
  const notices = items
    .flatMap((item) =>
      item.source === 'action' ? actionText(item.action) : item.source === 'userAction' ? item.text : [],
    )
    .map((text) => text.replace(/\.?$/, '.'));
  const changesLinks = items.some((item) => item.source === 'action' && item.action.kind !== 'link');
  const cuts = changesLinks ? countCuts(after) : null;
  if (cuts !== null && cuts !== countCuts(before))
    sentences.push(
      cuts === 0 ? 'No link is cut.' : `${counted(cuts, 'link')} ${cuts === 1 ? 'is' : 'are'} cut.`,
    );
  if (sentences.length > 0) return sentences.join(' ');
  if (notices.length > 0) return notices.join(' ');
  return newRequest === undefined ? null : `A client sent "${newRequest}" and is waiting for the reply.`;
}

function countCuts({ nodes }: ClusterView): number {
  const pairs = nodes.flatMap(({ process: { nodeId }, links }) =>
    links.filter(({ effect }) => effect.kind === 'cut').map(({ peer }) => [nodeId, peer].sort().join()),
  );
  return new Set(pairs).size;
}
