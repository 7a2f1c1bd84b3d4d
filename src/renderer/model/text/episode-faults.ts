// Finds the actions of a fault's episode, so that its texts name their targets and not the nodes that they have affected.
import type { NodeId } from '../../../../engine/raft/types.ts';
import { type ActionRequest, separatedBy } from '../../../analysis/model/action.ts';
import { isRecordedCut } from '../../../analysis/model/fault.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import { faultClause, faultEffect } from '../../../shared/action-text.ts';
import { sidesOf } from './partition.ts';

/** Returns the episode's action or, in a recording without one, what the nodes' reports amount to. */
export function faultsOf({ action, faults }: Episode): ActionRequest[] {
  if (action?.kind === 'partition') return [partitionOf(action.groups)];
  if (action)
    return [
      { ...action, nodeIds: action.nodeIds.filter((id) => faults.some(({ nodeId }) => nodeId === id)) },
    ];
  const links = faults.flatMap(({ nodeId, links: own }) => own.map((fault) => ({ nodeId, fault })));
  const disks = faults.flatMap(({ nodeId, disk }) =>
    disk.map((fault): ActionRequest => ({ kind: 'disk', nodeIds: [nodeId], fault })),
  );
  if (links.length === 0) return disks;
  const nodeIds = [...new Set(links.map(({ nodeId }) => nodeId))];
  if (links.every(({ fault }) => fault.effect.kind === 'cut' && fault.direction === 'both')) {
    const peers = [...new Set(links.map(({ fault }) => fault.peer))].filter((id) => !nodeIds.includes(id));
    const isRecorded = links.every(({ fault }) => isRecordedCut(fault));
    const sides = isRecorded ? null : sidesOf(links.map(({ nodeId, fault }) => [nodeId, fault.peer]));
    if (sides !== null) return [...disks, partitionOf(sides)];
    // A third-party recording names the nodes whose links were cut, but not the sides.
    if (isRecorded || (nodeIds.length === 1 && peers.length > 1))
      return [...disks, { kind: 'partition', nodeIds, groups: [[...nodeIds, ...peers]] }];
  }
  return [...disks, { kind: 'link', nodeIds, links }];
}

function partitionOf(groups: readonly (readonly NodeId[])[]): ActionRequest {
  return { kind: 'partition', nodeIds: separatedBy(groups), groups };
}

/** Returns the words that follow the node's name, such as `was partitioned`, or an empty string if it is no target of the fault. */
export function effectOn(nodeId: NodeId, episode: Episode): string {
  const fault = faultsOf(episode).find(({ nodeIds }) => nodeIds.includes(nodeId));
  return fault ? faultEffect(fault.kind) : '';
}

/** Returns a sentence without its full stop, such as `Link n1–n2 was cut`. */
export function faultsSentence(episode: Episode): string {
  return faultsOf(episode)
    .map((fault) => faultClause(fault, true))
    .join(' and ');
}

/** Returns the same words for the middle of a sentence. A node's name keeps its case. */
export function faultsClause(episode: Episode): string {
  return faultsSentence(episode).replace(/^(Link|The) /, (word) => word.toLowerCase());
}
