// Draws the stages of one write on a common time axis.
import type { NodeId } from '../../../../engine/raft/types.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { listed, milliseconds } from '../../model/text/format.ts';
import { useIsSimulated } from '../../store/panel-context.tsx';
import { type Gap, type Stage, type WriteFacts, type WriteStages, writeStages } from './write-stages.ts';
import './waterfall.css';

const LABELS: Record<Stage['kind'], (node: string) => string> = {
  request: (node) => `Client to ${node}`,
  send: (node) => `Send to ${node}`,
  fsync: (node) => `${node} fsync`,
  ack: (node) => `${node} ack`,
  apply: (node) => `${node} apply`,
  reply: () => 'Reply',
};

const GAPS: readonly [Gap['kind'], string][] = [
  ['pending', 'No fsync reported by'],
  ['untimed', 'Timings are unavailable for'],
];

export function Waterfall(facts: WriteFacts) {
  const write = writeStages(facts);
  const isSimulated = useIsSimulated();
  return (
    <div className="waterfall" data-testid="waterfall">
      {isSimulated ? <p className="text-small text-dim">Simulated disks and network</p> : null}
      {write.stages.length > 0 ? <Chart write={write} /> : null}
      <p>{majorityText(write.decisive, facts.leaderId)}</p>
      <p className="text-dim">{notices(write, facts).join(' ')}</p>
      <details className="text-small text-dim">
        <summary>How this is measured</summary>
        The request ends when the leader appends the entry, and includes any retries and forwarding. An fsync
        stage includes the wait for the previous batch and the write; with O_DSYNC, write and fsync are one
        call. The request, send, ack and reply compare the clocks of two processes, so they are approximate.
      </details>
    </div>
  );
}

function Chart({ write: { stages, axisMs, commitMs, decisive } }: { write: WriteStages }) {
  const percent = (ms: number): string => `${100 * Math.min(1, ms / (axisMs || 1))}%`;
  const commitAt = commitMs === null ? null : percent(commitMs);
  return (
    <div>
      {commitAt === null ? null : (
        <div className="waterfall-scale" aria-hidden="true">
          <span className="relative -translate-x-1/2 text-good" style={{ left: commitAt }}>
            committed
          </span>
        </div>
      )}
      <ol aria-label="Stages of the write">
        {stages.map(({ kind, nodeId, startMs, endMs }) => (
          <li
            key={`${kind} ${nodeId}`}
            title={`From ${milliseconds(startMs)} to ${milliseconds(endMs)}`}
            data-decisive={decisive.includes(nodeId) && (kind === 'fsync' || kind === 'ack')}
          >
            <span className="truncate">{LABELS[kind](nodeName(nodeId))}</span>{' '}
            <span className="waterfall-track" data-clipped={endMs > axisMs} aria-hidden="true">
              {startMs > axisMs ? null : (
                <span
                  className="waterfall-bar"
                  style={{ left: percent(startMs), width: percent(Math.min(endMs, axisMs) - startMs) }}
                />
              )}
              {commitAt === null ? null : <span className="waterfall-commit" style={{ left: commitAt }} />}
            </span>
            <span className="text-right text-small text-dim">{milliseconds(endMs - startMs)}</span>
          </li>
        ))}
      </ol>
      <div className="waterfall-scale text-dim" aria-hidden="true">
        <span>0</span>
        <span>{milliseconds(axisMs)}</span>
      </div>
    </div>
  );
}

function majorityText(decisive: readonly NodeId[], leaderId: NodeId | null): string {
  if (decisive.length === 0) return '';
  const causes = decisive.map((id) => `${nodeName(id)}'s ${id === leaderId ? 'own fsync' : 'ack'}`);
  return `${listed(causes)} completed the majority${causes.length > 1 ? ' in the same event-loop iteration' : ''}.`;
}

function notices(write: WriteStages, { leaderId, history }: WriteFacts): string[] {
  const late = write.stages.filter(({ endMs }) => endMs > write.axisMs);
  const lateEnds = new Map(late.map(({ nodeId, endMs }) => [nodeId, endMs]));
  return [
    leaderId === null &&
      'The timings of the leader that appended the entry are unavailable, so the axis starts at the earliest known step.',
    ...GAPS.map(([kind, text]) => {
      const names = write.gaps.filter((gap) => gap.kind === kind).map(({ nodeId }) => nodeName(nodeId));
      return names.length > 0 && `${text} ${listed(names)}.`;
    }),
    ...[...lateEnds].map(([id, endMs]) => `The stages of ${nodeName(id)} extend to ${milliseconds(endMs)}.`),
    write.hasClientConflict &&
      "The request and reply are omitted because the client's times contradict those of the nodes.",
    history.adjustedMs > 0 &&
      `Times that were out of order were moved by up to ${milliseconds(Math.max(0.01, history.adjustedMs))}.`,
  ].filter((text) => text !== false);
}
