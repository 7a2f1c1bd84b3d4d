// What the next start of a node that is down will do, or what the start of a running node did.
import { type ReactNode, useEffect, useId, useState } from 'react';
import type { RecoveryReport, RecoveryStatus } from '../../../../engine/protocol/control/recovery-report.ts';
import { sameJson } from '../../../analysis/reducer/reduce.ts';
import { usePanel } from '../../hooks/panel-context.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { describePrediction, describeRecovery, type RecoveryLine } from '../../model/text/recovery-steps.ts';

const TONES = { bad: 'text-bad', warn: 'text-warn', good: 'text-good' } as const;

interface RecoveryStepsProps {
  nodeId: number;
  isDown: boolean;
  /** Null while the prediction is being computed. */
  prediction: RecoveryReport | null;
}

export function RecoverySteps({ nodeId, isDown, prediction }: RecoveryStepsProps): ReactNode {
  if (!isDown) return <LastStart key={nodeId} nodeId={nodeId} />;
  return (
    <Frame title={`What ${nodeName(nodeId)} will do when it starts`}>
      {prediction === null && <p className="text-dim">Reading its files…</p>}
      {prediction?.outcome === 'failed' && (
        <p className="text-bad">It will fail to start: {prediction.message}</p>
      )}
      {prediction?.outcome === 'recovered' && <Lines lines={describePrediction(prediction.steps)} />}
    </Frame>
  );
}

function LastStart({ nodeId }: { nodeId: number }): ReactNode {
  const recovery = useLiveRecovery(nodeId);
  if (recovery === undefined) return null;
  return (
    <Frame title={`What ${nodeName(nodeId)} did when it started`}>
      <Lines lines={describeRecovery(recovery)} />
    </Frame>
  );
}

/** Follows the live node even during a replay, and renders only when the report changes. */
function useLiveRecovery(nodeId: number): RecoveryStatus | undefined {
  const { cluster } = usePanel();
  const [recovery, setRecovery] = useState<RecoveryStatus>();
  useEffect(() => {
    let shown: RecoveryStatus | undefined;
    const update = (): void => {
      const current = cluster.liveNodes.find(({ process }) => process.nodeId === nodeId)?.status?.recovery;
      if (sameJson(shown, current)) return;
      shown = current;
      setRecovery(current);
    };
    update();
    // A reloaded view arrives without items.
    const stops = [cluster.onLiveItems(update), cluster.store.subscribe(update)];
    return () => {
      for (const stop of stops) stop();
    };
  }, [cluster, nodeId]);
  return recovery;
}

function Frame({ title, children }: { title: string; children: ReactNode }): ReactNode {
  const id = useId();
  return (
    <section aria-labelledby={id} className="selectable min-w-0 break-words" data-testid="recovery-steps">
      <h2 id={id} className="mb-1 text-body font-semibold">
        {title}
      </h2>
      {children}
    </section>
  );
}

function Lines({ lines }: { lines: readonly RecoveryLine[] }): ReactNode {
  return (
    <ol className="list-decimal space-y-0.5 pl-5">
      {lines.map(({ text, place, tone }) => (
        <li key={`${text} ${place}`} className={tone && TONES[tone]}>
          {text}
          {place !== undefined && <span className="block text-small text-dim">{place}</span>}
        </li>
      ))}
    </ol>
  );
}
