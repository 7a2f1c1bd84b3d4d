// The add-ons of the window, by the `addon` of a cluster's profile. No other file of the window imports an add-on.
import type { ComponentType } from 'react';
import type { NodeStatus } from '../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../engine/protocol/control/process-view.ts';

export interface AddonParts {
  /** Follows the name of the app in the top bar. */
  Badge?: ComponentType;
  /** Replaces the timing control of the top bar. */
  TimeControl?: ComponentType;
  /** The strip above the nodes of a live cluster. */
  HeadStrip?: ComponentType;
  /** Replaces the inspector's sections on Raft, the disk and the links. */
  NodeSections?: ComponentType<{ status: NodeStatus; process: ProcessView }>;
}

export const ADDONS: Readonly<Record<string, () => Promise<{ PARTS: AddonParts }>>> = {
  etcd: () => import('../addons/etcd/window/etcd-parts.tsx'),
  lab: () => import('../addons/lab/window/lab-parts.tsx'),
};
