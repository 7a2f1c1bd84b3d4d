// Takes what the nodes of the panel's cluster say, whoever has started them, to the recorder and the stopwatch.

import { quorumState } from '../../analysis/model/quorum.ts';
import type { AttachedListener } from '../../cluster/attach/attached-cluster.ts';
import type { FailoverStopwatch } from '../../cluster/failover/failover-stopwatch.ts';
import type { PanelClients } from '../clients/panel-clients.ts';
import { eventWithoutPace, statusWithoutPace } from '../cluster/timing.ts';
import type { Recorder } from './recorder.ts';

export function pictureListener({
  recorder,
  stopwatch,
  clients,
}: {
  recorder: Recorder;
  stopwatch: FailoverStopwatch;
  clients: PanelClients;
}): AttachedListener {
  const tellMajority = () => {
    stopwatch.withoutMajority(quorumState(recorder.view()).withoutMajority);
  };
  return {
    onProcess(process) {
      // At its start the cluster may have moved to other ports, and another one may listen on its own.
      const known = recorder.view().nodes.find(({ process: { nodeId } }) => nodeId === process.nodeId);
      const hasMoved = known !== undefined && known.process.clientAddress !== process.clientAddress;
      if (hasMoved && process.isElsewhere === undefined) clients.renew();
      recorder.add({ type: 'process', process });
      stopwatch.process(process);
      tellMajority();
      if (process.state === 'running') clients.meet(process.clientAddress);
    },
    onStatus: (status) => recorder.add({ type: 'status', status: statusWithoutPace(status) }),
    onEvents(events) {
      for (const event of events) {
        // The WriteTracker records this event as part of its write.
        if (event.event.type === 'writeAccepted') continue;
        const shown = eventWithoutPace(event, () => recorder.view());
        if (shown !== null) recorder.add({ type: 'event', event: shown });
        if (event.event.type === 'faultsChanged') tellMajority();
        stopwatch.event(event);
      }
    },
    onGone: (nodeId) => recorder.add({ type: 'nodeGone', nodeId }),
  };
}
