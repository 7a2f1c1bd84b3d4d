// What nodes report about themselves, without the placeholders that fill the rest of a NodeStatus.
import { type EngineProfile, profileOf, reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from './cluster-view.ts';

/** A field is undefined if the node does not report it. */
export interface ReportedFigures {
  /** 0 if the node has not voted in its term. */
  votedFor: NodeId | undefined;
  lastIndex: number | undefined;
  lastLogTerm: number | undefined;
  commitIndex: number | undefined;
  lastApplied: number | undefined;
  storeBytes: number | undefined;
}

export function reportedFigures(status: NodeStatus): ReportedFigures {
  const { raft, disk, etcd } = status;
  const { isPartial } = profileOf(status);
  const known = (value: number) => (isPartial && value === 0 ? undefined : value);
  const ofLog = (value: number) => (reports(status, 'log') ? known(value) : undefined);
  return {
    votedFor: ofLog(raft.votedFor),
    lastIndex: ofLog(raft.lastIndex),
    lastLogTerm: raft.lastLogTerm === 0 && raft.lastIndex > 0 ? undefined : ofLog(raft.lastLogTerm),
    commitIndex: known(raft.commitIndex),
    lastApplied: known(raft.lastApplied),
    storeBytes: reports(status, 'disk') ? (etcd?.storeBytes ?? disk.bytes) : undefined,
  };
}

/** The profiles of the nodes that have reported a status, including nodes that have stopped since. */
export function profilesIn({ nodes }: Pick<ClusterView, 'nodes'>): EngineProfile[] {
  return nodes.flatMap(({ status, lastWords }) => status ?? lastWords ?? []).map(profileOf);
}
