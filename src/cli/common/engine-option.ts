// --engine: what the nodes of a cluster are, for each command that starts one.

import { Option } from 'commander';
import { CLUSTER_ENGINES } from '../../cluster/engines.ts';

export function engineOption(usual = 'the engine that created the data directory, or quorumlab'): Option {
  return new Option(
    '--engine <name>',
    `the store that the nodes run; for etcd, it must be on the PATH (default: ${usual})`,
  ).choices(CLUSTER_ENGINES);
}
