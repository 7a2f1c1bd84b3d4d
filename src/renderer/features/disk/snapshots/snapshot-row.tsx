// One node in the subject Snapshots: its blocks, the sentences below them, and the arrow by which it catches up.
import { type ReactNode, useCallback } from 'react';
import type {
  RecoveryReport,
  RecoveryTimes,
} from '../../../../../engine/protocol/control/recovery-report.ts';
import type { NodeId } from '../../../../../engine/raft/types.ts';
import type { NodeView } from '../../../../analysis/model/cluster-view.ts';
import { counted } from '../../../../analysis/model/counted.ts';
import { isDown } from '../../../../analysis/model/process-state.ts';
import { hasDiskFiles } from '../../../../shared/mode.ts';
import { ActionButton } from '../../../components/action-button.tsx';
import { useActions, useMode, useView } from '../../../hooks/panel-context.tsx';
import { useHasOpenQuestion } from '../../../hooks/use-open-lesson.ts';
import { APPEARANCE_STYLES, appearanceOf, briefName, nodeName } from '../../../model/text/appearance.ts';
import { describeTimeParts, describeTimes, measuredTimesOf } from '../../../model/text/recovery-steps.ts';
import { usePolled } from '../use-polled.ts';
import { type CatchUp, catchUpOf } from './catch-ups.ts';
import { NodeBlocks } from './node-blocks.tsx';

interface SnapshotRowProps {
  node: NodeView;
  /** The nodes in the order of their rows. */
  nodeIds: readonly NodeId[];
  /** The longest recovery of any node, which scales the bars. */
  recoveryMsMax: number;
}

/** The grid row of a node's blocks. The headings come first, and each node has a second row for its sentences. */
function gridRowOf(nodeId: NodeId, nodeIds: readonly NodeId[]): number {
  return 2 + 2 * nodeIds.indexOf(nodeId);
}

export function SnapshotRow({ node, nodeIds, recoveryMsMax }: SnapshotRowProps): ReactNode {
  const { nodeId } = node.process;
  const status = node.status ?? node.lastWords;
  const found = catchUpOf(
    useView((view) => view),
    node,
    useFiles(node),
  );
  const isWithheld = useHasOpenQuestion() && found?.stage === 'predicted';
  const catchUp = isWithheld ? null : found;
  const recovery = node.status?.recovery;
  const times = recovery && measuredTimesOf(recovery);
  const failures = node.status?.snapshots?.failedTotal ?? 0;
  const { word, colour } = APPEARANCE_STYLES[appearanceOf(node)];
  const row = gridRowOf(nodeId, nodeIds);
  return (
    <div
      className="snapshots-node"
      style={{ ['--row' as string]: row }}
      data-testid={`snapshots-n${nodeId}`}
      data-stale={node.status === null}
    >
      <p data-column="name" title={nodeName(nodeId)}>
        <b>{briefName(nodeId)}</b> <span style={{ color: colour }}>{word.toLowerCase()}</span>
      </p>
      {status === null ? (
        <p className="snapshots-empty" data-column="all">
          No report of its files
        </p>
      ) : (
        <NodeBlocks status={status} isDown={isDown(node)} transfer={catchUp?.transfer} />
      )}
      <NodeButton node={node} />
      <p className="snapshots-note">
        {times && (
          <span>
            <RecoveryBar times={times} msMax={recoveryMsMax} /> At its start:{' '}
            {describeTimes(recovery.steps, times)}.
          </span>
        )}{' '}
        {catchUp && <b data-by={catchUp.by}>{catchUp.text}</b>}{' '}
        {isWithheld && 'Answer the question to see how it will catch up.'}{' '}
        {failures > 0 && <span className="text-bad">{counted(failures, 'snapshot')} failed.</span>}
      </p>
      {catchUp && nodeIds.includes(catchUp.sourceId) && (
        <Arrow catchUp={catchUp} from={gridRowOf(catchUp.sourceId, nodeIds)} to={row} />
      )}
    </div>
  );
}

/** Returns what the next start of a node that is down will find, if its files can be read. */
function useFiles(node: NodeView): RecoveryReport | null {
  const { nodeId } = node.process;
  const mode = useMode();
  const { predictRecovery } = useActions();
  const predict = useCallback(() => predictRecovery(nodeId), [predictRecovery, nodeId]);
  const isReadable = isDown(node) && hasDiskFiles(mode) && mode.time !== 'past';
  const { value } = usePolled(isReadable ? predict : null);
  return isReadable ? value : null;
}

function NodeButton({ node }: { node: NodeView }): ReactNode {
  const { nodeId } = node.process;
  const target = { kind: 'node', nodeId } as const;
  const label = isDown(node) ? 'Restart' : 'Snapshot now';
  return (
    <ActionButton
      size="small"
      data-column="action"
      aria-label={`${label}: ${nodeName(nodeId)}`}
      command={isDown(node) ? { type: 'restart', target } : { type: 'snapshot', target, compact: true }}
    >
      {label}
    </ActionButton>
  );
}

function RecoveryBar({ times, msMax }: { times: RecoveryTimes; msMax: number }): ReactNode {
  const parts = { snapshot: times.snapshotMs, stored: times.logMs, tail: times.replayMs };
  const label = describeTimeParts(times);
  return (
    <span className="snapshots-time" role="img" aria-label={label} title={label}>
      {Object.entries(parts).map(([part, ms]) => (
        <span key={part} data-part={part} style={{ width: `${(100 * ms) / msMax}%` }} />
      ))}
    </span>
  );
}

/** Leads from the sender's snapshot or log to the receiver's. `from` and `to` are grid rows. */
function Arrow({ catchUp, from, to }: { catchUp: CatchUp; from: number; to: number }): ReactNode {
  if (catchUp.by === 'unknown') return null;
  return (
    <span
      className="snapshots-arrow"
      data-by={catchUp.by}
      data-stage={catchUp.stage}
      data-direction={to > from ? 'down' : 'up'}
      style={{ gridRow: `${Math.min(from, to)} / ${Math.max(from, to) + 1}` }}
    />
  );
}
