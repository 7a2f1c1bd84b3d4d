// In place of the first button while the window shows a cluster that somebody else has started: which one, and the way back.

import { Cable } from 'lucide-react';
import { PROFILES } from '../../../../engine/protocol/control/engine-profile.ts';
import { Button } from '../../components/button.tsx';
import { useActions, useAttached, useView } from '../../hooks/panel-context.tsx';
import { milliseconds } from '../../model/text/format.ts';
import { recoveryHint } from '../../model/text/obstacle.ts';

export function AttachedHead() {
  const actions = useActions();
  const attached = useAttached();
  const availability = useView(({ faultResult }) => faultResult?.verdict.availability);
  const recovery = useView(recoveryHint);
  if (attached === null) return <div className="flex-1" />;
  const { engine, target, canDetach } = attached;
  return (
    <div className="experiment" data-testid="attached">
      {canDetach ? (
        <Button onClick={() => void actions.detach()}>
          <Cable size={14} /> Detach
        </Button>
      ) : null}
      <div className="experiment-words">
        <p className="experiment-headline">
          Attached to {target} {engine === 'quorumlab' ? '' : `(${PROFILES[engine].label})`}
        </p>
        <p className="text-dim">
          {recovery !== null
            ? `No quorum: restart or reconnect the missing nodes. ${recovery}`
            : availability?.kind !== 'gap'
              ? 'Read-only. Any change to the cluster needs your confirmation.'
              : `The leader changed. Writes were unavailable for ${milliseconds(availability.totalMs)}.`}
        </p>
      </div>
    </div>
  );
}
