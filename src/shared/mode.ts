// The mode of the window: which kind of cluster it shows, how time passes there, and where the window runs.

import {
  type ClusterEngine,
  type EngineProfile,
  PROFILES,
  supports,
} from '../../engine/protocol/control/engine-profile.ts';
import type { ClusterView } from '../analysis/model/cluster-view.ts';
import type { AddonCluster } from './addon-cluster.ts';
import type { AppInfo } from './contract.ts';

export interface Mode {
  cluster: 'own' | 'sandbox' | 'addon' | 'attached' | 'recording';
  /** A recording is always `past`. The cluster of an add-on is never `stepping`, even while messages are held. */
  time: 'running' | 'stepping' | 'past';
  host: AppInfo['host'];
  engine: ClusterEngine;
  /** Set if `cluster` is `addon`. */
  addon?: AddonCluster;
  /** False if the app was started only to attach to a cluster. */
  hasOwnCluster: boolean;
  /** Whether the window offers What if. */
  hasSearch: boolean;
  /** Set if the user is a visitor of an unattended screen. */
  isAutoplay?: true;
}

/** The position on the timeline. `at` is null in the present. */
interface Cursor {
  at: number | null;
  recording: object | null;
  hasLive: boolean;
}

const LIVE: Cursor = { at: null, recording: null, hasLive: true };

export function modeOf(
  info: AppInfo | null,
  view: Pick<ClusterView, 'step'> | null,
  cursor: Cursor = LIVE,
): Mode {
  const cluster = cursor.hasLive && cursor.recording === null ? clusterOf(info) : 'recording';
  const isStepping = cluster === 'sandbox' || (cluster === 'own' && view?.step !== undefined);
  const present = isStepping ? 'stepping' : 'running';
  return {
    cluster,
    time: cluster === 'recording' || cursor.at !== null ? 'past' : present,
    host: info?.host ?? 'page',
    engine: info?.attached?.engine ?? info?.engine ?? 'quorumlab',
    ...(cluster === 'addon' && info?.addon && { addon: info.addon }),
    hasOwnCluster: info?.attached?.canDetach !== false,
    hasSearch: (cluster === 'own' || cluster === 'sandbox') && !info?.isSearchDisabled && !info?.isAutoplay,
    ...(info?.isAutoplay && { isAutoplay: true }),
  };
}

function clusterOf(info: AppInfo | null): Mode['cluster'] {
  if (info?.attached) return 'attached';
  if (info?.addon) return 'addon';
  return info?.isSandbox ? 'sandbox' : 'own';
}

/** Returns what the cluster can do. The profile of a node in a recording comes from its status: see `profileOf`. */
export function profileOfMode({ addon, engine }: Mode): EngineProfile {
  return addon?.profile ?? PROFILES[engine];
}

/** Returns whether the backend can read the nodes' log files, which may be simulated. */
export function hasDiskFiles({ cluster, engine }: Mode): boolean {
  return (cluster === 'own' || cluster === 'sandbox') && supports(PROFILES[engine], 'entries');
}
