// How a person would move leadership from a terminal.

import { shellWord } from '../../../../engine/protocol/bytes/shell-word.ts';
import { PROFILES } from '../../../../engine/protocol/control/engine-profile.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import type { AttachedTo } from '../../../shared/contract.ts';

export function moveCommand(
  view: Pick<ClusterView, 'nodes'>,
  nodeId: NodeId,
  attached: Pick<AttachedTo, 'engine' | 'target' | 'tls'> | null,
): string {
  const address = leaderOf(view)?.process.clientAddress.replace(/^tls:\/\//, '') ?? '';
  if (attached !== null && PROFILES[attached.engine].tool === 'etcdctl') {
    const member = view.nodes.find(({ process }) => process.nodeId === nodeId)?.status?.etcd?.memberId ?? '';
    const scheme = attached.target.startsWith('https:') ? 'https://' : '';
    return `etcdctl --endpoints ${scheme}${address} move-leader ${member}`;
  }
  const colon = address.lastIndexOf(':');
  return `redis-cli -h ${address.slice(0, colon)} -p ${address.slice(colon + 1)}${tlsFlags(attached?.tls)} RAFT TRANSFER ${nodeId}`;
}

function tlsFlags(tls: AttachedTo['tls']): string {
  if (tls === undefined) return '';
  const files = Object.entries({ cacert: tls.ca, cert: tls.certificate, key: tls.key });
  const flags = files.map(([flag, path]) => (path === undefined ? '' : ` --${flag} ${shellWord(path)}`));
  return ` --tls${flags.join('')}`;
}
