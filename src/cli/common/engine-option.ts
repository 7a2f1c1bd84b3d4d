// --engine: what the nodes of a cluster are, for each command that starts one.

import { Option } from 'commander';
import { CLUSTER_ENGINES } from '../../../engine/cluster/engines.ts';

export function engineOption(): Option {
  return new Option(
    '--engine <name>',
    'quorumlab, or etcd as it is installed here (default: quorumlab, or as the folder has)',
  ).choices(CLUSTER_ENGINES);
}
