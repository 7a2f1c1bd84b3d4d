// Takes what the nodes of the panel's cluster say, whoever has started them, to the recorder and the stopwatch.
import type { AttachedListener } from '../../../engine/attach/attached-cluster.ts';
import type { FailoverStopwatch } from '../../../engine/local-cluster/failover-stopwatch.ts';
import { nodesWithoutMajority } from '../../../engine/tape/membership.ts';
import type { PanelClients } from './panel-clients.ts';
import type { Recorder } from './recorder.ts';
import { eventWithoutPace, statusWithoutPace } from './timing.ts';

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
