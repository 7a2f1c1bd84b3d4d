// The kinds of cluster that Quorumlab can start or attach to.
import { type ClusterEngine, PROFILES } from '../../engine/protocol/control/engine-profile.ts';
import { UsageError } from '../shared/usage-error.ts';
import { ADDON_ENGINES } from './addons.ts';
import type { Engine } from './engine.ts';

export const QUORUMLAB: Engine = {
  name: 'quorumlab',
  profile: PROFILES.quorumlab,
  checkInstalled: () => Promise.resolve(),
  hasFixedPorts: false,
  acceptsSecrets: true,
  pausesOnRequest: true,
  appDir: '',
  cliDir: 'quorumlab-data',
  variables: {
    ca: 'QUORUMLAB_CA',
    cert: 'QUORUMLAB_CERT',
    key: 'QUORUMLAB_KEY',
    password: 'QUORUMLAB_PASSWORD',
  },
};

export const ENGINES: readonly Engine[] = [QUORUMLAB, ...ADDON_ENGINES];

export const CLUSTER_ENGINES: readonly ClusterEngine[] = ENGINES.map(({ name }) => name);

/** The engine whose members have URLs. */
export const URL_ENGINE: Engine | undefined = ENGINES.find(({ urls }) => urls !== undefined);

export function engineNamed(name: ClusterEngine = 'quorumlab'): Engine {
  const engine = ENGINES.find((each) => each.name === name);
  if (engine === undefined) throw new UsageError(`this build of Quorumlab has no ${name} add-on`);
  return engine;
}

/** Returns the engine that the form of the addresses selects. */
export function engineAt(addresses: readonly string[]): Engine {
  const hasUrl = addresses.some((address) => /^https?:\/\//.test(address));
  return hasUrl && URL_ENGINE !== undefined ? URL_ENGINE : QUORUMLAB;
}
