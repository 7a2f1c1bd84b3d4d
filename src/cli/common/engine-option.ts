// --engine: what the nodes of a cluster are, for each command that starts one.

import { Option } from 'commander';
import { CLUSTER_ENGINES } from '../../../engine/cluster/engines.ts';

export function engineOption(): Option {
  return new Option(
    '--engine <name>',
    'the store that the nodes run; etcd must be installed (default: the engine that created the data directory, or quorumlab)',
  ).choices(CLUSTER_ENGINES);
}
