// Takes what the nodes of the panel's cluster say, whoever has started them, to the recorder and the stopwatch.

import { nodesWithoutMajority } from '../../../engine/analysis/model/membership.ts';
import type { AttachedListener } from '../../../engine/cluster/attach/attached-cluster.ts';
import type { FailoverStopwatch } from '../../../engine/cluster/failover/failover-stopwatch.ts';
import type { PanelClients } from '../clients/panel-clients.ts';
import { eventWithoutPace, statusWithoutPace } from '../cluster/timing.ts';
import type { Recorder } from './recorder.ts';

/** `parts`: asked for each time, since they are made after the nodes. */
export function pictureListener(
  parts: () => { recorder: Recorder; stopwatch: FailoverStopwatch; clients: PanelClients },
): AttachedListener {
  const tellMajority = () => {
    const { stopwatch, recorder } = parts();
    stopwatch.withoutMajority(nodesWithoutMajority(recorder.view()));
  };
  return {
    onProcess(process) {
      const { recorder, stopwatch, clients } = parts();
      // At its start the cluster may have moved to other ports, and another one may listen on its own.
      const known = recorder.view().nodes.find(({ process: { nodeId } }) => nodeId === process.nodeId);
      const hasMoved = known !== undefined && known.process.clientAddress !== process.clientAddress;
      if (hasMoved && process.isElsewhere === undefined) clients.renew();
      recorder.add({ type: 'process', process });
      stopwatch.process(process);
      tellMajority();
      if (process.state === 'running') clients.meet(process.clientAddress);
    },
    onStatus: (status) => parts().recorder.add({ type: 'status', status: statusWithoutPace(status) }),
    onEvents(events) {
      const { recorder, stopwatch } = parts();
      for (const event of events) {
        const shown = eventWithoutPace(event, () => recorder.view());
        if (shown !== null) recorder.add({ type: 'event', event: shown });
        if (event.event.type === 'faultsChanged') tellMajority();
        stopwatch.event(event);
      }
    },
    onGone: (nodeId) => parts().recorder.add({ type: 'nodeGone', nodeId }),
  };
}
