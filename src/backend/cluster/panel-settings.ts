// The settings in which the panel's nodes differ from the defaults.

import { LOG_BYTES_MAX_DEFAULT } from '../../../engine/protocol/control/snapshot-settings.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { Stepper } from '../../cluster/local/stepper.ts';
import { ROUTINE_MS } from '../../shared/routine-items.ts';
import { type Timing, timingSettings } from './timing.ts';

const MIB = 1024 * 1024;

/** The defaults suit a server. With them, a node would keep hours of the demo load in memory and replay it at each launch. */
const LAPTOP_STORAGE = {
  // A new node fills two segments with zeros while the window loads.
  logSegmentBytes: 4 * MIB,
  snapshotLogBytes: 2 * MIB,
  // A larger store waits until its log has grown by its own size, as it does by default.
  snapshotLogBytesMax: LOG_BYTES_MAX_DEFAULT,
  // This holds more than two minutes of the demo load, so a node that was killed in a demonstration needs no snapshot.
  snapshotTrailingBytes: 1.5 * MIB,
};

export function panelSettings(nodeId: NodeId, timing: Timing, stepper: Stepper): object {
  return {
    ...LAPTOP_STORAGE,
    reportRequests: true,
    // The window draws counters no more often, and an event causes an immediate status. Slow mode draws each heartbeat.
    ...(timing.pace === 1 && { statusIntervalMs: ROUTINE_MS }),
    ...timingSettings(timing, nodeId),
    ...stepper.nodeSettings,
  };
}
