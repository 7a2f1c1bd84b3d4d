// Which links a partition cuts, and the same fault as seen from the other end of its link.
import type { LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { isResponsive } from '../../analysis/model/process-state.ts';

const OPPOSITE = { inbound: 'outbound', outbound: 'inbound', both: 'both' } as const;

/** Only a node that is running and reporting can apply a fault. */
export function canApplyFault(processes: readonly ProcessView[], id: NodeId): boolean {
  return processes.some((process) => process.nodeId === id && isResponsive({ process }));
}

/** The sides of a partition. A single group stands against the rest of `all`. */
export function sidesOf(
  groups: readonly (readonly NodeId[])[],
  all: readonly NodeId[],
): readonly (readonly NodeId[])[] {
  const [only, ...others] = groups;
  return only !== undefined && others.length === 0 ? [only, all.filter((id) => !only.includes(id))] : groups;
}

/** Every link between nodes of different groups. A single group stands against the rest of `all`. Throws when there is none. */
export function cutsBetween(
  groups: readonly (readonly NodeId[])[],
  all: readonly NodeId[],
): { from: NodeId; to: NodeId }[] {
  const sides = sidesOf(groups, all);
  if (new Set(sides.flat()).size < sides.flat().length)
    throw new Error('A node cannot be on more than one side of a partition. List each node once.');
  const cuts = sides.flatMap((side, position) =>
    sides.slice(position + 1).flatMap((other) => side.flatMap((from) => other.map((to) => ({ from, to })))),
  );
  if (cuts.length === 0)
    throw new Error(
      'A partition needs at least two sides. List the nodes of one side, for example: partition n1.',
    );
  return cuts;
}

/** The fault that cuts both directions of the link to `peer`. */
export function cutLink(peer: NodeId): LinkFault {
  return { id: `cut-n${peer}`, peer, direction: 'both', effect: { kind: 'cut' } };
}

/** What the peer has to do so that the link behaves as if `nodeId` had the fault. */
export function atOtherEnd(nodeId: NodeId, { direction, effect }: LinkFault): LinkFault {
  return { id: `${effect.kind}-n${nodeId}`, peer: nodeId, direction: OPPOSITE[direction], effect };
}

/** A dead or paused node takes no orders, and its link can as well be cut at the other end. */
export function fromRunningEnd(
  { from, to }: { from: NodeId; to: NodeId },
  processes: readonly ProcessView[],
  outsiders: readonly NodeId[],
): { nodeId: NodeId; peer: NodeId } {
  mustHaveOwnEnd(from, to, outsiders);
  if (canApplyFault(processes, from)) return { nodeId: from, peer: to };
  if (canApplyFault(processes, to)) return { nodeId: to, peer: from };
  throw new Error(
    `Cannot cut the link n${from}–n${to}, because neither node is running. Resume or restart one of them.`,
  );
}

export function mustHaveOwnEnd(from: NodeId, to: NodeId, outsiders: readonly NodeId[]): void {
  if (!outsiders.includes(from) || !outsiders.includes(to)) return;
  throw new Error(
    `Neither n${from} nor n${to} is managed by this app, so it cannot inject a fault into their link.`,
  );
}
