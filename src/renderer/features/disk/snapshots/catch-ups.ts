// Finds how each node catches up from another: as predicted, in progress, or as it happened.
import type { RecoveryReport } from '../../../../../engine/protocol/control/recovery-report.ts';
import type { NodeId } from '../../../../../engine/raft/types.ts';
import { forecastCatchUp } from '../../../../analysis/model/catch-up.ts';
import type { ClusterView, NodeView } from '../../../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../../../analysis/model/leader.ts';
import { isDown } from '../../../../analysis/model/process-state.ts';
import { nodeName } from '../../../model/text/appearance.ts';
import { forecastSentence } from '../../../model/text/catch-up.ts';
import { bytes, entryCount } from '../../../model/text/format.ts';

export interface CatchUp {
  sourceId: NodeId;
  by: 'log' | 'snapshot' | 'unknown';
  stage: 'predicted' | 'sending' | 'done';
  text: string;
  /** The part of the snapshot that has arrived, while it is being sent. */
  transfer?: { sentBytes: number; totalBytes: number } | undefined;
}

export function catchUpOf(
  view: Pick<ClusterView, 'nodes' | 'feed'>,
  node: NodeView,
  files: RecoveryReport | null,
): CatchUp | null {
  if (!isDown(node)) return inProgress(view, node) ?? installed(view, node) ?? fetched(node);
  const forecast = forecastCatchUp(view, node.process.nodeId, files);
  if (forecast === null) return null;
  const { leaderId: sourceId, source: by } = forecast;
  return { sourceId, by, stage: 'predicted', text: forecastSentence(forecast) };
}

function inProgress(view: Pick<ClusterView, 'nodes'>, { process }: NodeView): CatchUp | null {
  const leader = leaderOf(view)?.status;
  const transfer = leader?.raft.progress.find(({ id }) => id === process.nodeId)?.snapshot;
  if (!leader || !transfer) return null;
  const text = `${nodeName(leader.nodeId)} is sending its snapshot of ${bytes(transfer.totalBytes)}.`;
  return { sourceId: leader.nodeId, by: 'snapshot', stage: 'sending', text, transfer };
}

/** Describes the transfer of the node's newest snapshot, if this process has received it. */
function installed({ feed }: Pick<ClusterView, 'feed'>, { status }: NodeView): CatchUp | null {
  if (!status?.snapshots?.receivedTotal) return null;
  const event = feed
    .flatMap((item) => (item.source === 'node' && item.nodeId === status.nodeId ? item.event : []))
    .findLast((each) => each.type === 'snapshotInstalled');
  if (event === undefined || event.index !== status.disk.snapshots[0]?.index) return null;
  const text = `Received a snapshot from ${nodeName(event.from)}.`;
  return { sourceId: event.from, by: 'snapshot', stage: 'done', text };
}

/** Describes the entries that the node fetched after its start, until a snapshot covers them. */
function fetched({ status }: NodeView): CatchUp | null {
  const { entries, sources = [], snapshotIndex } = status?.recovery?.catchUp ?? {};
  const sourceId = sources.at(-1);
  if (!entries || sourceId === undefined || snapshotIndex !== 0) return null;
  if (entries.to <= (status?.disk.snapshots[0]?.index ?? 0)) return null;
  const text = `Fetched ${entryCount(entries.to - entries.from + 1)} from the log of ${nodeName(sourceId)}.`;
  return { sourceId, by: 'log', stage: 'done', text };
}
