// Describes how each kind of cluster starts.
import {
  type ClusterEngine,
  type EngineProfile,
  PROFILES,
} from '../../engine/protocol/control/engine-profile.ts';
import { findEtcd } from '../addons/etcd/find-etcd.ts';

interface Engine {
  profile: EngineProfile;
  /** The adapter that runs one node: a file next to the Quorumlab node program. Absent if no adapter is needed. */
  adapter?: string;
  /** Rejects if a required program is missing. */
  checkInstalled(): Promise<unknown>;
  /** The nodes store the peer addresses of their first start, so they cannot move to other ports. */
  hasFixedPorts: boolean;
  /** The application's client port for n1, if it differs from the default. It lets two kinds run side by side. */
  firstPort?: number;
  /** The subdirectory of the application's data directory that holds this kind's files. */
  appDir: string;
  /** The default data directory of `quorumlab cluster`. */
  cliDir: string;
}

export const ENGINES: Readonly<Record<ClusterEngine, Engine>> = {
  quorumlab: {
    profile: PROFILES.quorumlab,
    checkInstalled: () => Promise.resolve(),
    hasFixedPorts: false,
    appDir: '',
    cliDir: 'quorumlab-data',
  },
  etcd: {
    profile: PROFILES.etcd,
    adapter: 'engine-etcd.js',
    checkInstalled: findEtcd,
    hasFixedPorts: true,
    firstPort: 7011,
    appDir: 'etcd',
    cliDir: 'quorumlab-etcd-data',
  },
};

export const CLUSTER_ENGINES = Object.keys(ENGINES) as readonly ClusterEngine[];
