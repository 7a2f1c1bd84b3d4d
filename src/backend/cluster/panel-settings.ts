// The settings in which the panel's nodes differ from the defaults.

import type { NodeId } from '../../../engine/raft/types.ts';
import type { Stepper } from '../../cluster/local/stepper.ts';
import { type Timing, timingSettings } from './timing.ts';

/** A quarter of the default, because a new node fills two segments with zeros while the window loads. */
const LOG_SEGMENT_BYTES = 4 * 1024 * 1024;

export function panelSettings(nodeId: NodeId, timing: Timing, stepper: Stepper): object {
  return { logSegmentBytes: LOG_SEGMENT_BYTES, ...timingSettings(timing, nodeId), ...stepper.nodeSettings };
}
