// The controls of Group commit. Each choice sends a console command, and is pressed while the cluster has that state.
import type { ReactNode } from 'react';
import { namedDiskFault } from '../../../../engine/protocol/control/faults.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import type { ConsoleCommand } from '../../../shared/console/command.ts';
import { LOAD_DEFAULTS } from '../../../shared/console/commands/load.ts';
import { useActions, useRefusal, useView } from '../../hooks/panel-context.tsx';

const CLIENTS = [0, 1, 8, 64];
const DELAYS_MS = [0, 10, 50];
const DELAY_FAULT = 'sync-delay';

export function CommitControls() {
  const clients = useView(clientsOf);
  const delayMs = useView(addedSyncMsOf);
  return (
    <>
      <Choices label="Clients" sample={loadCommand(1)}>
        {CLIENTS.map((each) => (
          <Choice key={each} label={String(each)} command={loadCommand(each)} isCurrent={each === clients} />
        ))}
      </Choices>
      <Choices label="Added fsync time" sample={delayCommand(1)}>
        {DELAYS_MS.map((ms) => (
          <Choice key={ms} label={`${ms} ms`} command={delayCommand(ms)} isCurrent={ms === delayMs} />
        ))}
      </Choices>
    </>
  );
}

/** Returns the number of clients that write as fast as they can, or null for another kind of load. */
function clientsOf({ workload }: ClusterView): number | null {
  if (!workload.running) return 0;
  return workload.ratePerSecond === 0 && workload.writeRatio === 1 ? workload.clients : null;
}

/** Returns null if the running nodes have different delays. */
function addedSyncMsOf({ nodes }: ClusterView): number | null {
  const [first = null, ...others] = nodes
    .filter(({ status }) => status !== null)
    .map(({ disk }) => disk.find(({ id }) => id === DELAY_FAULT)?.effect)
    .map((effect) => (effect?.kind === 'delay' ? effect.delayMs : 0));
  return others.every((ms) => ms === first) ? first : null;
}

function loadCommand(clients: number): ConsoleCommand {
  return clients === 0 ? { type: 'loadStop' } : { type: 'load', ...LOAD_DEFAULTS, ratePerSecond: 0, clients };
}

function delayCommand(ms: number): ConsoleCommand {
  return ms === 0
    ? { type: 'faultClear', target: null, faultId: DELAY_FAULT }
    : { type: 'fault', target: null, fault: namedDiskFault(DELAY_FAULT, ms) };
}

/** Absent if the mode never allows the command `sample`. */
function Choices({
  label,
  sample,
  children,
}: {
  label: string;
  sample: ConsoleCommand;
  children: ReactNode;
}) {
  if (useRefusal(sample)?.code === 'UNSUPPORTED') return null;
  return (
    <div className="flex items-center gap-2">
      <span className="text-dim" aria-hidden="true">
        {label}
      </span>
      <fieldset className="segments" aria-label={label}>
        {children}
      </fieldset>
    </div>
  );
}

function Choice({
  label,
  command,
  isCurrent,
}: {
  label: string;
  command: ConsoleCommand;
  isCurrent: boolean;
}) {
  const { perform } = useActions();
  const refusal = useRefusal(command);
  const reason = isCurrent ? undefined : refusal?.reason;
  return (
    <button
      type="button"
      aria-pressed={isCurrent}
      aria-disabled={reason !== undefined}
      title={reason}
      onClick={() => !isCurrent && refusal === null && void perform(command)}
    >
      {label}
    </button>
  );
}
