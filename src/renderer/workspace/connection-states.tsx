// What the window shows while it has no cluster view, or an outdated one.

import { LoaderCircle, Unplug } from 'lucide-react';
import { pickFile } from '../actions/files.ts';
import { Button } from '../components/button.tsx';
import { EmptyState } from '../components/empty-state.tsx';
import { useActions, useCluster, useInterface, useMode, useTape } from '../hooks/panel-context.tsx';
import { useWallTime } from '../hooks/use-now.ts';
import { duration } from '../model/text/format.ts';
import { playgroundData } from '../transport/playground-data.ts';
import { RESTART_ADVICE } from '../transport/websocket-bridge.ts';

export function Opening() {
  const failure = useTape((state) => state.failure);
  const isRead = useInterface((state) => state.fileWork !== null);
  if (failure !== null) {
    return (
      <EmptyState icon={<Unplug size={24} />} title="The recording cannot be read">
        {failure}
      </EmptyState>
    );
  }
  // How far it is stands in its place.
  if (isRead) return null;
  return (
    <EmptyState icon={<LoaderCircle size={24} className="animate-spin" />} title="Opening the recording" />
  );
}

export function Connecting() {
  const actions = useActions();
  const connection = useCluster((state) => state.connection);
  const isPage = playgroundData() !== undefined;
  if (connection.state === 'lost' && !connection.isTimeout) {
    return (
      <EmptyState
        icon={<Unplug size={24} />}
        title={isPage ? 'The simulated cluster could not start' : 'Cannot connect to Quorumlab'}
        action={
          <Button onClick={() => pickFile((file) => void actions.openRecording(file))}>
            Open a recording
          </Button>
        }
      >
        {connection.message}
        {isPage ? '' : ' The window retries every second. If the process has exited, start it again.'}
      </EmptyState>
    );
  }
  return (
    <EmptyState icon={<LoaderCircle size={24} className="animate-spin" />} title="Starting the cluster">
      {connection.state === 'lost'
        ? 'The cluster has not responded yet. This device may be busy. The window keeps waiting.'
        : 'The nodes open their logs and elect a leader.'}
    </EmptyState>
  );
}

/** Says that the connection is lost, and how old the shown state is. */
export function ConnectionNotice() {
  const connection = useCluster((state) => state.connection);
  const lost = connection.state === 'lost';
  const { time, host } = useMode();
  const now = useWallTime(1000, lost);
  if (!lost) return null;
  const age = time === 'past' ? '' : `This view is ${duration(now - connection.since)} old. `;
  return (
    <div
      role="alert"
      translate="no"
      className="flex items-center gap-2 border-b border-line bg-bad/15 px-4 py-1.5 font-medium text-bad"
    >
      <Unplug size={14} aria-hidden="true" />
      {playgroundData() === undefined
        ? 'The connection to Quorumlab was lost.'
        : 'The simulated cluster is not responding.'}{' '}
      {age}The window retries every second.
      {host === 'browser' ? ` ${RESTART_ADVICE}` : ''}
    </div>
  );
}
