// Moves the leadership of an attached cluster to one of its members, and measures how long nothing can be written meanwhile.
import { Crown } from 'lucide-react';
import { useState } from 'react';
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import { membersOf } from '../../../analysis/model/membership.ts';
import { Button } from '../../components/button.tsx';
import { CommandLine } from '../../components/command-line.tsx';
import { Confirm } from '../../components/confirm.tsx';
import { useActions, useAttached, useMode, useView } from '../../hooks/panel-context.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { moveCommand } from './move-command.ts';

const PROBE_KEY = 'quorumlab-probe';

/** Only where the panel has not started the cluster, and for members that can lead. */
export function LeadHere({ process: { nodeId, state } }: { process: ProcessView }) {
  const { cluster, time } = useMode();
  const [isAsking, setAsking] = useState(false);
  const canLead = useView(
    (view) =>
      (leaderOf(view)?.process.nodeId ?? nodeId) !== nodeId && membersOf(view).voters.includes(nodeId),
  );
  if (cluster !== 'attached' || time === 'past' || !canLead || state !== 'running') return null;
  return (
    <>
      <Button
        size="small"
        className="node-lead"
        aria-label={`Transfer leadership to ${nodeName(nodeId)}`}
        onClick={() => setAsking(true)}
      >
        <Crown size={13} /> <span>Make leader…</span>
      </Button>
      {isAsking ? <LeadDialog nodeId={nodeId} onClose={() => setAsking(false)} /> : null}
    </>
  );
}

function LeadDialog({ nodeId, onClose }: { nodeId: number; onClose: () => void }) {
  const actions = useActions();
  const attached = useAttached();
  const leaderId = useView((view) => leaderOf(view)?.process.nodeId ?? 0);
  const command = useView((view) => moveCommand(view, nodeId, attached));
  const [isMeasured, setMeasured] = useState(false);
  const [key, setKey] = useState(PROBE_KEY);
  const name = nodeName(nodeId);
  return (
    <Confirm
      confirmation={{
        title: `Transfer leadership to ${name}?`,
        description: `${nodeName(leaderId)} will step down. Writes are briefly unavailable during the transfer.`,
        confirm: 'Transfer leadership',
        onConfirm: () => void actions.lead(nodeId, isMeasured ? key || PROBE_KEY : null),
      }}
      onClose={onClose}
    >
      <CommandLine text={command} />
      <label className="mt-4 flex items-center gap-2">
        <input type="checkbox" checked={isMeasured} onChange={(event) => setMeasured(event.target.checked)} />
        Measure how long writes are unavailable
      </label>
      {isMeasured ? (
        <label className="mt-2 ml-5.5 grid gap-1 text-dim">
          The measurement writes this key a few hundred times and then deletes it. The key must not exist.
          <input
            className="field font-mono"
            aria-label="Probe key"
            spellCheck={false}
            placeholder={PROBE_KEY}
            value={key}
            onChange={(event) => setKey(event.target.value)}
          />
        </label>
      ) : null}
    </Confirm>
  );
}
