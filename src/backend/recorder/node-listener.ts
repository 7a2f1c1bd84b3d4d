// Passes the reports of the cluster's nodes, managed or not, to the recorder and the incident reducer.

import { profileOf } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeEvent } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { AttachedListener } from '../../cluster/attach/attached-cluster.ts';
import type { FaultTracker } from '../../cluster/failover/fault-tracker.ts';
import type { PanelClients } from '../clients/panel-clients.ts';
import { statusWithoutPace, withoutPace } from '../cluster/timing.ts';
import type { Recorder } from './recorder.ts';

export function pictureListener({
  recorder,
  tracker,
  clients,
}: {
  recorder: Recorder;
  tracker: FaultTracker;
  clients: PanelClients;
}): AttachedListener {
  /** The nodes whose last event listed a fault. The view may no longer list it, because a status can precede its event. */
  const faulty = new Set<NodeId>();
  /** Returns null for an event that changes only the pace of a node without faults. */
  const eventWithoutPace = (report: NodeEvent): NodeEvent | null => {
    const { nodeId, event } = report;
    if (event.type !== 'faultsChanged') return report;
    const faults = withoutPace(event.faults);
    const shown = recorder.view().nodes.find(({ process }) => process.nodeId === nodeId);
    const hadFaults = faulty.delete(nodeId) || (shown?.disk.length ?? 0) + (shown?.links.length ?? 0) > 0;
    if (faults.disk.length + faults.links.length > 0) faulty.add(nodeId);
    return hadFaults || faulty.has(nodeId) ? { ...report, event: { ...event, faults } } : null;
  };
  /** An unmanaged member of a polled store has no adapter that the clients could use. */
  const servesClients = ({ isElsewhere }: ProcessView): boolean =>
    !isElsewhere ||
    !recorder.view().nodes.some(({ status }) => status !== null && profileOf(status).isPolled);
  return {
    onProcess(process) {
      if (process.state === 'starting') faulty.delete(process.nodeId);
      // At its start the cluster may have moved to other ports, and another one may listen on its own.
      const known = recorder.view().nodes.find(({ process: { nodeId } }) => nodeId === process.nodeId);
      const hasMoved = known !== undefined && known.process.clientAddress !== process.clientAddress;
      if (hasMoved && process.isElsewhere === undefined) clients.renew();
      recorder.add({ type: 'process', process });
      tracker.step({ type: 'process', process });
      if (process.state === 'running' && servesClients(process)) clients.meet(process.clientAddress);
    },
    onStatus: (status) => recorder.add({ type: 'status', status: statusWithoutPace(status) }),
    onEvents(events) {
      for (const event of events) {
        // The WriteTracker records the first as part of its write. The RequestLog keeps the second out of the recording.
        if (event.event.type === 'writeAccepted' || event.event.type === 'requests') continue;
        const shown = eventWithoutPace(event);
        if (shown !== null) recorder.add({ type: 'event', event: shown });
        tracker.step({ type: 'event', event });
      }
    },
    onGone: (nodeId) => recorder.add({ type: 'nodeGone', nodeId }),
  };
}
